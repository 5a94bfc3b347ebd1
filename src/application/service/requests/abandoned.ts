import type { Clock, Timer } from '../../../foundation/host/index.ts';

/**
 * Tracks handlers whose caller disconnected before the response. They keep running, so each counts as in
 * flight until it ends. Otherwise callers that time out and retry would pile up unbounded work.
 */
export class AbandonedHandlerTracker {
  readonly #clock: Clock;
  readonly #keptMs: number;
  readonly #timers = new Set<Timer>();

  /** A handler that has not ended after `keptMs` is assumed to be waiting for its caller forever. */
  constructor(clock: Clock, keptMs: number) {
    this.#clock = clock;
    this.#keptMs = keptMs;
  }

  /** Calls `ended` once: when the handler's promise settles, or when the returned function is called. */
  watch(handled: Promise<unknown> | undefined, ended: () => void): () => void {
    const done = (): void => {
      if (!this.#timers.delete(timer)) return;
      timer.cancel();
      ended();
    };
    const timer = this.#clock.setTimer(this.#keptMs, done);
    this.#timers.add(timer);
    handled?.then(done, done);
    return done;
  }

  /** Cancels all pending callbacks. */
  close(): void {
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
  }
}
