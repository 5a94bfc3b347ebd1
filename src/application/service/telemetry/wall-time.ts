import type { Clock } from '../../../foundation/host/index.ts';

/** Converts monotonic time to wall-clock time, with sub-millisecond precision. */
export class WallTimeConverter {
  readonly #clock: Clock;
  #offsetMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * The wall clock lags by up to a millisecond, so the largest offset seen is the most accurate. A much
   * smaller one means that the clock was set back.
   */
  offsetMs(): number {
    const offsetMs = this.#clock.wallMs() - this.#clock.nowMs();
    if (offsetMs > this.#offsetMs || offsetMs < this.#offsetMs - 2) this.#offsetMs = offsetMs;
    return this.#offsetMs;
  }
}
