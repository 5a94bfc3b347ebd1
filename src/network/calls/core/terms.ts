import type { Repeatability } from './repeatability.ts';

/** @internal The resolved options of one call. */
export interface CallTerms {
  /** The call is safe to send twice, by its method or by declaration. */
  readonly idempotent: boolean;
  /** Narrows when an idempotent call is sent again. The default is `always`. */
  readonly repeatability?: Repeatability | undefined;
  /** The call belongs to a request that is itself a retry, so it is not retried once it has been sent. */
  readonly isWithinRetry?: boolean | undefined;
  /** A stream is long-lived and does not count towards the in-flight limit. */
  readonly isStream?: boolean | undefined;
  /** The stream counts towards the in-flight limit anyway, because it may turn out to be a unary call. */
  readonly isCounted?: boolean | undefined;
  /** A successful response turns the call into a stream, as with a WebSocket. */
  readonly becomesStream?: boolean | undefined;
  /** The deadline covers only the headers of a successful response, not its body. */
  readonly mayLast?: boolean | undefined;
  /**
   * The maximum number of attempts for this call. It applies only if it is lower than the limit in the
   * service's policy.
   */
  readonly attemptsMax?: number | undefined;
  /** Calls with the same key go to the same instance, if the balancer is ring-hash. */
  readonly key?: string | undefined;
  /** A fixed timeout for each attempt. By default it is derived from the service's latency. */
  readonly attemptTimeoutMs?: number | undefined;
  /**
   * The time after which another instance is tried, instead of the time derived from the service's latency.
   * The first attempt keeps running and may still succeed.
   */
  readonly patienceMs?: number | undefined;
  /** Sends the call to a second instance when the first takes longer than the service's p95. */
  readonly hedge?: boolean | undefined;
}

/** Whether the call counts towards the in-flight limit of an instance. */
export function countsAsInFlight(terms: CallTerms, isResponding = false): boolean {
  if (terms.becomesStream === true) return !isResponding;
  return terms.isStream !== true || terms.isCounted === true;
}
