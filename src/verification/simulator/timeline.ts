import { assert, Heap } from '../../foundation/std/index.ts';
import { limits } from './limits.ts';

/**
 * The owner of events: a process, a machine or the simulation itself. Its events never run after it has
 * ended, and wait in order while it is paused.
 */
export class ScheduledEventOwner {
  #alive = true;
  #paused = false;
  #held: ScheduledEvent[] = [];

  get alive(): boolean {
    return this.#alive;
  }

  get paused(): boolean {
    return this.#paused;
  }

  end(): void {
    this.#alive = false;
    this.#held = [];
  }

  pause(): void {
    this.#paused = true;
  }

  hold(event: ScheduledEvent): void {
    this.#held.push(event);
  }

  /** Ends the pause, and returns the events that were held during it. */
  resume(): readonly ScheduledEvent[] {
    const held = this.#held;
    this.#paused = false;
    this.#held = [];
    return held;
  }
}

/** A scheduled event. */
export class ScheduledEvent {
  timeUs: number;
  readonly sequence: number;
  readonly life: ScheduledEventOwner;
  readonly #onCancel: () => void;
  #run: (() => void) | undefined;

  constructor(
    timeUs: number,
    sequence: number,
    life: ScheduledEventOwner,
    run: () => void,
    onCancel: () => void,
  ) {
    this.timeUs = timeUs;
    this.sequence = sequence;
    this.life = life;
    this.#run = run;
    this.#onCancel = onCancel;
  }

  get pending(): boolean {
    return this.#run !== undefined;
  }

  run(): void {
    const run = this.#run;
    this.#run = undefined;
    run?.();
  }

  /** Cancels the event. Cancelling twice, or after it ran, does nothing. */
  cancel(): void {
    if (this.#run === undefined) return;
    this.#run = undefined;
    this.#onCancel();
  }
}

/**
 * Virtual time: events run in order of time, and then of creation. Time is whole microseconds, so that it
 * adds up exactly; it stands still while an event runs.
 */
export class VirtualTimeline {
  #queue = new Heap<ScheduledEvent>(isBefore);
  /**
   * Events scheduled for the current instant. They run after the events already queued for that instant, and
   * adding one costs O(1).
   */
  #now: ScheduledEvent[] = [];
  #nowTaken = 0;
  #nowUs = 0;
  #sequence = 0;
  #cancelled = 0;
  #momentEvents = 0;

  get nowUs(): number {
    return this.#nowUs;
  }

  at(life: ScheduledEventOwner, delayUs: number, run: () => void): ScheduledEvent {
    const event = new ScheduledEvent(this.#nowUs + delayUs, this.#sequence++, life, run, this.#onCancel);
    if (delayUs <= 0) this.#now.push(event);
    else this.#queue.push(event);
    return event;
  }

  resume(life: ScheduledEventOwner): void {
    for (const event of life.resume()) {
      event.timeUs = this.#nowUs;
      this.#now.push(event);
    }
  }

  /**
   * Runs the next event due by `limitUs`. Otherwise it advances time to `limitUs`, if finite, and returns
   * false.
   */
  step(limitUs: number): boolean {
    for (;;) {
      const event = this.#take(limitUs);
      if (event === undefined) {
        if (Number.isFinite(limitUs) && limitUs > this.#nowUs) this.#enter(limitUs);
        return false;
      }

      if (!event.pending || !event.life.alive) continue;
      if (event.life.paused) {
        event.life.hold(event);
        continue;
      }

      if (event.timeUs > this.#nowUs) this.#enter(event.timeUs);
      this.#momentEvents++;
      assert(this.#momentEvents <= limits.eventsPerMomentMax, 'virtual time goes on: no program spins');
      event.run();
      return true;
    }
  }

  #enter(timeUs: number): void {
    this.#nowUs = timeUs;
    this.#momentEvents = 0;
  }

  #take(limitUs: number): ScheduledEvent | undefined {
    const top = this.#queue.peek();
    if (this.#nowTaken < this.#now.length && (top === undefined || top.timeUs > this.#nowUs)) {
      const event = this.#now[this.#nowTaken++];
      if (this.#nowTaken === this.#now.length) {
        this.#now = [];
        this.#nowTaken = 0;
      }
      return event;
    }

    if (top === undefined || top.timeUs > limitUs) return undefined;
    if (!top.pending) this.#cancelled--;
    return this.#queue.pop();
  }

  readonly #onCancel = (): void => {
    this.#cancelled++;
    if (this.#cancelled > limits.cancelledKeptMax && this.#cancelled > this.#queue.size / 2) {
      this.#queue.retain((event) => event.pending && event.life.alive);
      this.#cancelled = 0;
    }
  };
}

function isBefore(left: ScheduledEvent, right: ScheduledEvent): boolean {
  return left.timeUs < right.timeUs || (left.timeUs === right.timeUs && left.sequence < right.sequence);
}
