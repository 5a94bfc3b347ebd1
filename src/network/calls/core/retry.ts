import type { Call } from './call.ts';
import type { Outcome } from './events.ts';
import type { CallTerms } from './terms.ts';

/**
 * Whether a retry can neither duplicate the request's effect nor multiply with the retries of earlier hops.
 * The budget, the attempt limit and the deadline are checked separately.
 */
export function mayRetry(outcome: Outcome, terms: CallTerms): boolean {
  if (isRequestProvablyUnsent(outcome)) return outcome.type === 'failed' && outcome.error.retryable;
  if (!terms.idempotent || terms.isWithinRetry === true) return false;
  if (terms.repeatability === 'after-failure' && isTimeout(outcome)) return false;
  if (outcome.type === 'failed') return outcome.error.retryable && !outcome.isInconclusiveRefusal;
  return outcome.verdict !== 'ok';
}

const gatewayTimeoutStatus = 504;

/**
 * Whether the attempt timed out, at this hop or a later one, in which case its work may still be going on.
 */
function isTimeout(outcome: Outcome): boolean {
  if (outcome.type === 'failed') return outcome.error.code === 'deadline_exceeded';
  return outcome.status === gatewayTimeoutStatus;
}

/**
 * Whether the request was provably never sent, in which case another instance may be tried without a backoff.
 */
export function isRequestProvablyUnsent(outcome: Outcome): boolean {
  return outcome.type === 'failed' && !outcome.error.mayHaveExecuted;
}

/** Whether the call may be sent again though the attempt in flight may have taken effect. */
export function mayResendWhileInFlight(
  { terms, attempts, isCommitted }: Call<unknown>,
  attemptsMax: number,
): boolean {
  return mayResendSlowCall(terms) && !isCommitted && attempts < attemptsMax;
}

export function mayResendSlowCall(terms: CallTerms): boolean {
  const { idempotent, repeatability, isWithinRetry, isStream } = terms;
  return idempotent && repeatability !== 'after-failure' && !isWithinRetry && !isStream;
}
