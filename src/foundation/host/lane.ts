import type { Clock, Timer } from './clock.ts';
import type { Disturbance } from './faults.ts';

interface Held {
  readonly dueMs: number;
  readonly sizeBytes: number;
  readonly action: () => void;
}

/**
 * Applies injected faults to one direction of a connection. Actions run in order: immediately, after the
 * fault's delay, or, for a drop fault, once the fault is removed (a stream cannot lose bytes and continue).
 * @internal
 */
export class Lane {
  readonly #clock: Clock;
  readonly #disturbance: () => Disturbance | undefined;
  #held: Held[] = [];
  #heldBytes = 0;
  #timer: Timer | undefined;
  #stopped = false;

  constructor(clock: Clock, disturbance: () => Disturbance | undefined) {
    this.#clock = clock;
    this.#disturbance = disturbance;
  }

  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** Whether an action submitted now would have to wait. */
  get holds(): boolean {
    return this.#held.length > 0 || this.#disturbance() !== undefined;
  }

  /**
   * While this is true, queued actions do not run. An action that arrives when the queue is empty is not held
   * back.
   */
  set stopped(stopped: boolean) {
    this.#stopped = stopped;
    this.review();
  }

  pass(sizeBytes: number, action: () => void): void {
    const delayMs = this.#disturbance()?.delayMs ?? 0;
    this.#held.push({ dueMs: this.#clock.nowMs() + delayMs, sizeBytes, action });
    this.#heldBytes += sizeBytes;
    if (this.#timer === undefined) this.#schedule();
  }

  /**
   * Re-evaluates the injected faults after a change. If no fault remains, the queued actions run immediately.
   */
  review(): void {
    if (this.#held.length > 0) this.#schedule();
  }

  clear(): void {
    this.#held = [];
    this.#heldBytes = 0;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #schedule(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    const disturbance = this.#disturbance();
    const first = this.#held[0];
    if (first === undefined || this.#stopped || disturbance?.drop === true) return;
    const waitMs = disturbance === undefined ? 0 : first.dueMs - this.#clock.nowMs();
    this.#timer = this.#clock.setTimer(waitMs, () => this.#release());
  }

  #release(): void {
    this.#timer = undefined;
    for (;;) {
      const first = this.#held[0];
      const disturbance = this.#disturbance();
      if (first === undefined || this.#stopped || disturbance?.drop === true) break;
      if (disturbance !== undefined && first.dueMs > this.#clock.nowMs()) break;
      this.#held.shift();
      this.#heldBytes -= first.sizeBytes;
      first.action();
    }
    this.#schedule();
  }
}
