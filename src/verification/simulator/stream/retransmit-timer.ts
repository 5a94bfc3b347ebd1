import { doublingMs } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { ScheduledEvent } from '../timeline.ts';
import type { TcpEndpointDependencies } from './wire.ts';

/** Retransmits with exponential backoff, and gives up when nothing has been received for too long. */
export class RetransmitTimer {
  readonly #wire: TcpEndpointDependencies;
  readonly #tryAgain: () => void;
  readonly #giveUp: () => void;
  /**
   * An acknowledgement does not reset this timer. Instead the timer is rescheduled if it fires too early,
   * which is cheaper.
   */
  #timer: ScheduledEvent | undefined;
  #waiting = false;
  #timeouts = 0;
  #dueMs = 0;
  #heardMs = 0;

  constructor(wire: TcpEndpointDependencies, tryAgain: () => void, giveUp: () => void) {
    this.#wire = wire;
    this.#tryAgain = tryAgain;
    this.#giveUp = giveUp;
  }

  get #waitMs(): number {
    return doublingMs(limits.retransmitMsMin, this.#timeouts, limits.retransmitMsMax);
  }

  /** Starts waiting for an acknowledgement. */
  await(): void {
    if (this.#waiting) return;
    this.#waiting = true;
    this.#heardMs = this.#wire.nowMs();
    this.#dueMs = this.#heardMs + this.#waitMs;
    if (this.#timer === undefined) this.#arm(this.#waitMs);
  }

  /** Records that a packet has arrived, which shows that the peer is alive. */
  heard(): void {
    this.#heardMs = this.#wire.nowMs();
  }

  /** Some or all of the awaited acknowledgements have arrived. */
  progress(stillWaiting: boolean): void {
    this.#timeouts = 0;
    this.#dueMs = this.#wire.nowMs() + this.#waitMs;
    this.#waiting = stillWaiting;
  }

  end(): void {
    this.#waiting = false;
    this.#timer?.cancel();
  }

  #arm(delayMs: number): void {
    this.#timer = this.#wire.after(delayMs, () => this.#onTimer());
  }

  #onTimer(): void {
    this.#timer = undefined;
    if (!this.#waiting) return;
    const nowMs = this.#wire.nowMs();
    if (nowMs < this.#dueMs) {
      this.#arm(this.#dueMs - nowMs);
    } else if (nowMs - this.#heardMs >= this.#wire.silenceMsMax()) {
      this.#giveUp();
    } else {
      this.#tryAgain();
      this.#timeouts += 1;
      this.#dueMs = nowMs + this.#waitMs;
      this.#arm(this.#waitMs);
    }
  }
}
