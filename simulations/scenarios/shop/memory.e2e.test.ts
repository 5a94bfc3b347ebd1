import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { simulate } from 'holdfast/simulate';
import { createLogger } from 'holdfast/telemetry';
import { expect, it } from 'vitest';
import scenario from '../../../templates/app/scenario.ts';

const app = new URL('../../../templates/app/', import.meta.url);
const services = ['orders', 'payments', 'mail'].map((name) => `${app.pathname}${name}.ts`);
setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc');

it('keeps no finished run in memory, although a process was logging when it ended', async () => {
  const loggers = [];
  const invariant = () => {
    const log = createLogger({ level: 'info', format: 'json' });
    loggers.push(new WeakRef(log));
    setInterval(() => log.info('tick'), 5);
    log.info('started');
  };
  await simulate({ ...scenario, services, invariant, seeds: 3 });
  await setImmediate();
  collect();
  expect(loggers.map((logger) => logger.deref() !== undefined)).toEqual([false, false, false]);
}, 120_000);
