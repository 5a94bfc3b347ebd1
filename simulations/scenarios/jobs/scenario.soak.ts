import * as library from 'holdfast/jobs';
import { simulate } from 'holdfast/simulate';
import { expect, it } from 'vitest';
import { libraryWith, mutants } from './mutants.ts';
import { jobsScenario } from './scenario.ts';

it.each(mutants)('finds the planted bug: $bug', async (mutant) => {
  const run = simulate({ ...jobsScenario(libraryWith(mutant)), seeds: 500, settleMs: 40_000 });
  await expect(run).rejects.toMatchObject({ cause: { message: expect.stringMatching(mutant.foundBy) } });
});

it.each([1, 1_001, 2_001, 3_001, 4_001])('jobs take effect once in 1,000 seeds from %i', async (seed) => {
  const { faults } = await simulate({ ...jobsScenario(library), seed, seeds: 1_000 });
  expect(Object.keys(faults)).toEqual(expect.arrayContaining(['crash', 'pause', 'clock', 'commit']));
});
