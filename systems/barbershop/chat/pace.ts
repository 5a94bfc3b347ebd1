import { setImmediate as nextTurn } from 'node:timers/promises';
import { after, type Clock } from 'holdfast/host';
import { limits } from './limits.ts';

/** Under high load, delays each write briefly so that more messages join the batch. */
export class MessageBatchDelay {
  readonly #clock: Clock;
  #windowStartMs = Number.NEGATIVE_INFINITY;
  #arrivalCount = 0;
  #busyUntilMs = Number.NEGATIVE_INFINITY;
  #lastWriteMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  arrived(): void {
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#windowStartMs > limits.busyWindowMs) {
      this.#windowStartMs = nowMs;
      this.#arrivalCount = 0;
    }

    this.#arrivalCount += 1;
    if (this.#arrivalCount >= limits.busyMessagesMin) this.#busyUntilMs = nowMs + limits.busyWindowMs;
  }

  /** Resolves when the next batch may be written. A full batch gains nothing by waiting. */
  async nextWrite(waitingCount: number): Promise<void> {
    const nowMs = this.#clock.nowMs();
    const isGathering = nowMs < this.#busyUntilMs && waitingCount < limits.gatheredMessagesMax;
    const waitMs = isGathering ? this.#lastWriteMs + limits.gatherMs - nowMs : 0;

    // Even without a wait, messages that arrive in this turn of the event loop join the batch.
    await (waitMs > 0 ? after(this.#clock, waitMs) : nextTurn());
    this.#lastWriteMs = this.#clock.nowMs();
  }
}
