import type { Clock, Timer } from '../../foundation/host/index.ts';
import type { DrillEvent } from '../../operations/control/index.ts';
import { limits } from './limits.ts';
import type { ConsoleBackend } from './platform.ts';
import type { ConsoleStreamEvents } from './wire.ts';

export interface DrillEventFeedOptions {
  readonly platform: ConsoleBackend;
  readonly clock: Clock;
  readonly onEvent: (update: ConsoleStreamEvents['drill']) => void;
}

/** The events of the current or last drill, whichever client started it. */
export class DrillEventFeed {
  readonly #options: DrillEventFeedOptions;
  #events: DrillEvent[] = [];
  readonly #closing = new AbortController();
  #running: string | undefined;
  #pause: Timer | undefined;

  constructor(options: DrillEventFeedOptions) {
    this.#options = options;
  }

  get events(): readonly DrillEvent[] {
    return this.#events;
  }

  /** The drill that runs now, such as `kill of echo`. The drill of the experiments has no events here. */
  get running(): string | undefined {
    return this.#running;
  }

  /** Follows the drills until it is closed, and reconnects whenever the connection ends. */
  follow(): void {
    const reconnect = (): void => {
      if (this.#closing.signal.aborted) return;
      this.#pause = this.#options.clock.setTimer(limits.followPauseMs, () => this.follow());
    };
    this.#read().then(reconnect, reconnect);
  }

  close(): void {
    this.#closing.abort();
    this.#pause?.cancel();
  }

  async #read(): Promise<void> {
    // Each new connection replays all events of the last drill.
    let isFirst = true;
    for await (const event of this.#options.platform.drillEvents(this.#closing.signal)) {
      const isAll = isFirst || event.type === 'begun';
      isFirst = false;
      if (event.type === 'begun') this.#running = `${event.drill} of ${event.system}`;
      if (event.type === 'verdict' || event.type === 'abandoned') this.#running = undefined;
      this.#events = [...(isAll ? [] : this.#events), event].slice(-limits.drillEventsMax);
      this.#options.onEvent({ isAll, events: [event] });
    }
  }
}
