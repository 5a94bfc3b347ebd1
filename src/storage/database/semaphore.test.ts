import { expect, it } from 'vitest';
import { Semaphore } from './semaphore.ts';
import { databaseTestHost } from './testing/open.ts';

const { clock } = databaseTestHost;
const inAMinute = () => clock.nowMs() + 60_000;

it('serves urgent callers first, and the others in the order of arrival', async () => {
  const semaphore = new Semaphore(clock, { size: 1, reserve: 0 });
  const order = [];
  const use = async (name) => {
    await semaphore.acquire(inAMinute(), name === 'urgent');
    order.push(name);
    semaphore.release();
  };

  await Promise.all(['first', 'second', 'third', 'urgent'].map(use));
  expect(order).toEqual(['first', 'urgent', 'second', 'third']);
});

it('gives its reserve only to urgent callers', async () => {
  const semaphore = new Semaphore(clock, { size: 1, reserve: 1 });
  await semaphore.acquire(inAMinute());
  const ordinary = semaphore.acquire(inAMinute());

  expect(await semaphore.acquire(inAMinute(), true)).toBe(true);
  expect(await semaphore.acquire(clock.nowMs(), true)).toBe(false);
  semaphore.release();
  semaphore.dismissWaiters();
  expect(await ordinary).toBe(false);
});

it('keeps a permit for each service that has none', async () => {
  const [caller, callee] = [{ permitsMax: 10 }, { permitsMax: 10 }];
  const semaphore = new Semaphore(clock, { size: 3, reserve: 0, holders: new Set([caller, callee]) });
  const takesNow = (holder) => semaphore.acquire(clock.nowMs(), false, holder);

  expect([await takesNow(caller), await takesNow(caller), await takesNow(caller)]).toEqual([
    true,
    true,
    false,
  ]);
  expect(await takesNow(callee)).toBe(true);

  const third = semaphore.acquire(inAMinute(), false, caller);
  semaphore.release(callee);
  expect(await takesNow(callee)).toBe(true);
  semaphore.release(caller);
  expect(await third).toBe(true);
});

it.each([
  ['statements', true, [4, 2, 1, 0]],
  ['transactions, which may wait for a chain of calls', false, [4, 1, 1, 1]],
])("shares what is left beside one service's %s", async (_, isStatement, expected) => {
  const holders = Array.from({ length: 5 }, () => ({ permitsMax: 10 }));
  const semaphore = new Semaphore(clock, { size: 7, reserve: 0, holders: new Set(holders) });

  const counts = [0, 0, 0, 0];
  for (const index of counts.keys()) {
    while (await semaphore.acquire(clock.nowMs(), false, holders[index], isStatement && index === 0))
      counts[index]++;
  }
  expect(counts).toEqual(expected);
});
