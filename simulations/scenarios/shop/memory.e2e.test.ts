import { setImmediate } from 'node:timers/promises';
import { simulate } from 'holdfast/simulate';
import { createLogger } from 'holdfast/telemetry';
import { expect, it } from 'vitest';
import scenario from '../../../templates/app/scenario.ts';
import { collectGarbage, shopServiceModulePaths } from './set-up.ts';

it('keeps no finished run in memory, although a process was logging when it ended', async () => {
  const loggers = [];
  const invariant = async () => {
    const log = createLogger({ level: 'info', format: 'json' });
    loggers.push(new WeakRef(log));
    setInterval(() => log.info('tick'), 5);
    // The logger starts buffering lines only after a number of writes.
    for (let n = 0; n < 100; n++) {
      log.info('started');
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
  };
  await simulate({ ...scenario, services: shopServiceModulePaths, invariant, seeds: 3 });
  await setImmediate();
  collectGarbage();
  expect(loggers.map((logger) => logger.deref() !== undefined)).toEqual([false, false, false]);
});
