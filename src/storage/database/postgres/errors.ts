/**
 * Why a statement failed, by its SQLSTATE (PostgreSQL manual, appendix A).
 * - `conflict`: the transaction lost against another, or against a schema change, and was rolled back.
 * - `read-only`: the server refuses writes.
 * - `connection`: the connection is lost, so the response may be too.
 * - `refused`: the server is out of time or resources, and an immediate retry would make that worse.
 * - `statement`: the statement itself is at fault.
 */
export type PostgresFailureKind = 'conflict' | 'read-only' | 'connection' | 'refused' | 'statement';

export function classifyPostgresError(error: unknown): PostgresFailureKind {
  if (!(error instanceof Error)) return 'statement';
  // A five-letter code does not prove that the error has a SQLSTATE: EPIPE has five letters too.
  if (!('severity' in error && 'code' in error)) return isNetworkError(error) ? 'connection' : 'statement';
  const code = String(error.code);
  if (code === '40001' || code === '40P01' || isStalePreparedStatementError(error)) return 'conflict';
  if (code === '25006') return 'read-only';
  // A wrong number of parameters is a protocol violation too, but does not end the session.
  if (code === '08P01' && error.severity === 'ERROR') return 'statement';
  if (/^(08|40003|53300|57P)/.test(code)) return 'connection';
  return /^(25P0[34]|28|3D|53|55P03|57|58)/.test(code) ? 'refused' : 'statement';
}

/** Whether the server closes the connection after this error, as it does at `transaction_timeout`. */
export const isFatalSessionError = (error: unknown): boolean => Object(error).severity === 'FATAL';

const sqlStateOf = (error: unknown): unknown => (error as { code?: unknown } | undefined)?.code;

/** Whether the server does not support the statement. A standby says so of an unlogged table. */
export const isUnsupportedError = (error: unknown): boolean => sqlStateOf(error) === '0A000';

export const isInFailedTransactionError = (error: unknown): boolean => sqlStateOf(error) === '25P02';

const refusedFunctionStates: readonly unknown[] = [
  '0A000', // feature_not_supported
  '42501', // insufficient_privilege
  '42883', // undefined_function
  '55000', // object_not_in_prerequisite_state
];

export const isRefusedFunctionError = (error: unknown): boolean =>
  refusedFunctionStates.includes(sqlStateOf(error));

const outdated = new WeakSet<Error>();

/**
 * Marks the error if it shows that a prepared statement, which has succeeded before, is outdated. Preparing
 * the statement again may help if its result type has changed, its name is unknown, or its parameters no
 * longer fit the columns' types.
 */
export function markStalePreparedStatementError(error: Error): void {
  const { code, routine } = error as { code?: unknown; routine?: unknown };
  if (routine === 'RevalidateCachedQuery' || /^(26000|42(804|883|725|846|P08))$/.test(String(code)))
    outdated.add(error);
}

export const isStalePreparedStatementError = (error: unknown): boolean => outdated.has(error as Error);

/** `pg` gives its own errors no codes. */
const isNetworkError = (error: Error): boolean =>
  'syscall' in error ||
  error instanceof AggregateError ||
  /^(Connection terminated|Client .* not queryable)/.test(error.message);
