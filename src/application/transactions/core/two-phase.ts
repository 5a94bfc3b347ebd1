/**
 * The coordinator's transitions of two-phase commit with presumed abort (Mohan, Lindsay and Obermarck, 1986).
 * Votes are not logged: a coordinator that finds an undecided transaction aborts it. A commit is repeated
 * until every participant has acknowledged it, or an operator has given it up. An abort is sent once, because
 * a participant that misses it queries the coordinator.
 */
import { assert, must } from '../../../foundation/std/index.ts';
import {
  backOffTransaction,
  cancellationFailure,
  type Failure,
  finishTransaction,
  leaseTransaction,
  type TransactionRecord,
} from './record.ts';

/**
 * The votes of the participants, which are prepared in order. The first `prepared` participants voted yes,
 * and the next participant, if any, did not.
 */
export interface ParticipantVotes {
  readonly prepared: number;
  readonly failure?: Failure | undefined;
  /** The failure in detail, for operators. */
  readonly error?: string | undefined;
}

export function resumeTwoPhaseCommit(record: TransactionRecord, nowMs: number): void {
  if (record.isLeased && record.decision === undefined) {
    record.decision = 'abort';
    record.cause = { code: 'unavailable', message: 'The transaction was interrupted: try again.' };
  }
  leaseTransaction(record, nowMs);
}

export function decideTwoPhaseCommit(
  record: TransactionRecord,
  votes: ParticipantVotes,
  nowMs: number,
): void {
  assert(record.decision === undefined, 'a transaction is decided once');
  const {
    prepared,
    error,
    failure = record.isCancelled === true ? cancellationFailure : undefined,
  } = votes;
  for (const [index, step] of record.steps.entries()) {
    step.state = index < prepared ? 'prepared' : index === prepared ? 'failed' : 'skipped';
    if (index <= prepared) step.attempts = 1;
    if (index === prepared && error !== undefined) step.error = error;
  }
  record.decision = failure === undefined ? 'commit' : 'abort';
  if (failure !== undefined) record.cause = failure;
  leaseTransaction(record, nowMs);
}

/** The participants that have not yet acknowledged the decision. */
export const participantsAwaitingDecision = ({ steps }: TransactionRecord): string[] =>
  steps
    .filter(({ state }) => !['committed', 'skipped', 'abandoned'].includes(state))
    .map(({ name }) => name);

/**
 * Stops repeating the commit to a participant. The decision stays, so a participant that still holds its
 * vote commits when it asks.
 */
export function abandonCommitAt(record: TransactionRecord, participant: string): void {
  must(
    record.steps.find(({ name }) => name === participant),
    'the participant',
  ).state = 'abandoned';

  const names = record.steps.filter(({ state }) => state === 'abandoned').map(({ name }) => name);
  const message = `The decision was to commit, but an operator has given that up at ${names.join(' and ')}.`;
  record.cause = { code: 'unknown', message, step: participant };
}

/** `errors` has the participants that did not acknowledge the decision. */
export function recordDecisionAcknowledgements(
  record: TransactionRecord,
  errors: ReadonlyMap<string, string>,
  nowMs: number,
): void {
  const informed = participantsAwaitingDecision(record);
  for (const step of record.steps.filter(({ name }) => informed.includes(name))) {
    const error = errors.get(step.name);
    if (record.decision === 'abort') {
      if (step.state !== 'failed') step.state = 'aborted';
      continue;
    }
    if (record.failures > 0) step.attempts += 1;
    if (error === undefined) step.state = 'committed';
    else step.error = error;
  }
  if (record.decision === 'abort' || errors.size === 0) {
    finishTransaction(record, nowMs);
    return;
  }
  record.failures += 1;
  backOffTransaction(record, nowMs);
}
