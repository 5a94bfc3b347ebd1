import { simulate } from 'holdfast/simulate';
import * as library from 'holdfast/transactions';
import { expect, inject, it } from 'vitest';
import { postgresUrl } from '../../../src/storage/database/testing/postgres/index.ts';
import { loadMutatedTransactions } from '../transactions/mutants.ts';
import { childSagasScenario } from './scenario.ts';

const seeds = inject('isFull') ? 3_000 : 200;

const mutants = [
  {
    bug: 'a child passes its pivot without asking',
    file: 'core/saga.ts',
    from: "!link.isPivotGranted ? 'pivot'",
    to: "false ? 'pivot'",
    foundBy: /All or nothing/,
  },
  {
    bug: "a grandchild's pivot does not reach the root",
    file: 'children/protocol.ts',
    from: "hasIrreversibleEffect(parent) ? 'held' : 'released'",
    to: "'released'",
    foundBy: /All or nothing|Not finished/,
  },
  {
    bug: 'the children that are running are not cancelled',
    file: 'children/protocol.ts',
    from: 'tree.childrenAt(family, family.active)',
    to: '[]',
    foundBy: /All or nothing|Not finished/,
  },
  {
    bug: 'one child too many starts',
    file: 'core/family.ts',
    from: 'family.active.length + yieldedCount)',
    to: 'family.active.length + yieldedCount + 1)',
    foundBy: /Concurrency/,
  },
];

it.each([
  ['SQLite', { seeds }],
  ['PostgreSQL', { seeds: seeds / 20, postgres: postgresUrl }],
])('nested sagas are atomic under faults on %s', async (_, options) => {
  const { faults } = await simulate({ ...childSagasScenario(library), ...options });
  expect(faults.crash).toBeGreaterThan(0);
});

it.each(mutants)('finds the planted bug: $bug', async (mutant) => {
  const run = simulate({
    ...childSagasScenario(loadMutatedTransactions({ name: 'children', ...mutant })),
    seeds: 300,
  });
  await expect(run).rejects.toMatchObject({ cause: { message: expect.stringMatching(mutant.foundBy) } });
});
