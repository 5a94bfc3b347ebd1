import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const run = (command: string, ...args: string[]) => spawnSync(command, args, { encoding: 'utf8' });

// Tests are not type-checked, so assertions about types belong in the fixtures.
it('compiles the fixtures with exactly the expected errors', { timeout: 120_000 }, () => {
  const tsc = fileURLToPath(new URL('../../node_modules/typescript/bin/tsc', import.meta.url));
  const result = run(process.execPath, tsc, '--singleThreaded', '-p', import.meta.dirname);
  expect(result).toMatchObject({ stdout: '', status: 0 });
});
