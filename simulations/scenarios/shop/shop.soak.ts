import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { simulate } from 'holdfast/simulate';
import { expect, inject, it } from 'vitest';
import { nodeOutput } from '../../../src/application/service/testing/index.ts';
import scenario from '../../../templates/app/scenario.ts';
import { shopServiceModulePaths, shopTemplateUrl } from './set-up.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc');

const seeds = inject('isFull') ? 1_000 : 100;

it(`repeats ${seeds} seeds in a competing process, and keeps memory flat over ${5 * seeds}`, async () => {
  const scenarioUrl = `${shopTemplateUrl}scenario.ts`;
  const options = JSON.stringify({ services: shopServiceModulePaths, seeds });
  const program = `import { simulate } from 'holdfast/simulate'; import scenario from '${scenarioUrl}';
    const { traceHash } = await simulate({ ...scenario, ...${options} });
    console.log(traceHash);`;
  const other = nodeOutput(['--input-type=module', '-e', program], { plain: true });
  const heapMib = [];
  for (let seed = 1; seed < 5 * seeds; seed += seeds) {
    const { traceHash } = await simulate({ ...scenario, services: shopServiceModulePaths, seed, seeds });
    if (seed === 1) expect((await other).trim()).toBe(traceHash);
    collectGarbage();
    const { heapUsed, rss } = process.memoryUsage();
    heapMib.push(heapUsed >> 20);
    console.log(
      `From seed ${seed}: trace ${traceHash}, heap ${heapUsed >> 20} MiB, resident ${rss >> 20} MiB`,
    );
  }
  expect(heapMib.at(-1)).toBeLessThan(heapMib[0] * 1.2);
}, 7_200_000);
