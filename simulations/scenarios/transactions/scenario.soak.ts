import { simulate } from 'holdfast/simulate';
import * as library from 'holdfast/transactions';
import { expect, inject, it } from 'vitest';
import { transactionsScenario } from './scenario.ts';

const seeds = inject('isFull') ? 1_000 : 500;

const firstSeeds = Array.from({ length: inject('isFull') ? 10 : 1 }, (_, index) => 1 + seeds * index);

it.each(firstSeeds)(`transactions are atomic under the faults of ${seeds} seeds from %i`, async (seed) => {
  const summary = await simulate({ ...transactionsScenario(library), seed, seeds });
  expect(Object.keys(summary.faults)).toHaveLength(8);
});
