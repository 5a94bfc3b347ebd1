import { assert, doublingMs } from '../../../foundation/std/index.ts';
import type { Instance } from '../discovery.ts';
import { limits } from '../limits.ts';
import { CircuitBreaker } from './breaker.ts';
import { PeakEwmaLatency } from './peak-latency.ts';
import { AttemptOutcomeWindow } from './recent-outcomes.ts';
import { type CallTerms, countsAsInFlight } from './terms.ts';

/**
 * One instance as this process knows it from its own calls.
 * Invariant: inFlight and streams count the attempts sent to it that have neither ended nor been aborted.
 */
export class UpstreamEndpoint {
  instance: Instance;
  inFlight = 0;
  streams = 0;
  /**
   * The number of attempts in flight that are not waiting for response headers, either because the headers
   * have arrived or because they may never arrive.
   */
  #responding = 0;
  readonly breaker = new CircuitBreaker();
  readonly recent = new AttemptOutcomeWindow();
  readonly latency: PeakEwmaLatency;
  /** The instance's weight relative to the highest weight. */
  share = 1;
  /** The virtual time of the instance's next round-robin turn. */
  turn = 0;
  /** The instance is skipped until then, because it refused connections or sent Retry-After. */
  avoidUntilMs = Number.NEGATIVE_INFINITY;
  picks = 0;
  /** Consecutive attempt timeouts since the last response. */
  silences = 0;
  #silenceGrewAtMs = Number.NEGATIVE_INFINITY;
  /**
   * Discovery no longer lists the instance, or it has restarted as a new process, so the outcomes of its
   * attempts are ignored.
   */
  isGone = false;
  #failedAtMs = Number.NEGATIVE_INFINITY;
  #rampEndsMs = Number.NEGATIVE_INFINITY;
  #refusals = 0;
  #refusedAtMs = Number.NEGATIVE_INFINITY;
  /**
   * When the instance's current silence began: at its last response, or at the first call after an idle
   * period. Streams do not count, because they may be silent legitimately.
   */
  #silentSinceMs = Number.NEGATIVE_INFINITY;

  /** A new instance starts with the latency of its peers, so that it is neither flooded nor starved. */
  constructor(instance: Instance, latencyMs: number, nowMs: number) {
    this.instance = instance;
    this.latency = new PeakEwmaLatency(latencyMs, nowMs);
  }

  get isEjected(): boolean {
    return this.breaker.state !== 'closed';
  }

  /** Begins slow start, because the instance's caches are cold and its code is not compiled yet. */
  warmUp(nowMs: number): void {
    this.#rampEndsMs = nowMs + limits.slowStartMs;
  }

  /** Returns the effective weight: the share of a full load that the instance should get, in (0, 1]. */
  appetite(nowMs: number): number {
    if (nowMs >= this.#rampEndsMs) return this.share;
    const ramp = 1 - (this.#rampEndsMs - nowMs) / limits.slowStartMs;
    return this.share * Math.max(limits.slowStartMin, ramp);
  }

  /**
   * Returns the effective weight for balancers that do not use the latency score. It is reduced for a while
   * after a failure.
   */
  appetiteAfterFailures(nowMs: number): number {
    const sinceMs = nowMs - this.#failedAtMs;
    if (sinceMs >= limits.penaltyFeltMs) return this.appetite(nowMs);
    const penalty = limits.penaltyAppetite * Math.exp(-sinceMs / limits.penaltyDecayMs);
    return this.appetite(nowMs) * (1 - penalty);
  }

  isRamping(nowMs: number): boolean {
    return nowMs < this.#rampEndsMs;
  }

  /** Backs off after a refused connection. Concurrent refusals count once. */
  refused(sentAtMs: number, nowMs: number): void {
    if (this.#refusals > 0 && sentAtMs < this.#refusedAtMs) return;
    this.#refusedAtMs = nowMs;
    const pauseMs = doublingMs(limits.unreachableBaseMs, this.#refusals, limits.unreachableMaxMs);
    this.avoidUntilMs = nowMs + pauseMs;
    if (pauseMs < limits.unreachableMaxMs) this.#refusals += 1;
  }

  get hasRefused(): boolean {
    return this.#refusals > 0;
  }

  /**
   * Records the first attempt after a backoff, and keeps other calls from choosing the instance while that
   * attempt tests it.
   */
  tryAgain(nowMs: number): void {
    this.avoidUntilMs = nowMs + limits.connectTimeoutMs;
  }

  /** Applies the instance's Retry-After. */
  avoidFor(requestedMs: number, nowMs: number): void {
    this.avoidUntilMs = nowMs + Math.min(requestedMs, limits.retryAfterMaxMs);
  }

  /** Records an attempt timeout. Concurrent timeouts count once. */
  silent(sentAtMs: number, nowMs: number): void {
    if (this.silences > 0 && sentAtMs < this.#silenceGrewAtMs) return;
    this.silences += 1;
    this.#silenceGrewAtMs = nowMs;
  }

  /** Records a failure, after which the instance counts as slow for a while. */
  failed(nowMs: number): void {
    this.#failedAtMs = nowMs;
  }

  /** Records that the instance responded or accepted the request. A Retry-After stays in effect. */
  reached(nowMs: number): void {
    this.#silentSinceMs = nowMs;
    this.silences = 0;
    if (this.#refusals === 0) return;
    this.avoidUntilMs = Number.NEGATIVE_INFINITY;
    this.#refusals = 0;
  }

  sent(terms: CallTerms, nowMs: number): void {
    this.picks += 1;
    if (!countsAsInFlight(terms)) {
      this.streams += 1;
      return;
    }
    if (terms.isStream === true) this.#responding += 1;
    else if (this.inFlight === this.#responding) this.#silentSinceMs = nowMs;
    this.inFlight += 1;
  }

  /** Records the headers of a successful response. */
  answers(terms: CallTerms): void {
    if (terms.becomesStream === true) {
      this.released(terms, false);
      this.streams += 1;
    } else if (terms.isStream !== true) {
      this.#responding += 1;
    }
  }

  released(terms: CallTerms, isResponding: boolean): void {
    if (countsAsInFlight(terms, isResponding)) {
      this.inFlight -= 1;
      if (isResponding || terms.isStream === true) this.#responding -= 1;
    } else {
      this.streams -= 1;
    }
    assert(this.inFlight >= 0 && this.streams >= 0, 'in-flight is never negative');
    assert(this.#responding >= 0 && this.#responding <= this.inFlight, 'those that answer are in flight');
  }

  /** Returns how long the instance has been silent while an attempt is waiting. */
  silentMs(nowMs: number): number {
    return this.inFlight === this.#responding ? 0 : nowMs - this.#silentSinceMs;
  }

  /** Returns the latency penalty for the latest failure. */
  penaltyMs(nowMs: number): number {
    return limits.failurePenaltyMs * Math.exp((this.#failedAtMs - nowMs) / limits.penaltyDecayMs);
  }

  /**
   * Returns the expected latency of one more request; lower is better. If the instance has been silent for
   * longer than its usual latency with requests in flight, the silence counts as its latency, so a stall is
   * noticed before the first deadline passes.
   */
  score(nowMs: number): number {
    const expectedMs = Math.max(
      this.latency.at(nowMs),
      this.silentMs(nowMs),
      this.penaltyMs(nowMs),
      limits.latencyToldApartMs,
    );
    return expectedMs * ((this.inFlight + this.streams) / this.appetite(nowMs) + 1);
  }
}
