import { it, onTestFinished } from 'vitest';
import { expectGreenSteps, RunningSystem } from './testing/running-system.ts';

// `--lab` includes TRIP_AFTER_FAILURES=1, with which the barbershop's guide starts.

it.each([
  ['echo', []],
  ['kvs', []],
  ['toystore', []],
  ['barbershop', ['gateway', 'two-phase-commit']],
])('all steps of %s are green in order under --lab', async (name, lessons) => {
  const system = new RunningSystem(name, ['--lab']);
  onTestFinished(() => system.checkout.close());

  for (const lesson of [undefined, ...lessons]) {
    const page = await system.openPage(lesson);
    await expectGreenSteps(page).finally(() => page.close());
  }
});
