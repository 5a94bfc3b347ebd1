import { authorityOf, describeError, HoldfastError } from '../../../foundation/std/index.ts';
import type { Instance } from '../../../network/calls/index.ts';
import { MalformedResponseError } from './connection.ts';

/**
 * Why an attempt brought no complete response. `hasLeft`: a byte of the request may have reached the
 * instance.
 */
export function forwardingAttemptError(cause: Error, instance: Instance, hasLeft: boolean): HoldfastError {
  const where = `${instance.id} at ${authorityOf(instance)}`;
  if (cause instanceof MalformedResponseError) {
    const text = `${where} responded with something that is not valid HTTP: ${cause.message}`;
    return new HoldfastError('internal', text, { cause, retryable: true });
  }
  if (!hasLeft) {
    const text = `${where} cannot be reached (${describeError(cause)}).`;
    return new HoldfastError('unavailable', text, { cause, mayHaveExecuted: false });
  }
  return new HoldfastError('unavailable', `${where} disconnected before its response was complete.`, {
    cause,
  });
}
