import type { Clock, Timer } from '../../foundation/host/index.ts';

interface SemaphoreOptions {
  readonly size: number;
  /** Further permits, which only urgent callers get. */
  readonly reserve: number;
}

interface Waiter {
  readonly timer: Timer;
  resolve(isGranted: boolean): void;
}

/** Hands out permits in the order of arrival, except that urgent callers go first. */
export class Semaphore {
  readonly #clock: Clock;
  readonly #size: number;
  readonly #urgentSize: number;
  readonly #waiting = new Set<Waiter>();
  readonly #urgent = new Set<Waiter>();
  #heldCount = 0;

  constructor(clock: Clock, { size, reserve }: SemaphoreOptions) {
    this.#clock = clock;
    this.#size = size;
    this.#urgentSize = size + reserve;
  }

  /** Resolves to whether the caller got a permit before `endMs`. */
  acquire(endMs: number, isUrgent = false): Promise<boolean> {
    if (this.#heldCount < (isUrgent ? this.#urgentSize : this.#size)) {
      this.#heldCount += 1;
      return Promise.resolve(true);
    }

    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(endMs - this.#clock.nowMs(), () => this.#wake(waiter, false));
      const waiter: Waiter = { timer, resolve };
      (isUrgent ? this.#urgent : this.#waiting).add(waiter);
    });
  }

  release(): void {
    const isFromReserve = this.#heldCount > this.#size;
    const [next] = isFromReserve || this.#urgent.size > 0 ? this.#urgent : this.#waiting;

    if (next === undefined) this.#heldCount -= 1;
    else this.#wake(next, true);
  }

  /** Ends every wait without a permit. */
  dismissWaiters(): void {
    for (const waiter of [...this.#urgent, ...this.#waiting]) this.#wake(waiter, false);
  }

  #wake(waiter: Waiter, isGranted: boolean): void {
    this.#urgent.delete(waiter);
    this.#waiting.delete(waiter);
    waiter.timer.cancel();
    waiter.resolve(isGranted);
  }
}
