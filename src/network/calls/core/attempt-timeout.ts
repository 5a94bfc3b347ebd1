import { limits } from '../limits.ts';
import { LatencyHistogram } from './latency-histogram.ts';

/** Tracks the response times of a service, and derives the timeout of an attempt from them. */
export class AdaptiveAttemptTimeout {
  readonly #latencies = new LatencyHistogram();

  answered(latencyMs: number, nowMs: number): void {
    this.#latencies.record(latencyMs, nowMs);
  }

  /**
   * Returns the attempt timeout: a multiple of the service's p99, or a share of the call's remaining time if
   * the p99 is unknown or too long.
   */
  attemptMs(remainingMs: number, nowMs: number): number {
    const shareMs = remainingMs * limits.attemptShareMax;
    const p99Ms = this.#latencies.quantile(0.99, nowMs);
    if (p99Ms === undefined) return shareMs;
    return Math.min(shareMs, Math.max(limits.attemptTimeoutMinMs, p99Ms * limits.attemptTimeoutFactor));
  }

  /** Returns the delay before a hedged call is sent to a second instance. */
  hedgeAfterMs(remainingMs: number, nowMs: number): number {
    const p95Ms = this.#latencies.quantile(0.95, nowMs);
    if (p95Ms === undefined) return remainingMs * limits.hedgeShare;
    return Math.max(limits.hedgeAfterMinMs, p95Ms);
  }

  /**
   * Whether the wait has reached the median latency. A shorter wait is no evidence that the instance is slow.
   */
  isLong(waitedMs: number, nowMs: number): boolean {
    const usualMs = this.#latencies.quantile(0.5, nowMs);
    return usualMs === undefined || waitedMs >= usualMs;
  }

  p99Ms(nowMs: number): number | undefined {
    return this.#latencies.quantile(0.99, nowMs);
  }
}
