import { limits } from '../../limits.ts';

/** Timestamp ticks per millisecond. At this rate, 2^53 ticks last until the year 2248. */
export const stampTicksPerMs = 1024;

/**
 * A hybrid logical clock (Kulkarni and others, 2014). Its timestamps follow the wall clock, but each is later
 * than all that this replica has heard of. So an effect is always later than its cause.
 */
export class HybridClock {
  #stampMax = 0;

  /** The timestamp for a record that is written now. */
  next(wallMs: number): number {
    return Math.max(Math.floor(wallMs * stampTicksPerMs), this.#stampMax + 1);
  }

  /** Makes the next timestamps later than this one. */
  follow(stamp: number): void {
    if (stamp > this.#stampMax) this.#stampMax = stamp;
  }
}

/**
 * The highest timestamp that is believed of a peer. The wall-clock time has a lower bound, so that an unset
 * local clock does not make all peers' timestamps implausible.
 */
export function highestPlausibleStamp(wallMs: number): number {
  return (Math.max(wallMs, limits.wallMsMin) + limits.stampAheadMsMax) * stampTicksPerMs;
}
