import { simulate } from 'holdfast/simulate';
import * as library from 'holdfast/transactions';
import { expect, it } from 'vitest';
import { transactionsScenario } from './scenario.ts';

const firstSeeds = Array.from({ length: 10 }, (_, index) => 1 + 1_000 * index);

it.each(firstSeeds)('transactions are atomic under the faults of 1,000 seeds from %i', async (seed) => {
  const summary = await simulate({ ...transactionsScenario(library), seed, seeds: 1_000 });
  expect(Object.keys(summary.faults)).toHaveLength(8);
});
