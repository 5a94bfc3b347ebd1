import { expect, it } from 'vitest';
import { ExperimentFaults } from './experiment-faults.ts';
import { obstaclesAmong, processViewOf } from './process-faults.ts';

const lostCallsTo = (instance) => ({ kind: 'call', instance, drop: true });

/** Step 2 kills `a` and loses the calls of `c` to `a`. Free play then does the same with `b`. */
async function breakInStepAndFreePlay() {
  let plan = {};
  const faults = new ExperimentFaults('system', {
    planOf: () => plan,
    impose: async (_, next) => {
      plan = next;
    },
    act: async (_participant, _action, instance) => ({ results: [{ ok: true, instance }] }),
  });

  faults.runningStep = 2;
  await faults.act('kill', 'a');
  await faults.impose({ c: [lostCallsTo('a')] });

  faults.runningStep = undefined;
  await faults.act('kill', 'b');
  await faults.impose({ c: [...faults.plan.c, lostCallsTo('b')] });
  return faults;
}

const rows = [
  { instance: 'a', state: 'stopped', faults: [] },
  { instance: 'b', state: 'stopped', faults: [] },
  { instance: 'c', state: 'ready', faults: [lostCallsTo('a'), lostCallsTo('b')] },
];
const obstaclesOf = (faults, step) =>
  obstaclesAmong(faults.unintendedIn(step, rows).map((row) => processViewOf(row, rows)));

it.each([2, 3])('does not hold the faults of step 2 against step %i', async (step) => {
  expect(obstaclesOf(await breakInStepAndFreePlay(), step)).toEqual([
    'b is stopped',
    'c loses its calls to b',
  ]);
});

it('holds them against an earlier step', async () => {
  expect(obstaclesOf(await breakInStepAndFreePlay(), 1)).toEqual([
    'a is stopped',
    'b is stopped',
    'c loses its calls to a',
    'c loses its calls to b',
  ]);
});

it('no longer takes a stopped process for the work of a step after healing', async () => {
  const faults = await breakInStepAndFreePlay();
  faults.noteHealing();

  expect(obstaclesOf(faults, 3)).toContain('a is stopped');
});
