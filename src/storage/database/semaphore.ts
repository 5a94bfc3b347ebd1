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

interface Waiter {
  readonly timer: Timer;
  readonly holder: SemaphorePermitHolder | undefined;
  resolve(isGranted: boolean): void;
}

/**
 * Hands out permits in the order of arrival, except that urgent callers go first.
 *
 * A service may hold a permit while it waits for another service, which needs one too. So a service that has
 * a permit gets a further one only if that leaves one for each service that has none.
 */
export class Semaphore {
  readonly #clock: Clock;
  readonly #options: SemaphoreOptions;
  readonly #waiting = new Set<Waiter>();
  readonly #urgent = new Set<Waiter>();
  /** The number of permits that each service holds. Services that hold no permit have no entry. */
  readonly #heldCountBy = new Map<SemaphorePermitHolder, number>();
  #heldCount = 0;

  constructor(clock: Clock, options: SemaphoreOptions) {
    this.#clock = clock;
    this.#options = options;
  }

  /** Resolves to whether the caller got a permit before `endMs`. */
  acquire(endMs: number, isUrgent = false, holder?: SemaphorePermitHolder): Promise<boolean> {
    if (isUrgent ? this.#hasReserve : this.#mayTake(holder)) {
      this.#count(holder, 1);
      return Promise.resolve(true);
    }

    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(endMs - this.#clock.nowMs(), () => this.#wake(waiter, false));
      const waiter: Waiter = { timer, holder, resolve };
      (isUrgent ? this.#urgent : this.#waiting).add(waiter);
    });
  }

  release(holder?: SemaphorePermitHolder): void {
    this.#count(holder, -1);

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
    const ownCount = holder && this.#heldCountBy.get(holder);
    if (holder === undefined || ownCount === undefined) return freeCount > 0;

    const emptyHandedCount = (holders?.size ?? 0) - this.#heldCountBy.size;
    const keptCount = Math.min(Math.max(0, emptyHandedCount), limits.connectionsKeptFreeMax);
    return freeCount > keptCount && ownCount < holder.permitsMax;
  }

  #count(holder: SemaphorePermitHolder | undefined, change: 1 | -1): void {
    this.#heldCount += change;
    if (holder === undefined) return;

    const ownCount = (this.#heldCountBy.get(holder) ?? 0) + change;
    if (ownCount === 0) this.#heldCountBy.delete(holder);
    else this.#heldCountBy.set(holder, ownCount);
  }

  #wake(waiter: Waiter, isGranted: boolean): void {
    this.#urgent.delete(waiter);
    this.#waiting.delete(waiter);
    waiter.timer.cancel();

    if (isGranted) this.#count(waiter.holder, 1);
    waiter.resolve(isGranted);
  }
}
