// Runs the random tests, whose seed is fixed in CI, on seeds that no earlier run has used.
import { randomInt } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { expect, inject, it } from 'vitest';
import { runVitest } from './vitest.ts';

const root = path.resolve(import.meta.dirname, '../..');
const seeds = Array.from({ length: inject('isFull') ? 10 : 1 }, () => randomInt(2, 2 ** 31));

function isRandom(file) {
  const text = fs.readFileSync(path.join(root, file), 'utf8');
  return /from 'fast-check'|process\.env\.SEED|checkOpenApiConformance/.test(text);
}

it.each(seeds)('the random tests pass with SEED=%i', async (seed) => {
  const files = fs.globSync('{src,systems}/**/*.test.ts', { cwd: root }).filter(isRandom);
  process.env.SEED = String(seed);

  const { passed, remarks } = await runVitest(root, [...files, '--maxWorkers=1'], { strict: true });

  expect(remarks, `Replay: SEED=${seed} npm test -- <the file of the test>`).toEqual([]);
  expect(passed).toBeGreaterThanOrEqual(files.length);
});
