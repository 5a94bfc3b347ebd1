import { expect, it } from 'vitest';
import { RowBatcher } from './batcher.ts';

/** A batcher whose writes take `writeMs` on a clock that moves only in `runTimer`. */
function stage(writeMs) {
  let nowMs = 0;
  const timers = [];
  const batches = [];
  const clock = { nowMs: () => nowMs, setTimer: (delayMs, fire) => timers.push({ delayMs, fire }) };
  const batcher = new RowBatcher(clock, async (rows) => {
    nowMs += writeMs;
    batches.push(rows.map(({ id }) => id).join(''));
    return new Set(rows.map(({ id }) => id));
  });

  const add = (ids) => Promise.all([...ids].map((id) => batcher.add({ id })));
  const runTimer = () => {
    const { delayMs, fire } = timers.shift();
    nowMs += delayMs;
    fire();
    return delayMs;
  };
  return { add, runTimer, batches };
}

it('never delays the rows of a single caller, however slow the writes are', async () => {
  const { add, runTimer } = stage(50);
  for (const id of 'abc') {
    const written = add(id);
    expect(runTimer()).toBe(0);
    expect(await written).toEqual([true]);
  }
});

it.each([
  { writeMs: 1, waiting: 'b', delayMs: 0 },
  { writeMs: 10, waiting: 'b', delayMs: 8 },
  { writeMs: 500, waiting: 'b', delayMs: 15 },
  { writeMs: 500, waiting: 'bcdefghi', delayMs: 0 },
])('delays $waiting by $delayMs ms after a write of $writeMs ms', async ({ writeMs, waiting, delayMs }) => {
  const { add, runTimer, batches } = stage(writeMs);
  const first = add('a');
  runTimer();
  const second = add(waiting);
  await first;
  const late = add('z');

  expect(runTimer()).toBe(delayMs);
  await Promise.all([second, late]);
  expect(batches).toEqual(['a', `${waiting}z`]);
});
