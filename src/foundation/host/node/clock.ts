import { AsyncLocalStorage } from 'node:async_hooks';
// Imported because the global `performance` is a getter, which would run on every read of the clock.
import { performance } from 'node:perf_hooks';
import { Heap } from '../../std/index.ts';
import type { Clock, Timer } from '../clock.ts';
import type { Faults } from '../faults.ts';
import { alignToGrid } from './alignment.ts';

/** The longest delay Node takes; it fires anything longer at once. */
const nodeDelayMsMax = 2 ** 31 - 1;

/**
 * Cancelled timers may stay in the queue until they exceed both this number and the number of live timers.
 */
const cancelledKeptMax = 1024;

/**
 * Timers with at least this delay wait in a list of bounded length before they enter the queue. Most are
 * timeouts that are cancelled almost at once.
 */
const stagedDelayMsMin = 10;
const stagedMax = 512;

/**
 * The operating system's clock. All timers are in one queue, ordered by due time and then by creation, behind
 * a single Node timer. That gives three guarantees that Node's timers lack: none fires early by `nowMs` (Node
 * truncates the start and the delay to whole milliseconds), equal due times fire in creation order, and
 * delays over 2^31 ms work. It also makes setting and cancelling, which calls do most, cheaper.
 */
export class NodeClock implements Clock {
  readonly alignPeriod: Clock['alignPeriod'];
  readonly #faults: Faults;
  #queue = new Heap<NodeTimer>(isBefore);
  /** Timers that enter the queue only if they are still live later, and the earliest of their due times. */
  #staged: NodeTimer[] = [];
  #stagedDueMs = Number.POSITIVE_INFINITY;
  #sequence = 0;
  #live = 0;
  #wake: NodeJS.Timeout | NodeJS.Immediate | undefined;
  #wakeMs = Number.POSITIVE_INFINITY;
  // The Node timer runs outside any async context, because one wake-up serves many timers and must not
  // inherit the context of the one that set it.
  readonly #outside = AsyncLocalStorage.snapshot();
  readonly #onWake = (): void => this.#fireDue();

  constructor(faults: Faults, alignsPeriods: boolean) {
    this.alignPeriod = alignsPeriods ? alignOnMachine : undefined;
    this.#faults = faults;
  }

  nowMs(): number {
    return performance.now();
  }

  wallMs(): number {
    return Date.now() + this.#faults.clockOffsetMs();
  }

  setTimer(delayMs: number, fire: () => void): Timer {
    const nowMs = performance.now();
    // Comparing with `> 0` also treats a NaN delay as 0.
    const dueMs = delayMs > 0 ? nowMs + delayMs : nowMs;
    const timer = new NodeTimer(dueMs, this.#sequence++, fire, this.#onCancel);
    if (delayMs >= stagedDelayMsMin) {
      if (dueMs < this.#stagedDueMs) this.#stagedDueMs = dueMs;
      if (this.#staged.push(timer) >= stagedMax) this.#enqueueStaged();
    } else this.#queue.push(timer);
    if (this.#live++ === 0) this.#wake?.ref();
    if (dueMs < this.#wakeMs) this.#arm(dueMs, nowMs);
    return timer;
  }

  readonly #onCancel = (): void => {
    this.#live--;
    // `unref` lets the process exit. Clearing the Node timer instead would mean creating another for the next
    // timer.
    if (this.#live === 0) this.#wake?.unref();
    const cancelled = this.#queue.size - this.#live;
    if (cancelled > cancelledKeptMax && cancelled > this.#live) this.#queue.retain(isLive);
  };

  #enqueueStaged(): void {
    for (const timer of this.#staged) if (timer.live) this.#queue.push(timer);
    this.#staged = [];
    this.#stagedDueMs = Number.POSITIVE_INFINITY;
  }

  #arm(dueMs: number, nowMs: number): void {
    this.#disarm();
    this.#wakeMs = dueMs;
    const delayMs = Math.min(Math.ceil(dueMs - nowMs), nodeDelayMsMax);
    this.#outside(() => {
      this.#wake = delayMs <= 0 ? setImmediate(this.#onWake) : setTimeout(this.#onWake, delayMs);
    });
  }

  #disarm(): void {
    clearTimeout(this.#wake as NodeJS.Timeout | undefined);
    clearImmediate(this.#wake as NodeJS.Immediate | undefined);
    this.#wake = undefined;
    this.#wakeMs = Number.POSITIVE_INFINITY;
  }

  #fireDue(): void {
    this.#wake = undefined;
    // Keeps callbacks that set timers from arming the Node timer, so that only the code below arms it.
    this.#wakeMs = Number.NEGATIVE_INFINITY;
    // The time is read once, so that a chain of zero-delay timers cannot starve I/O.
    const nowMs = performance.now();
    if (this.#stagedDueMs <= nowMs) this.#enqueueStaged();
    try {
      for (;;) {
        const timer = this.#queue.peek();
        if (timer === undefined || (timer.live && timer.dueMs > nowMs)) break;
        this.#queue.pop();
        if (!timer.live) continue;
        this.#live--;
        timer.take()();
      }
    } finally {
      this.#wakeMs = Number.POSITIVE_INFINITY;
      const dueMs = Math.min(this.#queue.peek()?.dueMs ?? this.#stagedDueMs, this.#stagedDueMs);
      if (this.#live > 0) this.#arm(dueMs, performance.now());
    }
  }
}

class NodeTimer implements Timer {
  readonly dueMs: number;
  readonly sequence: number;
  #fire: (() => void) | undefined;
  readonly #onCancel: () => void;

  constructor(dueMs: number, sequence: number, fire: () => void, onCancel: () => void) {
    this.dueMs = dueMs;
    this.sequence = sequence;
    this.#fire = fire;
    this.#onCancel = onCancel;
  }

  get live(): boolean {
    return this.#fire !== undefined;
  }

  /** Deactivates the timer and returns its callback, which can be taken only once. */
  take(): () => void {
    const fire = this.#fire as () => void;
    this.#fire = undefined;
    return fire;
  }

  cancel(): void {
    if (this.#fire === undefined) return;
    this.#fire = undefined;
    this.#onCancel();
  }
}

/** All processes of a machine share `hrtime`. The time of day would also make a whole fleet act at once. */
function alignOnMachine(periodMs: number): number {
  return alignToGrid(periodMs, Number(process.hrtime.bigint()) / 1e6);
}

function isBefore(left: NodeTimer, right: NodeTimer): boolean {
  return left.dueMs < right.dueMs || (left.dueMs === right.dueMs && left.sequence < right.sequence);
}

function isLive(timer: NodeTimer): boolean {
  return timer.live;
}
