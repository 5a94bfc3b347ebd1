import { HoldfastError } from '../../foundation/std/index.ts';

/** Throws the error for an invalid definition of a job, an event consumer or a saga step. */
export function throwInvalidDefinition(text: string): never {
  throw new HoldfastError('invalid_argument', text);
}

/** Refuses a value that is not a whole number within the bounds. */
export function checkWholeNumber(what: string, value: number, max: number, min = 1): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  return throwInvalidDefinition(`${what} must be a whole number from ${min} to ${max}, not ${value}.`);
}

interface HandlerOptions {
  readonly handle?: unknown;
  readonly effect?: unknown;
  readonly shareTransaction?: boolean | undefined;
}

/** Checks the options `handle`, `effect` and `shareTransaction` of a job or a consumer. */
export function checkHandlerOptions(
  subject: string,
  { handle, effect, shareTransaction }: HandlerOptions,
): void {
  const hasOneFunction = typeof (handle ?? effect) === 'function' && !(handle && effect);
  if (!hasOneFunction) throwInvalidDefinition(`${subject} needs either handle or effect.`);

  const cannotShare = typeof shareTransaction !== 'boolean' || !handle;
  if (shareTransaction !== undefined && cannotShare) {
    throwInvalidDefinition(`${subject} can have shareTransaction only beside handle, as true or false.`);
  }
}

/**
 * Whether several calls of a `handle` may run in one transaction. On PostgreSQL a setting, a role or a lock
 * would carry over from one call to the next, so the handler must opt in. SQLite has no such state.
 */
export function mayBatchInOneTransaction({ shareTransaction }: HandlerOptions, isSqlite: boolean): boolean {
  return shareTransaction ?? isSqlite;
}
