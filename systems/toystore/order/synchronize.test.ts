import { expect, it } from 'vitest';
import { synchronize } from './synchronize.ts';

it('a follower responds only when it has the last order that the leader has confirmed', async () => {
  const book = { orders: [] };
  const log = { read: (done) => done('not-leader'), status: () => ({ leader: { id: 3 } }) };
  const peers = { ids: [3], get: async () => ({ status: 200, json: () => ({ order_number: 2 }) }) };
  // One order arrives during each pause.
  const setTimer = (_, fire) => {
    book.orders.push({});
    setImmediate(fire);
  };

  const last = await synchronize({ book, log, peers }, { nowMs: () => 0, setTimer });

  expect([last, book.orders.length]).toEqual([2, 3]);
});
