import { setTimeout } from 'node:timers/promises';
import { defineApi, defineJob, implement } from 'holdfast';
import * as library from 'holdfast/jobs';
import { simulate } from 'holdfast/simulate';
import { expect, inject, it } from 'vitest';
import { z } from 'zod';
import { keyedSchedulesScenario } from './keyed-scenario.ts';
import { jobsMutants, keyedScheduleMutants, loadMutatedJobsLibrary } from './mutants.ts';
import { jobsScenario } from './scenario.ts';

const seeds = inject('isFull') ? 1_000 : 300;
const firstSeeds = inject('isFull') ? [1, 1_001, 2_001, 3_001, 4_001] : [1];

it.each(jobsMutants)('finds the planted bug: $bug', async (mutant) => {
  const run = simulate({ ...jobsScenario(loadMutatedJobsLibrary(mutant)), seeds: 500, settleMs: 40_000 });
  await expect(run).rejects.toMatchObject({ cause: { message: expect.stringMatching(mutant.foundBy) } });
});

it.each(firstSeeds)(`jobs take effect once in ${seeds} seeds from %i`, async (seed) => {
  const { faults } = await simulate({ ...jobsScenario(library), seed, seeds });
  expect(Object.keys(faults)).toEqual(expect.arrayContaining(['crash', 'pause', 'clock', 'commit']));
});

it.each(keyedScheduleMutants)('finds the planted bug of keyed schedules: $bug', async (mutant) => {
  const run = simulate({ ...keyedSchedulesScenario(loadMutatedJobsLibrary(mutant)), seeds: 500 });
  await expect(run).rejects.toMatchObject({ cause: { message: expect.stringMatching(mutant.foundBy) } });
});

it(`each due time of a keyed schedule takes effect once in ${seeds} seeds`, async () => {
  const { faults } = await simulate({ ...keyedSchedulesScenario(library), seeds });
  expect(Object.keys(faults)).toEqual(expect.arrayContaining(['crash', 'pause', 'clock', 'commit']));
});

it('a job effect that lasts an hour keeps its lease and runs once', async () => {
  const Long = defineJob('long', z.null());
  const seen = [];
  const effect = async ({ attempt }, { signal }) => {
    seen.push(attempt);
    await setTimeout(3_600_000, undefined, { signal });
    seen.push('done');
  };
  const Work = defineApi('work', { start: {} });
  const work = implement(Work, {
    jobs: { long: { on: Long, effect } },
    handlers: { start: (_, { database }) => database.enqueue(Long, null) },
  });
  await simulate({
    services: [work],
    seeds: 1,
    faults: [],
    workload: ({ client, sleep }) =>
      client(Work)
        .start()
        .then(() => sleep(3_000_000)),
    // A simulation's workload must last less than an hour, so the rest of the wait happens here.
    invariant: ({ sleep }) => sleep(610_000),
  });
  expect(seen).toEqual([1, 'done']);
});
