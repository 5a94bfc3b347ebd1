import * as library from 'holdfast/jobs';
import { simulate } from 'holdfast/simulate';
import { expect, it } from 'vitest';
import { keyedSchedulesScenario } from './keyed-scenario.ts';
import { jobsScenario } from './scenario.ts';

it('jobs take effect once under the faults of a few seeds', async () => {
  const { faults } = await simulate({ ...jobsScenario(library), seeds: 5 });
  expect(Object.keys(faults)).not.toEqual([]);
});

it('each due time of a keyed schedule takes effect once under the faults of a few seeds', async () => {
  const { faults } = await simulate({ ...keyedSchedulesScenario(library), seeds: 5 });
  expect(Object.keys(faults)).not.toEqual([]);
});
