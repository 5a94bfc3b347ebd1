import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { beforeAll, expect, inject, it } from 'vitest';
import { installThirdPartyLibraries, thirdPartyLibraryTestPrograms } from './matrix.ts';

const seeds = inject('isFull') ? '50' : '15';

beforeAll(() => installThirdPartyLibraries('all'), 300_000);

const run = (...args) =>
  new Promise((resolve) => {
    execFile(process.execPath, [join(import.meta.dirname, 'main.ts'), ...args], (_, out, err) =>
      resolve(out || err),
    );
  });

it.each(Object.keys(thirdPartyLibraryTestPrograms))(
  `finds the bug of %s, and passes ${seeds} seeds of its correction alike in two processes`,
  async (main) => {
    const isFaultless = thirdPartyLibraryTestPrograms[main].needs.length === 0;
    expect(await run(main, 'bug', '300')).toMatch(
      isFaultless ? 'without any fault: Money was' : 'fails: Money was',
    );

    const [first, second] = await Promise.all([
      run(main, 'corrected', seeds),
      run(main, 'corrected', seeds),
    ]);
    expect(first).toContain('"traceHash"');
    expect(second).toBe(first);
  },
  600_000,
);
