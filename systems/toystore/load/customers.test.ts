import { expect, it } from 'vitest';
import { runLoadTestCustomers } from './customers.ts';

it.each([
  [0, 0, 0],
  [0.2, 25, 55],
  [1, 200, 200],
])('with probability %d, a client orders after %i to %i of 200 lookups', async (chance, min, max) => {
  const ordered = [];
  const queried = [];
  const store = {
    lookUp: async () => ({ data: { quantity: 1 } }),
    order: async (name) => ({ data: { order_number: ordered.push(name) - 1 } }),
    query: async () => ({}),
  };
  let lookupsLeft = 200;
  const pace = { next: async () => (lookupsLeft-- > 0 ? performance.now() : undefined) };
  const clientHistory = { lookedUp() {}, ordered() {}, queried: ({ name }) => queried.push(name) };
  const settings = { clients: 1, toys: ['Tux', 'Fox'], quantity: 1, seed: 1 };

  await runLoadTestCustomers({ ...settings, chance, store, pace, clientHistory });

  expect(ordered.length).toBeGreaterThanOrEqual(min);
  expect(ordered.length).toBeLessThanOrEqual(max);
  expect(queried).toEqual(ordered);
});
