import type { Clock, Timer } from '../../foundation/host/index.ts';
import { limits } from './limits.ts';

interface SemaphoreOptions {
  readonly size: number;
  /** Further permits, which only urgent callers get. */
  readonly reserve: number;
  /** The services that share the permits, if there are several. */
  readonly holders?: ReadonlySet<SemaphorePermitHolder> | undefined;
}

/** One of several services that share the permits. */
export interface SemaphorePermitHolder {
  readonly permitsMax: number;
}

/** The permits of one service. */
interface Held {
  count: number;
  /** How many of them run a single statement, and so come back without the help of another service. */
  statementCount: number;
}

interface Waiter {
  readonly isStatement: boolean;
  readonly timer: Timer;
  readonly holder: SemaphorePermitHolder | undefined;
  resolve(isGranted: boolean): void;
}

/**
 * Hands out permits in the order of arrival, except that urgent callers go first.
 *
 * A service may hold a permit while it waits for another service, which needs one too. So a service that has
 * a permit gets a further one only if that leaves one for each service that has none. Permits that
 * other services use for single statements count as left, as long as one is really free.
 */
export class Semaphore {
  readonly #clock: Clock;
  readonly #options: SemaphoreOptions;
  readonly #waiting = new Set<Waiter>();
  readonly #urgent = new Set<Waiter>();
  /** Services that hold no permit have no entry. */
  readonly #heldBy = new Map<SemaphorePermitHolder, Held>();
  #heldCount = 0;

  constructor(clock: Clock, options: SemaphoreOptions) {
    this.#clock = clock;
    this.#options = options;
  }

  /** Resolves to whether the caller got a permit before `endMs`. */
  acquire(
    endMs: number,
    isUrgent = false,
    holder?: SemaphorePermitHolder,
    isStatement = false,
  ): Promise<boolean> {
    if (isUrgent ? this.#hasReserve : this.#mayTake(holder)) {
      this.#count(holder, isStatement, 1);
      return Promise.resolve(true);
    }

    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(endMs - this.#clock.nowMs(), () => this.#wake(waiter, false));
      const waiter: Waiter = { timer, holder, isStatement, resolve };
      (isUrgent ? this.#urgent : this.#waiting).add(waiter);
    });
  }

  release(holder?: SemaphorePermitHolder, isStatement = false): void {
    this.#count(holder, isStatement, -1);

    for (const waiter of this.#urgent) {
      if (!this.#hasReserve) return;
      this.#wake(waiter, true);
    }
    for (const waiter of this.#waiting) {
      if (this.#heldCount >= this.#options.size) return;
      if (this.#mayTake(waiter.holder)) this.#wake(waiter, true);
    }
  }

  /** Wakes all waiting callers without granting them a permit. */
  dismissWaiters(): void {
    for (const waiter of [...this.#urgent, ...this.#waiting]) this.#wake(waiter, false);
  }

  get #hasReserve(): boolean {
    return this.#heldCount < this.#options.size + this.#options.reserve;
  }

  #mayTake(holder: SemaphorePermitHolder | undefined): boolean {
    const { size, holders } = this.#options;
    const freeCount = size - this.#heldCount;
    const own = holder && this.#heldBy.get(holder);
    if (holder === undefined || own === undefined) return freeCount > 0;
    if (own.count >= holder.permitsMax) return false;

    // A service's first permit is not counted as returning, because it would then be kept for that service.
    let returningCount = 0;
    for (const other of this.#heldBy.values()) {
      if (other !== own) returningCount += Math.min(other.statementCount, other.count - 1);
    }

    const emptyHandedCount = Math.max(0, (holders?.size ?? 0) - this.#heldBy.size);
    const keptCount = Math.min(emptyHandedCount, limits.connectionsKeptFreeMax);
    return freeCount + returningCount > keptCount && freeCount > Math.min(keptCount, 1);
  }

  #count(holder: SemaphorePermitHolder | undefined, isStatement: boolean, change: 1 | -1): void {
    this.#heldCount += change;
    if (holder === undefined) return;

    const own = this.#heldBy.get(holder) ?? { count: 0, statementCount: 0 };
    own.count += change;
    if (isStatement) own.statementCount += change;

    if (own.count === 0) this.#heldBy.delete(holder);
    else this.#heldBy.set(holder, own);
  }

  #wake(waiter: Waiter, isGranted: boolean): void {
    this.#urgent.delete(waiter);
    this.#waiting.delete(waiter);
    waiter.timer.cancel();

    if (isGranted) this.#count(waiter.holder, waiter.isStatement, 1);
    waiter.resolve(isGranted);
  }
}
