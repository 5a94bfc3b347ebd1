import { expect, it } from 'vitest';
import { limits } from './limits.ts';
import { MessageBatchDelay } from './pace.ts';

it('waits between writes only while many messages arrive and few are waiting', async () => {
  const waits = [];
  let nowMs = 0;
  const setTimer = (delayMs, fire) => {
    waits.push(delayMs);
    fire();
  };
  const pace = new MessageBatchDelay({ nowMs: () => nowMs, setTimer });
  const waitsAfter = async (arrivalCount, waitingCount) => {
    for (let index = 0; index < arrivalCount; index++) pace.arrived();
    await pace.nextWrite(waitingCount);
    return waits.splice(0);
  };

  expect(await waitsAfter(1, 1)).toEqual([]);
  expect(await waitsAfter(1, 1)).toEqual([]);
  expect(await waitsAfter(limits.busyMessagesMin, 1)).toEqual([limits.gatherMs]);
  expect(await waitsAfter(1, limits.gatheredMessagesMax)).toEqual([]);

  nowMs += 2 * limits.busyWindowMs;
  expect(await waitsAfter(1, 1)).toEqual([]);
});
