import { loadMutant, type SourceMutant } from '../../load-mutant.ts';
import type { TransactionsLibrary } from './services.ts';

export interface TransactionsMutant extends SourceMutant {
  /** The pattern that the failure must match. */
  readonly foundBy: RegExp;
  /** The first seed to try. It is one that finds the bug, which saves the search. */
  readonly firstSeed: number;
}

export const transactionsMutants: readonly TransactionsMutant[] = [
  {
    name: 'early-commit',
    bug: 'participants are committed before the decision is durable',
    file: 'coordinator/two-phase-rounds.ts',
    from: '  return { prepared: steps.length };',
    to:
      "  await Promise.all(steps.map(({ name }) => send(name, 'commit')));\n" +
      '  return { prepared: steps.length };',
    foundBy: /All or nothing: 2pc|Atomic visibility/,
    firstSeed: 22,
  },
  {
    name: 'unknown-not-compensated',
    bug: 'a step with an unknown outcome is not compensated',
    file: 'core/saga.ts',
    from: "if (step.kind === 'step' || step.kind === 'remote') step.hasEffect = true;",
    to: '',
    foundBy: /All or nothing: saga/,
    firstSeed: 4,
  },
  {
    name: 'late-action',
    bug: 'an action is accepted after its compensation',
    file: 'core/participation.ts',
    from: 'compensated: late',
    to: "compensated: apply('done')",
    foundBy: /(All or nothing|Each effect once): saga/,
    firstSeed: 24,
  },
  {
    name: 'no-fencing',
    bug: 'a coordinator that has lost its lease still writes',
    file: 'coordinator/run.ts',
    from: 'if (draft.epoch !== epoch) throw new TransactionLeaseLostError();',
    to: '',
    // Disable the state machine's assertions, which would otherwise find this bug before the scenario's
    // checks.
    besides: [
      {
        file: 'coordinator/scheduler.ts',
        from: 'if (error instanceof AssertionFailure) throw error;',
        to: '',
      },
    ],
    foundBy: /All or nothing|Each effect once/,
    firstSeed: 95,
  },
  {
    name: 'no-guard',
    bug: 'a list does not wait for locks',
    file: 'participant/locks.ts',
    from: 'if (blocking.length === 0) return result;',
    to: 'return result;',
    foundBy: /Atomic visibility/,
    firstSeed: 51,
  },
  {
    name: 'commit-not-skippable',
    bug: 'no command ends a commit that a participant has forgotten',
    file: 'core/resolution.ts',
    from: 'return isCommitFailing ? participantsAwaitingDecision(record) : [];',
    to: 'return [];',
    foundBy: /Not finished: 2pc/,
    firstSeed: 10,
  },
  {
    name: 'skipped-commit-hidden',
    bug: 'a commit that an operator has given up is shown as committed',
    file: 'core/record.ts',
    from: "kind === '2pc' && hasAbandonedStep ? 'abandoned' : 'committed'",
    to: "'committed'",
    foundBy: /Reported as committed everywhere/,
    firstSeed: 10,
  },
];

export const loadMutatedTransactions = (mutant: TransactionsMutant): TransactionsLibrary =>
  loadMutant({ folder: 'application/transactions', entry: 'index.ts' }, mutant) as TransactionsLibrary;
