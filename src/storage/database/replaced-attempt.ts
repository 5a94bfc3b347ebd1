import { HoldfastError } from '../../foundation/std/index.ts';
import { currentContext } from '../../network/calls/serving/index.ts';

/**
 * Returns an error if the caller has already received a successful response from another attempt of the
 * current request. The caller may have written again since, and committing this attempt would overwrite that
 * write.
 */
export function supersededAttemptError(): HoldfastError | undefined {
  if (currentContext()?.isReplaced !== true) return undefined;
  return new HoldfastError(
    'cancelled',
    'The write was rolled back: another attempt of the request has succeeded.',
  );
}

/**
 * Throws if the caller has already received a successful response from another attempt of this request. It is
 * called before an autocommit write, a publish or an enqueue.
 */
export function throwIfAttemptSuperseded(): void {
  const error = supersededAttemptError();
  if (error !== undefined) throw error;
}
