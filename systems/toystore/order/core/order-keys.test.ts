import { expect, it } from 'vitest';
import { idempotencyDigestOf } from '../digest.ts';
import { limits } from '../limits.ts';
import { OrderIdempotencyKeyIndex } from './order-keys.ts';

const { pageOrders } = limits;

it('finds the latest orders by their keys, and forgets older ones a page at a time', () => {
  const kept = pageOrders + 1;
  const keys = new OrderIdempotencyKeyIndex(kept);
  const count = 6 * pageOrders + 100;
  for (let number = 0; number < count; number++) keys.add(idempotencyDigestOf(`${number}`), number);
  const found = Array.from({ length: count }, (_, number) => keys.find(idempotencyDigestOf(`${number}`)));
  const forgotten = 4 * pageOrders;
  expect(count - forgotten).toBeGreaterThanOrEqual(kept);
  expect(found.slice(0, forgotten).every((number) => number === undefined)).toBe(true);
  expect(found.slice(forgotten).every((number, at) => number === forgotten + at)).toBe(true);
  expect(keys.pages().map((page) => page !== undefined)).toEqual([
    ...[false, false, false, false],
    ...[true, true, true],
  ]);
});
