import { join } from 'node:path';
import { beforeAll, expect, inject, it } from 'vitest';
import { TestProcess } from '../../src/application/service/testing/index.ts';
import { installThirdPartyLibraries, thirdPartyLibraryTestPrograms } from './matrix.ts';

const seeds = inject('isFull') ? '50' : '15';

beforeAll(() => installThirdPartyLibraries('all'), 300_000);

async function run(...args) {
  const main = join(import.meta.dirname, 'main.ts');
  const { out, err } = await new TestProcess([main, ...args], { plain: true }).result();
  return out || err;
}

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
