import type { ServerResponse } from 'node:http';
import type { Clock, Timer } from '../../../foundation/host/index.ts';

const handling = Symbol('handling');

/** The handler's promise, if it returned one. It is stored on the response, which is cheapest. */
type HandledResponse = ServerResponse & { [handling]?: Promise<unknown> };

/** Records the handler's promise, in case the caller disconnects before it settles. */
export function noteHandler(response: HandledResponse, handled: unknown): void {
  if (handled instanceof Promise) response[handling] = handled;
}

/**
 * Tracks handlers whose caller disconnected before the response. They keep running, so each counts as in
 * flight until it ends. Otherwise callers that time out and retry would pile up unbounded work.
 */
export class AbandonedHandlers {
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

  /** Calls back once, when the handler has ended. */
  keep(response: HandledResponse, ended: () => void): void {
    const done = this.watch(response[handling], ended);
    const end = response.end as (...args: unknown[]) => ServerResponse;
    const respond = (...args: unknown[]): ServerResponse => {
      done();
      return end.apply(response, args);
    };
    response.end = respond as typeof response.end;
  }

  /** Cancels all pending callbacks. */
  close(): void {
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
  }
}
