import type { Clock, Timer } from '../../foundation/host/index.ts';
import type { ScheduledEvent, VirtualTimeline } from './timeline.ts';
import type { ProcessContext } from './world.ts';

/** The correct wall-clock time at the start of every simulation: 2030-01-01. */
export const epochMs = Date.UTC(2030, 0, 1);

/**
 * The minimum timer delay. With a delay of zero, a program that waits for time to pass would spin forever.
 */
const timerUsMin = 1;

/**
 * The clocks of one machine: a monotonic clock that may drift, and a wall clock at an offset from it.
 */
export class MachineClock {
  readonly #timeline: VirtualTimeline;
  #rate = 1;
  /**
   * The monotonic clock showed `#sinceMs` when virtual time was `#sinceUs`, and runs at `#rate` from there.
   */
  #sinceUs: number;
  #sinceMs: number;
  #floorMs: number;
  #wallAheadMs: number;

  constructor(timeline: VirtualTimeline, startMs: number) {
    this.#timeline = timeline;
    this.#sinceUs = timeline.nowUs;
    this.#sinceMs = startMs;
    this.#floorMs = startMs;
    this.#wallAheadMs = epochMs + timeline.nowUs / 1000 - startMs;
  }

  nowMs(): number {
    const nowMs = this.#sinceMs + ((this.#timeline.nowUs - this.#sinceUs) / 1000) * this.#rate;
    return Math.max(nowMs, this.#floorMs);
  }

  wallMs(): number {
    return Math.floor(this.nowMs() + this.#wallAheadMs);
  }

  /** The wall clock jumps; the monotonic one does not. */
  jump(byMs: number): void {
    this.#wallAheadMs += byMs;
  }

  /** Sets how many milliseconds the clock advances per true millisecond: 1.0001 runs fast by 0.01 %. */
  setRate(rate: number): void {
    this.#sinceMs = this.nowMs();
    this.#sinceUs = this.#timeline.nowUs;
    this.#rate = rate;
  }

  /** Restarts the monotonic clock after a power cut. The wall clock has kept running. */
  reboot(startMs: number): void {
    this.#wallAheadMs += this.nowMs() - startMs;
    this.#sinceUs = this.#timeline.nowUs;
    this.#sinceMs = startMs;
    this.#floorMs = startMs;
  }

  /** Returns the virtual microseconds until the clock reads at least `dueMs`. */
  untilUs(dueMs: number): number {
    return Math.ceil(((dueMs - this.nowMs()) * 1000) / this.#rate);
  }

  /** Ensures that the clock reads at least `dueMs` from now on, despite rounding. */
  reach(dueMs: number): void {
    this.#floorMs = Math.max(this.#floorMs, dueMs);
  }
}

/** A process's view of the clock. Its timers end with the process. */
export class SimulatedClock implements Clock {
  readonly #process: ProcessContext;
  readonly #machine: MachineClock;

  constructor(process: ProcessContext, machine: MachineClock) {
    this.#process = process;
    this.#machine = machine;
  }

  nowMs(): number {
    return this.#machine.nowMs();
  }

  wallMs(): number {
    return this.#machine.wallMs() + this.#process.faults.clockOffsetMs();
  }

  setTimer(delayMs: number, fire: () => void): Timer {
    const timer = new SimulatedTimer();
    const nowMs = this.#machine.nowMs();
    // This also turns NaN into 0.
    const waitMs = Math.max(delayMs || 0, 0);

    let dueMs = nowMs + waitMs;
    // Floating-point addition may round down, so raise `dueMs` until a program that measures the elapsed time
    // sees the full delay.
    while (dueMs - nowMs < waitMs) dueMs += dueMs * Number.EPSILON;

    if (dueMs < Number.POSITIVE_INFINITY) this.#arm(timer, dueMs, fire);
    return timer;
  }

  #arm(timer: SimulatedTimer, dueMs: number, fire: () => void): void {
    const { world, life, host } = this.#process;
    const delayUs = Math.max(timerUsMin, this.#machine.untilUs(dueMs));
    timer.event = world.timeline.at(life, delayUs, () => {
      // If the clock has been slowed since the timer was set, it is not due yet.
      if (this.#machine.untilUs(dueMs) > timerUsMin) {
        this.#arm(timer, dueMs, fire);
        return;
      }

      this.#machine.reach(dueMs);
      world.recorder.record(host, 'timer', '');
      fire();
    });
  }
}

class SimulatedTimer implements Timer {
  event: ScheduledEvent | undefined;

  cancel(): void {
    this.event?.cancel();
  }
}
