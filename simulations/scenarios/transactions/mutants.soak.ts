import { simulate } from 'holdfast/simulate';
import { expect, it } from 'vitest';
import { loadMutatedTransactions, transactionsMutants } from './mutants.ts';
import { transactionsScenario } from './scenario.ts';

it.each(transactionsMutants)(
  'finds the planted bug: $bug',
  async (mutant) => {
    const run = simulate({
      ...transactionsScenario(loadMutatedTransactions(mutant)),
      seed: mutant.firstSeed,
      seeds: 500,
    });
    await expect(run).rejects.toMatchObject({ cause: { message: expect.stringMatching(mutant.foundBy) } });
  },
  240_000,
);
