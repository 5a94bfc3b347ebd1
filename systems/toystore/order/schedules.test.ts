import { expect, it } from 'vitest';
import { OrderSimulation } from './testing/schedule.ts';
import { orderSimulationViolationsOf } from './testing/verdict.ts';

const seeds = 30;

it(`no order is lost, duplicated or altered in ${seeds} random schedules`, () => {
  let orders = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const schedule = new OrderSimulation(seed);
    schedule.run();
    expect(orderSimulationViolationsOf(schedule), `seed ${seed}`).toEqual([]);
    orders += schedule.nodes[0]?.book.orders.length ?? 0;
  }
  expect(orders).toBeGreaterThan(20 * seeds);
});

// Regression: a request that a paused process read late became an order after its buyer saw it fail.
it.each([10_628, 10_903, 11_749])('passes with the regression seed %i', (seed) => {
  const schedule = new OrderSimulation(seed);
  schedule.run();
  expect(orderSimulationViolationsOf(schedule)).toEqual([]);
});
