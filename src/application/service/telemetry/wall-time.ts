import type { Clock } from '../../../foundation/host/index.ts';

/** Converts monotonic time to wall-clock time, with sub-millisecond precision. */
export class WallTime {
  readonly #clock: Clock;
  #offsetMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * The wall clock is up to a millisecond behind what it stands for, so the largest difference seen is the
   * truest. One that is far smaller means that the clock was set back.
   */
  offsetMs(): number {
    const offsetMs = this.#clock.wallMs() - this.#clock.nowMs();
    if (offsetMs > this.#offsetMs || offsetMs < this.#offsetMs - 2) this.#offsetMs = offsetMs;
    return this.#offsetMs;
  }
}
