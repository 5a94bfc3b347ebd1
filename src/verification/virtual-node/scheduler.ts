import { AsyncLocalStorage } from 'node:async_hooks';
import { addAbortListener } from 'node:events';
import { Heap } from '../../foundation/std/index.ts';
import { limits } from './limits.ts';

interface Event {
  readonly atMs: number;
  readonly sequence: number;
  /** Runs the event. If it starts or waits for real asynchronous work, it returns a promise for that work. */
  readonly run: () => unknown;
}

const resolved = Promise.resolve();

/**
 * Runs events in the order of virtual time. The next event starts only when everything that the last one
 * caused has run: promise continuations, ticks, immediates and real work. That makes a run repeatable.
 */
export class VirtualTimeScheduler {
  nowMs = 0;
  /** Set when simulated code has queued a `process.nextTick` callback, which may not have run yet. */
  hasTicks = false;
  /** Set when native code may have queued work for the real event loop. */
  needsTurn = false;
  /** The numbers of clock reads and of `setImmediate` callbacks since the current event began. */
  clockReads = 0;
  immediateCount = 0;
  readonly #events = new Heap<Event>(
    (a, b) => a.atMs < b.atMs || (a.atMs === b.atMs && a.sequence < b.sequence),
  );
  readonly #immediates: (() => void)[] = [];
  readonly #outside = AsyncLocalStorage.snapshot();
  #sequence = 0;
  #holds = 0;
  #untilTurn: number = limits.eventsPerTurn;
  #failure: { readonly error: unknown } | undefined;
  #goal: { isReached(): boolean; readonly endMs: number; end(): void } | undefined;
  #isWaiting = false;

  /** How many events have been scheduled, which is roughly proportional to the CPU time of a run. */
  get eventCount(): number {
    return this.#sequence;
  }

  at(atMs: number, run: () => unknown): void {
    this.#events.push({ atMs, sequence: this.#sequence++, run });
  }

  after(delayMs: number, run: () => unknown): void {
    this.at(this.nowMs + delayMs, run);
  }

  immediately(run: () => void): void {
    this.#immediates.push(run);
  }

  /** Stops virtual time until `work`, a real (not simulated) asynchronous operation, has settled. */
  hold(work: Promise<unknown>): void {
    this.#holds += 1;
    const release = (): void => {
      if (--this.#holds > 0 || !this.#isWaiting) return;
      this.#isWaiting = false;
      this.#continue();
    };
    this.#outside(() => work.catch((error: unknown) => this.fail(error)).then(release));
  }

  /** Ends the run before its next event. */
  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  /** Fails with the signal's reason if it aborts before the result is disposed of. */
  failOnAbort(signal: AbortSignal | undefined): Disposable | undefined {
    return signal && addAbortListener(signal, () => this.fail(signal.reason));
  }

  throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** Runs events until `promise` settles. Resolves to undefined if that takes longer than `timeoutMs`. */
  async until<T>(promise: Promise<T>, timeoutMs: number): Promise<{ readonly value: T } | undefined> {
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
    };
    promise.then(settle, settle);
    await new Promise<void>((end) => {
      this.#goal = { isReached: () => isSettled, endMs: this.nowMs + timeoutMs, end };
      this.#continue();
    });

    // Node reports unhandled rejections only when a turn of the event loop ends.
    await new Promise((resolve) => setImmediate(resolve));
    this.throwIfFailed();
    return isSettled ? { value: await promise } : undefined;
  }

  /**
   * A `nextTick` callback that is queued from a microtask runs after all microtasks, and after all earlier
   * `nextTick` callbacks.
   */
  readonly #continue = (): void => {
    this.hasTicks = false;
    void resolved.then(this.#queueStep);
  };

  readonly #queueStep = (): void => process.nextTick(this.#step);

  readonly #step = (): void => {
    if (this.hasTicks) {
      this.#continue();
    } else if (this.#immediates.length > 0) {
      this.#immediates.shift()?.();
      this.#continue();
    } else if (this.#holds > 0) {
      this.#isWaiting = true;
    } else if (this.needsTurn || this.#untilTurn === 0) {
      this.needsTurn = false;
      this.#untilTurn ||= limits.eventsPerTurn;
      setImmediate(this.#continue);
    } else this.#next();
  };

  #next(): void {
    const goal = this.#goal;
    const event = this.#events.peek();
    if (goal === undefined) return;
    if (this.#failure !== undefined || goal.isReached() || event === undefined || event.atMs > goal.endMs) {
      goal.end();
      return;
    }

    this.#events.pop();
    if (event.atMs > this.nowMs) this.nowMs = event.atMs;
    this.clockReads = 0;
    this.immediateCount = 0;
    this.#untilTurn -= 1;

    try {
      const work = event.run();
      if (work instanceof Promise) this.hold(work);
    } catch (error) {
      this.fail(error);
    }

    this.#continue();
  }
}
