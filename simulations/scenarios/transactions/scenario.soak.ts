import { simulate } from 'holdfast/simulate';
import * as library from 'holdfast/transactions';
import { expect, it } from 'vitest';
import { transactionsScenario } from './scenario.ts';

it('transactions are atomic under the faults of 2,000 seeds', async () => {
  const summary = await simulate({ ...transactionsScenario(library), seeds: 2_000 });
  console.log(summary);
  expect(Object.keys(summary.faults)).toHaveLength(8);
});
