import { assert, doublingMs } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';

/**
 * The circuit breaker of one instance (Nygard, "Release It!"). Closed admits calls, and open rejects them.
 * After the open period one probe is admitted, which closes the breaker or opens it for longer.
 *
 * Invariants: the epoch grows with each change of state, so that outcomes from another epoch are ignored; at
 * most one probe is in flight; every probe is settled by `close`, `open` or `freeProbe`.
 */
export class CircuitBreaker {
  state: 'closed' | 'open' | 'half-open' = 'closed';
  epoch = 0;
  /** The earliest time of the next probe, while the breaker is not closed. */
  probeAtMs = Number.NEGATIVE_INFINITY;
  /** Why the breaker is open. */
  why = '';
  isProbing = false;
  #openings = 0;
  #closedAtMs = Number.NEGATIVE_INFINITY;

  /**
   * Opens the breaker for `ejectionBaseMs` x 2^n after n earlier openings, plus up to 25 % of jitter, and at
   * most for `ejectionMaxMs`. Returns the duration in milliseconds.
   */
  open(why: string, nowMs: number, random: number): number {
    if (this.state === 'closed') this.#decayBackoff(nowMs);
    const plainMs = doublingMs(limits.ejectionBaseMs, this.#openings, limits.ejectionMaxMs);
    const forMs = Math.min(limits.ejectionMaxMs, plainMs * (1 + limits.ejectionJitter * random));
    if (plainMs < limits.ejectionMaxMs) this.#openings += 1;
    this.why = why;
    this.probeAtMs = nowMs + forMs;
    this.#transition('open');
    return forMs;
  }

  close(nowMs: number): void {
    this.#closedAtMs = nowMs;
    this.#transition('closed');
  }

  /**
   * Whether a call may be used as the breaker's probe. A non-retryable call is used only after
   * `probePatienceMs` has passed without a retryable call.
   */
  takesProbe(isRepeatable: boolean, nowMs: number): boolean {
    if (this.state === 'closed' || this.isProbing) return false;
    return nowMs >= this.probeAtMs + (isRepeatable ? 0 : limits.probePatienceMs);
  }

  startProbe(): void {
    assert(this.state !== 'closed' && !this.isProbing, 'one probe at a time, and only while open');
    this.#transition('half-open');
    this.isProbing = true;
  }

  /** Releases a probe that was inconclusive. Another call may probe after a short pause. */
  freeProbe(nowMs: number): void {
    assert(this.isProbing, 'a probe is freed once');
    this.#transition('open');
    this.probeAtMs = Math.max(this.probeAtMs, nowMs + limits.probePauseMs);
  }

  #transition(state: CircuitBreaker['state']): void {
    this.state = state;
    this.isProbing = false;
    this.epoch += 1;
  }

  /** Time without failures reduces the backoff from earlier openings. */
  #decayBackoff(nowMs: number): void {
    const quietMs = nowMs - this.#closedAtMs;
    this.#openings = Math.max(0, this.#openings - Math.floor(quietMs / limits.ejectionForgivenMs));
  }
}
