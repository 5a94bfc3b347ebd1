import type { Clock, Timer } from '../../../foundation/host/index.ts';

/**
 * Reports when there has been no progress for `stallMs`. It uses one timer, however frequent the progress.
 */
export class StallDetector {
  readonly #clock: Clock;
  readonly #stallMs: number;
  readonly #stalled: () => void;
  #timer: Timer | undefined;
  #movedMs = 0;

  constructor(clock: Clock, stallMs: number, stalled: () => void) {
    this.#clock = clock;
    this.#stallMs = stallMs;
    this.#stalled = stalled;
    this.moved();
  }

  moved(): void {
    this.#movedMs = this.#clock.nowMs();
    if (this.#timer === undefined) this.#arm();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #arm(): void {
    const waitMs = this.#movedMs + this.#stallMs - this.#clock.nowMs();
    this.#timer = this.#clock.setTimer(waitMs, () => {
      this.#timer = undefined;
      if (this.#clock.nowMs() - this.#movedMs < this.#stallMs) this.#arm();
      else this.#stalled();
    });
  }
}
