import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { TransactionConflictThrottle } from './contention.ts';

it('gives turns within a kind by conflicts lost, and ends that of a slow transaction', async () => {
  const timers = new Set<() => void>();
  const setTimer = (_, fire) => {
    timers.add(fire);
    return { cancel: () => timers.delete(fire) };
  };
  const throttle = new TransactionConflictThrottle({ setTimer });
  const begun = new Map();
  const begunNames = () => setImmediate().then(() => [...begun.keys()]);

  for (const name of ['a1', 'a2', 'a3', 'b1'])
    void throttle.takeTurn(name[0], Number(name[1])).then((end) => begun.set(name, end));
  expect(await begunNames()).toEqual(['a1', 'b1']);

  begun.get('a1')();
  expect(await begunNames()).toEqual(['a1', 'b1', 'a3']);

  for (const fire of timers) fire();
  expect(await begunNames()).toEqual(['a1', 'b1', 'a3', 'a2']);
});
