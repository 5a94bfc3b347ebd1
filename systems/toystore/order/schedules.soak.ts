import { expect, inject, it } from 'vitest';
import { OrderSimulation } from './testing/schedule.ts';
import { orderSimulationViolationsOf } from './testing/verdict.ts';

const schedules = inject('isFull') ? 2_000 : 200;

it(`no order is lost, duplicated or altered in ${schedules} random schedules`, {
  timeout: 3_600_000,
}, () => {
  for (let seed = 10_001; seed <= 10_000 + schedules; seed++) {
    const schedule = new OrderSimulation(seed);
    schedule.run();
    expect(orderSimulationViolationsOf(schedule), `seed ${seed}`).toEqual([]);
  }
});
