import { HoldfastError, recognizeAcrossCopies } from '../../foundation/std/index.ts';
import { LastingError } from '../../foundation/telemetry/index.ts';
import type { SqlStatement } from './engine.ts';
import { limits } from './limits.ts';

/** PostgreSQL's code for a transaction that it ended as idle. The SQLite engine uses it too. */
export const idleTransactionCode = '25P03';

/** A SQLite file is no longer at its path. Waiting does not help, and a restart loses the data. */
export class DatabaseFileGone extends LastingError {
  constructor(path: string) {
    super(`${path} was deleted, moved or replaced.`);
  }
}

function describeUnavailability(cause: unknown): string {
  if (cause instanceof DatabaseFileGone)
    return 'Nothing can be saved. Do not stop the service: its log says why, and how to rescue the data.';

  const wasIdle = cause instanceof Error && 'code' in cause && cause.code === idleTransactionCode;
  if (!wasIdle) return 'The database cannot be used right now: try again in a moment.';

  return (
    'A transaction waited too long between two statements. If `database` was used inside a transaction, ' +
    'use its `tx` instead. Make slow calls before or after it.'
  );
}

/** The operation had no effect because of the database, not because of the statement. */
export class DatabaseUnavailable extends HoldfastError {
  /** Whether another attempt may succeed at once: after a conflict, a lost connection or a failover. */
  readonly isTransient: boolean;
  /** Whether the database is healthy, and the transaction failed only because it conflicted with another. */
  readonly isConflict: boolean;

  constructor(cause: unknown, kind: { readonly isTransient: boolean; readonly isConflict?: boolean }) {
    const publicDetails = cause instanceof DatabaseFileGone ? { code: 'database_gone' } : undefined;
    super('unavailable', describeUnavailability(cause), { cause, retryAfterMs: 1_000, publicDetails });
    this.isTransient = kind.isTransient;
    this.isConflict = kind.isConflict ?? false;
  }
}

recognizeAcrossCopies(DatabaseUnavailable, 'DatabaseUnavailable');

export const isTransientFailure = (error: unknown): error is DatabaseUnavailable =>
  error instanceof DatabaseUnavailable && error.isTransient;

/** A write was sent, and it could not be established whether it committed. */
export class OutcomeUnknownError extends HoldfastError {
  constructor(cause: unknown) {
    const text =
      'The database did not confirm the change: check whether it was stored before repeating it.';
    super('deadline_exceeded', text, { cause, retryable: false });
  }
}

recognizeAcrossCopies(OutcomeUnknownError, 'OutcomeUnknown');

/**
 * Whether the error means that a write may or may not have committed. Callers receive it as HTTP 504.
 *
 * @example
 * await insert.execute().catch((error) => {
 *   if (isOutcomeUnknown(error)) log.warn('The note may have been stored.');
 *   throw error;
 * });
 */
export const isOutcomeUnknown = (error: unknown): error is HoldfastError =>
  error instanceof OutcomeUnknownError;

/**
 * Thrown to restart a SQLite migration as a `rebuild`, because foreign keys cannot be turned off in the
 * middle of a transaction.
 */
export class ForeignKeysEnforcedError extends Error {}

/** A statement on SQLite uses a time as a number, or compares it with a time in another format. */
export class WrongTimeUseError extends Error {
  /** What is wrong and what to write instead, without the way to run the statement as it is. */
  readonly problem: string;

  constructor(problem: string) {
    super(
      `${problem} If the statement is right as it is, add the comment "-- holdfast: run" to it. ` +
        'In the query builder, write .modifyEnd(sql`-- holdfast: run`).',
    );
    this.problem = problem;
  }
}

/**
 * Prepares a driver error for logging: its cause names the statement, and its message quotes no parameter.
 * The error keeps its class and its code, by which applications recognize violated constraints.
 */
export function addStatementToError(failure: unknown, { sql, parameters }: SqlStatement): void {
  const error = failure instanceof HoldfastError ? failure.cause : failure;
  // A connection error is left unchanged, because all statements on that connection share the same error
  // object.
  if (!(error instanceof Error) || error.cause !== undefined || 'syscall' in error) return;
  const isFromDatabase = 'severity' in error || 'errcode' in error;
  if (failure !== error && !isFromDatabase) return;
  const original = error.message;
  // PostgreSQL quotes a value that it cannot convert: "data exception" is class 22.
  if (parameters.length > 0 && 'code' in error && String(error.code).startsWith('22')) {
    error.message = original.replace(/"[\s\S]*"/, '"..."');
    if (error.stack !== undefined) error.stack = error.stack.replace(original, () => error.message);
  }
  const cause = new Error(`in the statement ${sql.slice(0, limits.spanStatementLengthMax)}`);
  Object.defineProperty(error, 'cause', { value: cause, configurable: true, writable: true });
}

/** Whether a transaction failed because it conflicted with another one. */
export const isTransactionConflict = (error: unknown): boolean =>
  isTransientFailure(error) && error.isConflict === true;

/** A statement waited in vain for a lock or a connection that open transactions hold. */
export class HeldByTransaction extends Error {
  constructor(problem: string) {
    super(`${problem} Inside a transaction, query through its tx.`);
  }
}

/**
 * Rewords an error that the callback of an open transaction threw. The transaction already has its lock and
 * its connection, so a statement that waited for one was not sent through `tx`.
 */
export function explainQueryOutsideTransaction(error: unknown): void {
  if (!(error instanceof DatabaseUnavailable && error.cause instanceof HeldByTransaction)) return;

  error.message = '`database` was used inside a transaction, and had to wait for it. Use its `tx` instead.';
}
