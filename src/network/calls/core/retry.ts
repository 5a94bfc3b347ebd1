import type { Call } from './call.ts';
import type { Outcome } from './events.ts';
import type { CallTerms } from './terms.ts';

/**
 * Whether a retry can neither duplicate the request's effect nor multiply with the retries of earlier hops.
 * The budget, the attempt limit and the deadline are checked separately.
 */
export function mayRetry(outcome: Outcome, terms: CallTerms): boolean {
  if (provablyUnsent(outcome)) return outcome.type === 'failed' && outcome.error.retryable;
  if (!terms.idempotent || terms.isWithinRetry === true) return false;
  if (outcome.type === 'failed') return outcome.error.retryable;
  return outcome.verdict !== 'ok';
}

/** True when the request provably never left: another instance may be tried without waiting. */
export function provablyUnsent(outcome: Outcome): boolean {
  return outcome.type === 'failed' && !outcome.error.mayHaveExecuted;
}

/** Whether the call may be sent again though the attempt in flight may have taken effect. */
export function mayMove({ terms, attempts, isCommitted }: Call<unknown>, attemptsMax: number): boolean {
  const { idempotent, isWithinRetry, isStream } = terms;
  return idempotent && !isWithinRetry && !isStream && !isCommitted && attempts < attemptsMax;
}
