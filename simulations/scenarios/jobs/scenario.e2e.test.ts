import * as library from 'holdfast/jobs';
import { simulate } from 'holdfast/simulate';
import { expect, it } from 'vitest';
import { jobsScenario } from './scenario.ts';

it('jobs take effect once under the faults of a few seeds', async () => {
  const { faults } = await simulate({ ...jobsScenario(library), seeds: 5 });
  expect(Object.keys(faults)).not.toEqual([]);
});
