import { setImmediate } from 'node:timers/promises';
import { queryObjects } from 'node:v8';
import { simulate } from 'holdfast/simulate';
import { expect, it } from 'vitest';
import { Universe } from '../../../src/verification/virtual-node/universe.ts';
import scenario from '../../../templates/app/scenario.ts';

const app = new URL('../../../templates/app/', import.meta.url);
const services = ['orders', 'payments', 'mail'].map((name) => `${app.pathname}${name}.ts`);

it('does not keep finished runs in memory', async () => {
  await simulate({ ...scenario, services, seeds: 20 });
  await setImmediate();
  expect(queryObjects(Universe, { format: 'count' })).toBe(0);
}, 120_000);
