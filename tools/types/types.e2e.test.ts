import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { runNodeSync } from '../../src/application/service/testing/index.ts';

// Tests are not type-checked, so assertions about types belong in the fixtures.
it('compiles the fixtures with exactly the expected errors', () => {
  const tsc = fileURLToPath(new URL('../../node_modules/typescript/bin/tsc', import.meta.url));
  const result = runNodeSync([tsc, '--singleThreaded', '-p', import.meta.dirname], { plain: true });
  expect(result).toMatchObject({ stdout: '', status: 0 });
});
