import type { Clock, Timer } from '../clock.ts';
import type { Host } from '../host.ts';
import { type NodeHostOptions, nodeHost } from '../node/index.ts';

const tickMs = 3;
/**
 * A step is the time that passes between two ticks, and so at most in one turn of the event loop. Its limit
 * is a share of the shortest pending delay, so that a busy machine does not stretch long waits needlessly.
 */
const stepLimitMsOf = (delayMs: number): number => Math.min(Math.max(delayMs / 20, 5), 50);

interface PendingTimer {
  readonly dueMs: number;
  readonly stepLimitMs: number;
  readonly fire: () => void;
}

/**
 * Returns the real host with a monotonic clock that omits the time for which the process is starved or
 * blocked. A timeout of 100 ms or more lasts at least 20 turns of the event loop, so a peer in the same
 * process gets to respond at any machine speed. The clock does not wait for other processes.
 *
 * Readings of different hosts are not comparable, so everything that shares a deadline must share the host.
 */
export function steadyHost(options: NodeHostOptions = { faultsAllowed: false }): Host {
  const host = nodeHost(options);
  return { ...host, clock: new SteadyClock(host.clock) };
}

/** Ticks only while it is read or has timers. In between, it follows the real clock. */
class SteadyClock implements Clock {
  readonly #real: Clock;
  readonly #timers = new Set<PendingTimer>();
  /** The real time and this clock's time when the current step began. */
  #stepRealMs = 0;
  #stepMs = 0;
  /** The time that the clock does not pass before the next tick. */
  #stepEndMs = 0;
  #isTicking = false;

  constructor(real: Clock) {
    this.#real = real;
  }

  nowMs(): number {
    const realMs = this.#real.nowMs();
    if (!this.#isTicking) this.#beginStep(realMs, this.#stepMs + (realMs - this.#stepRealMs));
    return this.#timeAt(realMs);
  }

  wallMs(): number {
    return this.#real.wallMs();
  }

  setTimer(delayMs: number, fire: () => void): Timer {
    const nowMs = this.nowMs();
    const waitMs = Math.max(delayMs || 0, 0);
    const timer = { dueMs: nowMs + waitMs, stepLimitMs: stepLimitMsOf(waitMs), fire };
    this.#stepEndMs = Math.min(this.#stepEndMs, nowMs + timer.stepLimitMs);
    this.#timers.add(timer);
    return { cancel: () => void this.#timers.delete(timer) };
  }

  #timeAt(realMs: number): number {
    return Math.min(this.#stepMs + (realMs - this.#stepRealMs), this.#stepEndMs);
  }

  #beginStep(realMs: number, nowMs: number): void {
    let limitMs = stepLimitMsOf(this.#timers.size === 0 ? 0 : Number.POSITIVE_INFINITY);
    for (const { stepLimitMs } of this.#timers) limitMs = Math.min(limitMs, stepLimitMs);
    this.#stepRealMs = realMs;
    this.#stepMs = nowMs;
    this.#stepEndMs = nowMs + limitMs;
    this.#isTicking = true;
    this.#real.setTimer(tickMs, () => this.#tick());
  }

  #tick(): void {
    const realMs = this.#real.nowMs();
    const nowMs = this.#timeAt(realMs);
    if (this.#timers.size > 0) this.#beginStep(realMs, nowMs);
    else [this.#stepRealMs, this.#stepMs, this.#isTicking] = [realMs, nowMs, false];

    const due = [...this.#timers].filter(({ dueMs }) => dueMs <= nowMs);
    for (const timer of due.sort((left, right) => left.dueMs - right.dueMs)) {
      if (this.#timers.delete(timer)) timer.fire();
    }
  }
}
