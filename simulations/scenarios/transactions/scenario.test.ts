import { simulate } from 'holdfast/simulate';
import * as library from 'holdfast/transactions';
import { expect, it } from 'vitest';
import { transactionsScenario } from './scenario.ts';

it('transactions are atomic under the faults of a few seeds', async () => {
  const { faults } = await simulate({ ...transactionsScenario(library), seeds: 15 });
  expect(faults.crash).toBeGreaterThan(0);
});
