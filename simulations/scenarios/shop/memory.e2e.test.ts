import { expect, it } from 'vitest';
import { nodeOutput } from '../../../src/application/service/testing/index.ts';
import { shopServiceModulePaths, shopTemplateUrl } from './set-up.ts';

const telemetryUrl = new URL('../../../src/foundation/telemetry/index.ts', import.meta.url).href;

/**
 * Runs three seeds, and prints whether each one's logger and client have survived a garbage collection. A run
 * refers to its client, so the client stands for the whole run.
 */
const program = `
  import { setImmediate } from 'node:timers/promises';
  import { simulate } from 'holdfast/simulate';
  import { createLogger } from '${telemetryUrl}';
  import scenario from '${shopTemplateUrl}scenario.ts';

  const loggers = [];
  const clients = [];
  const invariant = async ({ client }) => {
    const log = createLogger({ level: 'info', format: 'json' });
    loggers.push(new WeakRef(log));
    clients.push(new WeakRef(client));
    setInterval(() => log.info('tick'), 5);
    // The logger starts buffering lines only after a number of writes.
    for (let n = 0; n < 100; n++) {
      log.info('started');
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
  };
  await simulate({ ...scenario, services: ${JSON.stringify(shopServiceModulePaths)}, invariant, seeds: 3 });

  await setImmediate();
  await gc({ type: 'major', execution: 'async' });
  const isKept = (reference) => reference.deref() !== undefined;
  console.log(JSON.stringify({ loggers: loggers.map(isKept), clients: clients.map(isKept) }));`;

// V8's optimizing compilers hold the functions that they work on, and with them a run, for as long as their
// background threads take. Without them, only the program's own references keep an object.
const withoutOptimizers = ['--no-opt', '--no-maglev'];

it('keeps no finished run in memory, although a process was logging when it ended', async () => {
  const args = [...withoutOptimizers, '--expose-gc', '--input-type=module', '-e', program];

  const kept = JSON.parse(await nodeOutput(args, { plain: true }));

  expect(kept).toEqual({ loggers: [false, false, false], clients: [false, false, false] });
});
