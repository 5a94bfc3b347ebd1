import { simulate } from 'holdfast/simulate';
import { expect, it } from 'vitest';
import scenario from './scenario.ts';

it('signs up, books, chats and deletes accounts under simulated faults', async () => {
  const config = new URL('../../holdfast.config.ts', import.meta.url);
  const { faults, outcomes } = await simulate({ ...scenario, config, systems: ['barbershop'], seeds: 2 });
  expect(Object.keys(faults).length).toBeGreaterThan(0);
  expect(outcomes['DELETE /accounts/*'].ok).toBeGreaterThan(0);
}, 120_000);
