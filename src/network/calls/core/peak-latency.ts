import { limits } from '../limits.ts';

/**
 * Peak EWMA (Finagle): a slower response counts at once and faster ones decay it, so one sample reveals a
 * stall. It also decays with time, so an unused instance is eventually tried again.
 */
export class PeakEwmaLatency {
  #latencyMs: number;
  #sampledAtMs: number;

  constructor(latencyMs: number, nowMs: number) {
    this.#latencyMs = latencyMs;
    this.#sampledAtMs = nowMs;
  }

  sample(measuredMs: number, nowMs: number): void {
    const latencyMs = Math.min(measuredMs, limits.latencyLearntMaxMs);
    const weight = Math.exp(-Math.max(0, nowMs - this.#sampledAtMs) / limits.latencyDecayMs);
    const isPeak = latencyMs > this.at(nowMs);
    this.#latencyMs = isPeak ? latencyMs : this.#latencyMs * weight + latencyMs * (1 - weight);
    this.#sampledAtMs = nowMs;
  }

  at(nowMs: number): number {
    const sinceMs = Math.max(0, nowMs - this.#sampledAtMs);
    return this.#latencyMs * Math.exp(-sinceMs / limits.latencyDecayMs);
  }
}
