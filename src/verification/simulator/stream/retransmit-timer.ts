import { limits } from '../limits.ts';
import type { Event } from '../timeline.ts';

/** Retransmits with exponential backoff, and gives up when nothing has been received for too long. */
export class RetransmitTimer {
  readonly #nowMs: () => number;
  readonly #after: (delayMs: number, run: () => void) => Event;
  readonly #silenceMsMax: () => number;
  readonly #tryAgain: () => void;
  readonly #giveUp: () => void;
  /**
   * The timer stays armed during progress and is postponed if it fires early, which is cheaper than a new
   * one.
   */
  #timer: Event | undefined;
  #waiting = false;
  #waitMs: number = limits.retransmitMsMin;
  #dueMs = 0;
  #heardMs = 0;

  constructor(options: {
    readonly nowMs: () => number;
    readonly after: (delayMs: number, run: () => void) => Event;
    readonly silenceMsMax: () => number;
    readonly tryAgain: () => void;
    readonly giveUp: () => void;
  }) {
    this.#nowMs = options.nowMs;
    this.#after = options.after;
    this.#silenceMsMax = options.silenceMsMax;
    this.#tryAgain = options.tryAgain;
    this.#giveUp = options.giveUp;
  }

  /** Starts waiting for an acknowledgement. */
  await(): void {
    if (this.#waiting) return;
    this.#waiting = true;
    this.#heardMs = this.#nowMs();
    this.#dueMs = this.#heardMs + this.#waitMs;
    if (this.#timer === undefined) this.#arm(this.#waitMs);
  }

  /** Any packet shows that the peer is alive. */
  heard(): void {
    this.#heardMs = this.#nowMs();
  }

  /** Some or all of the awaited acknowledgements have arrived. */
  progress(stillWaiting: boolean): void {
    this.#waitMs = limits.retransmitMsMin;
    this.#dueMs = this.#nowMs() + this.#waitMs;
    this.#waiting = stillWaiting;
  }

  end(): void {
    this.#waiting = false;
    this.#timer?.cancel();
  }

  #arm(delayMs: number): void {
    this.#timer = this.#after(delayMs, () => this.#onTimer());
  }

  #onTimer(): void {
    this.#timer = undefined;
    if (!this.#waiting) return;
    const nowMs = this.#nowMs();
    if (nowMs < this.#dueMs) {
      this.#arm(this.#dueMs - nowMs);
    } else if (nowMs - this.#heardMs >= this.#silenceMsMax()) {
      this.#giveUp();
    } else {
      this.#tryAgain();
      this.#waitMs = Math.min(this.#waitMs * 2, limits.retransmitMsMax);
      this.#dueMs = nowMs + this.#waitMs;
      this.#arm(this.#waitMs);
    }
  }
}
