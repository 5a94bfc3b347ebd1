import { expect, it } from 'vitest';
import { exploreProgram } from '../programs/testing/explore.ts';
import { expectOverwriteToBeFound, publisher } from '../testing/sleeping-worker.ts';

it.each([
  { schedule: 'setInterval(work, 60000)' },
  { schedule: 'work(); setInterval(work, 60000)', alwaysSleeps: true, sleepMs: 3_000 },
])(
  'finds the call that a sleeping worker overwrites, and passes its correction: %j',
  expectOverwriteToBeFound,
);

it('is incomplete if a worker sleeps for longer than a trial waits', async () => {
  const program = publisher({ schedule: 'setInterval(work, 600000)', sleepMs: 300_000 });
  const { result, untested } = await exploreProgram(program, { faults: [] });

  expect(result).toBe('incomplete');
  expect(untested[0].cause).toMatch(/^Background work was still waiting at main.js:\d+/);
});
