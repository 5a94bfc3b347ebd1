/** The interface for time. Only a `Host` implementation reads the system clock or sets a system timer. */
export interface Clock {
  /** Monotonic milliseconds since an arbitrary start, with fractions. Never goes back. */
  nowMs(): number;
  /** Milliseconds since the Unix epoch. It may jump either way, so use it only for display and timestamps. */
  wallMs(): number;
  /**
   * Calls `fire` once, no earlier than `delayMs` from now and never synchronously. Timers fire in the order
   * of their due times, then of their creation. A negative delay counts as 0, and an infinite one never
   * fires. On the real host, `fire` runs outside the caller's async context.
   */
  setTimer(delayMs: number, fire: () => void): Timer;
  /** Implements `alignedPeriodMs`. A simulated clock has none, and keeps periods exact. */
  readonly alignPeriod?: ((periodMs: number) => number) | undefined;
}

export interface Timer {
  /** After this, `fire` is not called. Cancelling twice, or after it fired, does nothing. */
  cancel(): void;
}

/**
 * Returns the delay until the next round of periodic work: `periodMs`, or up to a fifth less, so that the
 * heartbeats and polls of one machine run together. Waking up costs an idle process more than such work does.
 */
export function alignedPeriodMs(clock: Clock, periodMs: number): number {
  return clock.alignPeriod?.(periodMs) ?? periodMs;
}

/** Resolves after `delayMs` on this clock. It cannot be cancelled: for that, set a timer. */
export function after(clock: Clock, delayMs: number): Promise<void> {
  return new Promise((resolve) => clock.setTimer(delayMs, resolve));
}
