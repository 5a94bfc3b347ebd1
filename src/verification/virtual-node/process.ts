import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { crc32 } from 'node:zlib';
import { Prng } from '../../foundation/std/index.ts';
import { limits } from './limits.ts';
import type { Universe } from './universe.ts';

export type Environment = Record<string, string | undefined>;

export interface ProcessOptions {
  readonly name: string;
  readonly env: Environment;
  readonly args?: readonly string[] | undefined;
  /** Receives what the process writes to its standard output and error through `node:fs`. */
  onOutput?(text: string): void;
  /** Receives what the process sends with `process.send`. */
  onMessage?(message: unknown): void;
  onExit?(code: number): void;
}

/** The main thread of a process, or one of its workers. */
export interface Thread {
  readonly process: VirtualProcess;
  readonly env: Environment;
  isAlive: boolean;
  exit(code: number): void;
}

const threads = new AsyncLocalStorage<Thread | undefined>();

/** Returns the simulated thread that the calling code belongs to, if any. */
export const currentThread = (): Thread | undefined => threads.getStore();
export const currentProcess = (): VirtualProcess | undefined => threads.getStore()?.process;

/** Runs `work`, and everything that it starts, in `thread`; or outside the simulation. */
export const runIn = <T>(thread: Thread | undefined, work: () => T): T => threads.run(thread, work);

/** Does what `AsyncLocalStorage.snapshot` does, at a fraction of its cost. */
export function captureContext(): <A extends unknown[], R>(work: (...args: A) => R, ...args: A) => R {
  const resource = new AsyncResource('Context');
  return (work, ...args) => resource.runInAsyncScope(work, undefined, ...args);
}

/** One incarnation of a simulated process. After a crash its code gets no further event, so it stops. */
export class VirtualProcess implements Thread {
  readonly process = this;
  readonly universe: Universe;
  readonly options: ProcessOptions;
  readonly name: string;
  readonly env: Environment;
  readonly onCrash = new Set<() => void>();
  isAlive = true;
  /** The process gets no events until this time. */
  pausedUntilMs = 0;
  /** How far the wall clock is wrong. */
  clockErrorMs = 0;
  /** HTTP/2 is native code that uses the real event loop. */
  usesHttp2 = false;
  /** Counts the earlier processes of the same name, so that each draws other random numbers. */
  readonly #incarnation: number;
  readonly #startedMs: number;
  readonly #streams = new Map<string, Prng>();

  constructor(universe: Universe, options: ProcessOptions, incarnation: number) {
    this.#incarnation = incarnation;
    this.universe = universe;
    this.options = options;
    this.name = options.name;
    this.env = options.env;
    this.#startedMs = universe.scheduler.nowMs;
  }

  /** Each purpose has its own stream, so that a library's pool of random bytes disturbs no other. */
  random(purpose: string): Prng {
    let stream = this.#streams.get(purpose);
    if (stream === undefined) {
      const name = `${this.universe.seed} ${this.name} ${this.#incarnation} ${purpose}`;
      stream = new Prng(crc32(name));
      this.#streams.set(purpose, stream);
    }
    return stream;
  }

  uptimeMs(): number {
    return this.#readClock() - this.#startedMs;
  }

  wallMs(): number {
    return Math.floor(this.universe.epochMs + this.#readClock() + this.clockErrorMs);
  }

  /** Runs `work` now. What it throws is an uncaught exception, which fails the run. */
  run(work: () => unknown, thread: Thread = this): void {
    if (!this.isAlive || !thread.isAlive) return;
    try {
      threads.run(thread, work);
    } catch (error) {
      this.uncaught(error, thread);
    }
    if (this.usesHttp2) this.universe.scheduler.needsTurn = true;
  }

  /** Runs `work` now, or when a pause is over. */
  wake(work: () => unknown, thread: Thread = this): void {
    const { scheduler } = this.universe;
    if (scheduler.nowMs >= this.pausedUntilMs) this.run(work, thread);
    else scheduler.at(this.pausedUntilMs, () => this.wake(work, thread));
  }

  after(delayMs: number, work: () => unknown, thread: Thread = this): void {
    this.universe.scheduler.after(delayMs, () => this.wake(work, thread));
  }

  /** Resolves later, and only while the process is running. */
  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve, currentThread()));
  }

  /** Delivers the result of real work at a virtual time that does not depend on how long the work takes. */
  deliver<T>(work: Promise<T>): Promise<T> {
    const thread = currentThread();
    const settled = runIn(undefined, () => work.then(noop, noop));
    const delayMs = limits.taskMsMax * this.random('tasks').fraction();
    return new Promise((resolve) => {
      this.universe.scheduler.after(delayMs, () =>
        settled.then(() => this.wake(() => resolve(work), thread)),
      );
    });
  }

  uncaught(error: unknown, thread: Thread): void {
    if (this.isAlive && thread.isAlive) this.universe.scheduler.fail(error);
  }

  exit(code: number): void {
    if (!this.isAlive) return;
    this.crash();
    this.options.onExit?.(code);
  }

  crash(): void {
    if (!this.isAlive) return;
    this.isAlive = false;
    for (const listener of this.onCrash) listener();
  }

  /** A loop that waits for the clock must end, so time passes in it. */
  #readClock(): number {
    const { scheduler } = this.universe;
    if (++scheduler.clockReads > limits.clockReadsMax) scheduler.nowMs += limits.busyReadMs;
    return scheduler.nowMs;
  }
}

function noop(): void {}
