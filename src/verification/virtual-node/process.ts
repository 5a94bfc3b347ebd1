import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import type { EventEmitter } from 'node:events';
import { crc32 } from 'node:zlib';
import { Prng } from '../../foundation/std/index.ts';
import { limits } from './limits.ts';
import type { VirtualCluster } from './universe.ts';

export type ProcessEnvironment = Record<string, string | undefined>;

/** The private files and ports of a program that does not use Holdfast, as a container would give it. */
export interface ProgramSandbox {
  readonly mainFile: string;
  workingFolder: string;
  /** Whatever the program writes goes here. */
  readonly scratchFolder: string;
  /** Called when the program listens on a port. Other processes reach that port under this process's name. */
  onListen(port: number): void;
  isListening(): boolean;
  /** Called outside the simulation before an addon is loaded. To refuse it, returns what to do instead. */
  admitAddon(file: string): string | undefined;
  /** Called for an addon that was built for another Node. Returns whether a placeholder stands for it. */
  replacesAddon(file: string): boolean;
  /** Whether the child process with this command line is skipped, instead of ending the run. */
  leavesOutChild(words: readonly string[]): boolean;
  /** Whether a synchronous command fails as not installed, instead of ending the run. */
  lacksCommand(words: readonly string[]): boolean;
}

/** The files of Holdfast services and the scenario, which share them as on one machine. */
export interface ServiceFiles {
  /** What they write through the asynchronous functions of `node:fs` goes here. */
  readonly scratchFolder: string;
  /** A temporary folder, in which native code such as SQLite keeps real files. */
  readonly dataFolder: string;
}

export interface ProcessOptions {
  readonly files?: ServiceFiles | undefined;
  readonly machine?: ProgramSandbox | undefined;
  /** What `process.cwd()` returns if the process has no `ProgramSandbox`. The default is the real folder. */
  readonly workingFolder?: string | undefined;
  readonly name: string;
  readonly env: ProcessEnvironment;
  readonly args?: readonly string[] | undefined;
  /** Receives what the process writes to its standard output and error through `node:fs`. */
  onOutput?(text: string): void;
  /** Receives what the process sends with `process.send`. */
  onMessage?(message: unknown): void;
  onExit?(code: number): void;
  /**
   * Receives an error that none of the process's handlers caught. Without this callback, such an error fails
   * the run.
   */
  onUncaught?(error: unknown): void;
}

/** The main thread of a process, or one of its workers. */
export interface VirtualThread {
  readonly process: VirtualProcess;
  readonly env: ProcessEnvironment;
  isAlive: boolean;
  /** Holds the listeners that a program has added with `process.on`. */
  events?: EventEmitter | undefined;
  exit(code: number): void;
}

const threads = new AsyncLocalStorage<VirtualThread | undefined>();

/** Returns the simulated thread that the calling code belongs to, if any. */
export const currentVirtualThread = (): VirtualThread | undefined => threads.getStore();
export const currentVirtualProcess = (): VirtualProcess | undefined => threads.getStore()?.process;

/**
 * Runs `work`, and everything that it starts, in `thread`, or outside the simulation if `thread` is
 * undefined.
 */
export const runInVirtualThread = <T>(thread: VirtualThread | undefined, work: () => T): T =>
  threads.run(thread, work);

/** A cheaper equivalent of `AsyncLocalStorage.snapshot`. */
export function captureAsyncContext(): <A extends unknown[], R>(work: (...args: A) => R, ...args: A) => R {
  const resource = new AsyncResource('Context');
  return (work, ...args) => resource.runInAsyncScope(work, undefined, ...args);
}

/** One incarnation of a simulated process. After a crash its code gets no further event, so it stops. */
export class VirtualProcess implements VirtualThread {
  readonly process = this;
  readonly universe: VirtualCluster;
  readonly options: ProcessOptions;
  readonly name: string;
  readonly env: ProcessEnvironment;
  readonly onCrash = new Set<() => void>();
  /** Holdfast's listeners for SIGTERM. */
  readonly onTerminate = new Set<() => void>();
  isAlive = true;
  isTerminating = false;
  /** The process gets no events until this time. */
  pausedUntilMs = 0;
  /** The offset of this process's wall clock from the correct time. */
  clockErrorMs = 0;
  /** The time at which this process last wrote to a connection. */
  lastSentMs = 0;
  /** Whether a connection that this process opened has been reset. */
  hasLostConnection = false;
  /** Whether the process uses HTTP/2, whose native code needs turns of the real event loop. */
  usesHttp2 = false;
  /**
   * The number of earlier processes with the same name, so that a restarted process draws different random
   * numbers.
   */
  readonly #incarnation: number;
  readonly #startedMs: number;
  #site: { readonly text: string; readonly atMs: number } | undefined;
  /** The wall-clock time at which the process started. Later clock jumps do not change it. */
  readonly timeOriginMs: number;
  readonly #streams = new Map<string, Prng>();

  constructor(universe: VirtualCluster, options: ProcessOptions, incarnation: number) {
    this.#incarnation = incarnation;
    this.universe = universe;
    this.options = options;
    this.name = options.name;
    this.env = options.env;
    this.#startedMs = universe.scheduler.nowMs;
    this.timeOriginMs = universe.epochMs + this.#startedMs;
  }

  /**
   * Returns the random stream for a purpose. Each purpose has its own stream, so that a library that
   * pre-fills a pool of random bytes does not affect the other streams.
   */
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
  run(work: () => unknown, thread: VirtualThread = this): void {
    if (!this.isAlive || !thread.isAlive) return;
    try {
      threads.run(thread, work);
    } catch (error) {
      this.uncaught(error, thread);
    }
    // Request a real event loop turn, because only then does Node report an unhandled rejection, which a
    // program may act on.
    if (this.usesHttp2 || this.options.machine !== undefined) this.universe.scheduler.needsTurn = true;
  }

  /** Runs `work` now or, if the process is paused, when it resumes. */
  wake(work: () => unknown, thread: VirtualThread = this): void {
    const { scheduler } = this.universe;
    if (scheduler.nowMs >= this.pausedUntilMs) this.run(work, thread);
    else scheduler.at(this.pausedUntilMs, () => this.wake(work, thread));
  }

  after(delayMs: number, work: () => unknown, thread: VirtualThread = this): void {
    this.universe.scheduler.after(delayMs, () => this.wake(work, thread));
  }

  /** Resolves later, and only while the process is running. */
  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve, currentVirtualThread()));
  }

  /** Delivers the result of real work at a virtual time that does not depend on how long the work takes. */
  deliver<T>(work: Promise<T>): Promise<T> {
    const thread = currentVirtualThread();
    const settled = runInVirtualThread(undefined, () => work.then(noop, noop));
    const delayMs = limits.taskMsMax * this.random('tasks').fraction();
    return new Promise((resolve) => {
      this.universe.scheduler.after(delayMs, () =>
        settled.then(() => this.wake(() => resolve(work), thread)),
      );
    });
  }

  /**
   * Returns the application's most recent call site in the current event. It is also called whenever a
   * `nextTick` callback is queued, because a database driver writes to its socket one tick after the
   * application called it.
   */
  findSite(): string | undefined {
    const atMs = this.universe.scheduler.nowMs;
    const known = this.#site?.atMs === atMs ? this.#site.text : undefined;
    const text = this.universe.siteOnStack(known);
    if (text !== undefined) this.#site = { text, atMs };
    return text ?? known;
  }

  /** `promise` is given for an unhandled rejection. */
  uncaught(error: unknown, thread: VirtualThread, promise?: unknown): void {
    if (!this.isAlive || !thread.isAlive) return;
    const origin = promise === undefined ? 'uncaughtException' : 'unhandledRejection';
    const emit = (event: string, detail: unknown): boolean =>
      threads.run(thread, () => thread.events?.emit(event, error, detail) ?? false);

    try {
      if (promise !== undefined && emit(origin, promise)) return;
      if (emit('uncaughtException', origin)) return;
    } catch {
      // The handler has called `process.exit`, or has failed itself.
      if (!thread.isAlive) return;
    }
    if (this.options.onUncaught === undefined) this.universe.scheduler.fail(error);
    else this.options.onUncaught(error);
  }

  exit(code: number): void {
    if (!this.isAlive) return;
    this.crash();
    this.options.onExit?.(code);
  }

  /** Sends SIGTERM. */
  terminate(): void {
    this.isTerminating = true;
    if (this.onTerminate.size === 0) this.crash();
    for (const listener of this.onTerminate) this.after(0, listener);
  }

  crash(): void {
    if (!this.isAlive) return;
    this.isAlive = false;
    for (const listener of this.onCrash) listener();
  }

  /** Repeated reads advance the clock, so that a busy-wait loop terminates. */
  #readClock(): number {
    const { scheduler } = this.universe;
    if (++scheduler.clockReads > limits.clockReadsMax) scheduler.nowMs += limits.busyReadMs;
    return scheduler.nowMs;
  }
}

function noop(): void {}
