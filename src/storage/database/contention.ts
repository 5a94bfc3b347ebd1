import type { Clock } from '../../foundation/host/index.ts';
import { limits } from './limits.ts';

/** Releases a transaction's slot in the throttle, and reports whether it ended in a conflict. */
export type ReleaseThrottleSlot = (outcome: 'conflict' | 'other') => void;

/**
 * Limits the concurrency of a kind of transaction while it conflicts. PostgreSQL's serializable isolation
 * locks whole index pages, so on a small table even unrelated transactions abort each other, like those on
 * one hot row. A short wait costs less than a retry. The limit halves while conflicts are frequent, and grows
 * slowly with successes until it is lifted. It only delays the start of a transaction, so it changes no
 * result.
 */
export class TransactionConflictThrottle {
  readonly #clock: Clock;
  /** The throttles by kind of transaction, only for the kinds that have conflicted recently. */
  readonly #throttles = new Map<string, Throttle>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Waits until the throttle admits a transaction of this kind, which is immediate if the kind has had no
   * recent conflicts. The caller must call the returned function exactly once.
   */
  takeTurn(kind: () => string): ReleaseThrottleSlot | Promise<ReleaseThrottleSlot> {
    const throttle = this.isThrottled(kind) ? this.#throttles.get(kind()) : undefined;
    if (throttle !== undefined) return throttle.takeTurn();

    return (outcome) => {
      if (outcome === 'conflict') this.#throttleOf(kind())?.conflicted();
    };
  }

  isThrottled(kind: () => string): boolean {
    return this.#throttles.size > 0 && this.#throttles.has(kind());
  }

  #throttleOf(kind: string): Throttle | undefined {
    const known = this.#throttles.get(kind);
    if (known !== undefined || this.#throttles.size >= limits.throttledKindsMax) return known;

    const throttle = new Throttle(this.#clock, () => this.#throttles.delete(kind));
    this.#throttles.set(kind, throttle);
    return throttle;
  }
}

class Throttle {
  readonly #clock: Clock;
  readonly #onLifted: () => void;
  readonly #waiting: ((end: ReleaseThrottleSlot) => void)[] = [];
  #limit: number = limits.throttledConcurrencyMax;
  #turnMs: number = limits.throttledTurnMs;
  #runningCount = 0;
  /** The successes since the limit last changed, less the cost of the conflicts. */
  #credit = 0;
  #creditPerStep: number = limits.throttleSuccessesPerStep;
  #hasJustGrown = false;

  constructor(clock: Clock, onLifted: () => void) {
    this.#clock = clock;
    this.#onLifted = onLifted;
  }

  takeTurn(): ReleaseThrottleSlot | Promise<ReleaseThrottleSlot> {
    if (this.#runningCount < this.#limit) return this.#begin();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  conflicted(): void {
    if (this.#limit === Number.POSITIVE_INFINITY) return;
    this.#credit -= limits.throttleConflictCost;
    if (this.#credit >= 0) return;

    if (this.#hasJustGrown) {
      this.#creditPerStep = Math.min(2 * this.#creditPerStep, limits.throttleSuccessesPerStepMax);
    }
    this.#hasJustGrown = false;
    this.#limit = Math.max(1, Math.floor(this.#limit / 2));
    this.#credit = 0;
  }

  #begin(): ReleaseThrottleSlot {
    this.#runningCount += 1;
    let isRunning = true;
    const leave = (): void => {
      if (isRunning) this.#runningCount -= 1;
      isRunning = false;
      this.#admitWaiting();
    };

    // A slow transaction loses its slot after a timeout, so that it does not block the others, which it may
    // even be waiting for.
    const timer = this.#clock.setTimer(this.#turnMs, () => {
      this.#earn(this.#creditPerStep / limits.throttleSlowTurnsPerStep);
      leave();
    });

    return (outcome) => {
      timer.cancel();
      if (outcome === 'other') this.#earn(1);
      else this.#conflictedInTurn();
      leave();
    };
  }

  /**
   * Records a conflict. At a concurrency limit of one, a conflict suggests that a slow transaction lost its
   * slot by timeout, so that timeout is lengthened.
   */
  #conflictedInTurn(): void {
    if (this.#limit === 1) this.#turnMs = Math.min(2 * this.#turnMs, limits.throttledTurnMsMax);
    this.conflicted();
  }

  #admitWaiting(): void {
    while (this.#waiting.length > 0 && this.#runningCount < this.#limit) {
      this.#waiting.shift()?.(this.#begin());
    }
  }

  #earn(credit: number): void {
    this.#credit += credit;
    if (this.#credit < this.#creditPerStep) return;

    if (this.#hasJustGrown) {
      this.#creditPerStep = limits.throttleSuccessesPerStep;
      this.#turnMs = limits.throttledTurnMs;
    }
    this.#hasJustGrown = true;
    this.#limit += 1;
    // Start with enough credit that one conflict does not halve the limit.
    this.#credit = limits.throttleConflictCost;
    if (this.#limit !== limits.throttledConcurrencyMax + 1) return;

    this.#limit = Number.POSITIVE_INFINITY;
    this.#onLifted();
  }
}
