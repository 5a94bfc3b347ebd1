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
  if (outcome.type === 'failed') return outcome.error.retryable && !outcome.isInconclusiveRefusal;
  return outcome.verdict !== 'ok';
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
  const { idempotent, isWithinRetry, isStream } = terms;
  return idempotent && !isWithinRetry && !isStream;
}
