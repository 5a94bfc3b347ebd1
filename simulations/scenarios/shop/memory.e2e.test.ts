import { setImmediate } from 'node:timers/promises';
import { queryObjects } from 'node:v8';
import { simulate } from 'holdfast/simulate';
import { Prng } from 'holdfast/std';
import { expect, it } from 'vitest';
import scenario from '../../../templates/app/scenario.ts';

const app = new URL('../../../templates/app/', import.meta.url);
const services = ['orders', 'payments', 'mail'].map((name) => `${app.pathname}${name}.ts`);

it('does not keep finished runs in memory', async () => {
  // Every simulated process has random number generators of its own.
  const generatorsAfter = async (seeds) => {
    await simulate({ ...scenario, services, seeds });
    await setImmediate();
    return queryObjects(Prng, { format: 'count' });
  };
  const before = await generatorsAfter(1);
  expect(await generatorsAfter(20)).toBe(before);
}, 120_000);
