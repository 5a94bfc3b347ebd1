import { HoldfastError } from '../../foundation/std/index.ts';
import { currentContext } from '../../network/calls/serving/index.ts';

/**
 * Returns an error if the current request's caller has got a success from another attempt. The caller may
 * have written again since, and a commit would undo that.
 */
export function supersededAttemptError(): HoldfastError | undefined {
  if (currentContext()?.isReplaced !== true) return undefined;
  return new HoldfastError(
    'cancelled',
    'The write was rolled back: another attempt of the request has succeeded.',
  );
}

/**
 * Throws if another attempt has replaced this request. It is called before a write that commits by itself,
 * publishes or enqueues.
 */
export function throwIfAttemptSuperseded(): void {
  const error = supersededAttemptError();
  if (error !== undefined) throw error;
}
