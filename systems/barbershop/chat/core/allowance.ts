import { limits } from '../limits.ts';

/**
 * The rate limit of one connection. Frames over the limit are refused but still counted, so a client that
 * keeps flooding is disconnected.
 */
export class WebSocketMessageRateLimiter {
  /** The number of frames that the rate limit still allows. Frames are refused while it is negative. */
  #left: number = limits.framesBurst;
  #atMs: number;

  constructor(nowMs: number) {
    this.#atMs = nowMs;
  }

  take(nowMs: number): 'granted' | 'refused' | 'spent' {
    const gained = ((nowMs - this.#atMs) / 1_000) * limits.framesPerS;
    this.#left = Math.min(limits.framesBurst, this.#left + gained) - 1;
    this.#atMs = nowMs;
    if (this.#left >= 0) return 'granted';
    return this.#left >= -limits.framesBurst ? 'refused' : 'spent';
  }
}
