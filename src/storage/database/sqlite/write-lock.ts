import type { Clock } from '../../../foundation/host/index.ts';
import { DatabaseUnavailable } from '../errors.ts';

/** Gives the writing connection to one transaction of this process at a time, in order of arrival. */
export class WriteLock {
  readonly #clock: Clock;
  readonly #waiting = new Set<() => void>();
  #isHeld = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async acquire(endMs: number): Promise<void> {
    if (!this.#isHeld) {
      this.#isHeld = true;
      return;
    }
    await new Promise<void>((resolve, reject) => {
      const timer = this.#clock.setTimer(endMs - this.#clock.nowMs(), () => {
        this.#waiting.delete(grant);
        const why = 'Another transaction holds the write lock. Inside a transaction, write through its tx.';
        reject(new DatabaseUnavailable(new Error(why), { isTransient: false }));
      });
      const grant = (): void => {
        timer.cancel();
        resolve();
      };
      this.#waiting.add(grant);
    });
  }

  release(): void {
    const [next] = this.#waiting;
    if (next === undefined) {
      this.#isHeld = false;
      return;
    }
    this.#waiting.delete(next);
    next();
  }
}
