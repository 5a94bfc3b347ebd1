import { limits } from '../limits.ts';

/** @internal The settings of head sampling. */
export interface SamplerSettings {
  /**
   * The fraction of traces to keep, from 0 to 1. The decision depends on the trace id, so every process keeps
   * the same traces.
   */
  readonly ratio: number;
  /** Whether the caller's sampling decision is followed. */
  readonly followsParent: boolean;
  /** This many new traces per second are always kept, so that at low traffic all are. */
  readonly perSMin: number;
  /** At most this many new traces per second are kept, whatever the ratio. */
  readonly perSMax: number;
}

export const defaultSampling: SamplerSettings = {
  ratio: limits.sampledShare,
  followsParent: true,
  perSMin: limits.sampledPerSMin,
  perSMax: limits.sampledPerSMax,
};

/**
 * Samples by the last 32 bits of the trace id (the `lot` parameter), so that all processes agree.
 * @internal
 */
export class Sampler {
  readonly #settings: SamplerSettings;
  /** A trace is kept if the last 32 bits of its id are below this value. */
  readonly #below: number;
  readonly #always: PerSecond;
  readonly #others: PerSecond;

  constructor(settings: SamplerSettings) {
    this.#settings = settings;
    this.#below = settings.ratio * 2 ** 32;
    this.#always = new PerSecond(settings.perSMin);
    this.#others = new PerSecond(settings.perSMax - settings.perSMin);
  }

  /** Returns whether to sample a new trace that an incoming request starts. */
  keepsNew(lot: number, nowMs: number): boolean {
    return this.#always.take(nowMs) || this.keepsOwn(lot, nowMs);
  }

  /** Returns whether to sample a trace that a background call starts. */
  keepsOwn(lot: number, nowMs: number): boolean {
    return this.#isInShare(lot) && this.#others.take(nowMs);
  }

  /** Returns whether to sample a trace that the caller propagated. `sampled` is the caller's decision. */
  keepsSent(traceId: string, sampled: boolean): boolean {
    return this.#settings.followsParent ? sampled : this.#isInShare(Number.parseInt(traceId.slice(24), 16));
  }

  #isInShare(lot: number): boolean {
    return lot < this.#below;
  }
}

/**
 * A rate limiter (the generic cell rate algorithm). It allows a burst, and under sustained load admits events
 * evenly, so that every part of a second is sampled. @internal
 */
export class PerSecond {
  /** The emission interval: the time that each admitted event takes from the rate limit. */
  readonly #eachMs: number;
  #takenUntilMs = Number.NEGATIVE_INFINITY;

  constructor(max: number) {
    this.#eachMs = 1_000 / max;
  }

  take(nowMs: number): boolean {
    const untilMs = Math.max(this.#takenUntilMs, nowMs) + this.#eachMs;
    if (untilMs > nowMs + 1_000) return false;
    this.#takenUntilMs = untilMs;
    return true;
  }
}
