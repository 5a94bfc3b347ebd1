import { limits } from '../limits.ts';

/** `failing` of the `total` listed instances are failing, and `due` of those would be dropped now. */
export interface FailingInstanceCounts {
  readonly due: number;
  readonly failing: number;
  readonly total: number;
}

/**
 * Suspends expiry when most instances seem to fail at once, which usually means that the registry is
 * partitioned. If more than half of the listed instances, and at least `limits.massExpiryMin`, fail together,
 * none is dropped for `limits.massExpiryHoldMs`. Once most have recovered, the others get
 * `limits.massExpiryRecoverMs`.
 *
 * Invariants: a hold never exceeds its initial length; it ends when no instance is due to expire.
 */
export class MassExpiryGuard {
  #held: { failing: number; total: number; untilMs: number; isRecovering: boolean } | undefined;

  /** The latest time at which self-preservation ends, or undefined while it is inactive. */
  get untilMs(): number | undefined {
    return this.#held?.untilMs;
  }

  at(
    nowMs: number,
  ): { readonly failing: number; readonly total: number; readonly remainingMs: number } | undefined {
    if (this.#held === undefined) return undefined;
    const { failing, total, untilMs } = this.#held;
    return { failing, total, remainingMs: Math.max(0, untilMs - nowMs) };
  }

  /**
   * Decides whether the instances that are due to expire do so. `free`: they expire. `begun`:
   * self-preservation starts and keeps them. `held`: it still keeps them. `released`: it has ended, and they
   * expire after all.
   */
  judge(
    { due, failing, total }: FailingInstanceCounts,
    nowMs: number,
  ): 'free' | 'begun' | 'held' | 'released' {
    const most = failing >= limits.massExpiryMin && failing * 2 > total;
    const held = this.#held;
    if (due === 0 || (held === undefined && !most)) {
      this.#held = undefined;
      return 'free';
    }
    if (held === undefined) {
      this.#held = { failing, total, untilMs: nowMs + limits.massExpiryHoldMs, isRecovering: false };
      return 'begun';
    }
    Object.assign(held, { failing, total });
    if (!most && !held.isRecovering) {
      held.isRecovering = true;
      held.untilMs = Math.min(held.untilMs, nowMs + limits.massExpiryRecoverMs);
    }
    if (nowMs < held.untilMs) return 'held';
    this.#held = undefined;
    return 'released';
  }

  /** Extends self-preservation by a period in which no instance could renew. */
  extend(gapMs: number): void {
    if (this.#held !== undefined) this.#held.untilMs += gapMs;
  }
}
