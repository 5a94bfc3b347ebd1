import type { Clock, Timer } from '../../foundation/host/index.ts';
import type { DrillEvent } from '../../operations/control/index.ts';
import { limits } from './limits.ts';
import type { Platform } from './platform.ts';
import type { StreamEvents } from './wire.ts';

export interface DrillFeedOptions {
  readonly platform: Platform;
  readonly clock: Clock;
  readonly onEvent: (news: StreamEvents['drill']) => void;
}

/** The events of the current or last drill, whichever client started it. */
export class DrillFeed {
  readonly #options: DrillFeedOptions;
  #events: DrillEvent[] = [];
  #end: () => void = () => {};
  #pause: Timer | undefined;

  constructor(options: DrillFeedOptions) {
    this.#options = options;
  }

  get events(): readonly DrillEvent[] {
    return this.#events;
  }

  follow(): void {
    const { platform, clock } = this.#options;
    // Each new connection replays all events of the last drill.
    let isFirst = true;
    this.#end = platform.followDrills(
      (event) => {
        this.#take(event, isFirst || event.type === 'begun');
        isFirst = false;
      },
      () => {
        this.#pause = clock.setTimer(limits.followPauseMs, () => this.follow());
      },
    );
  }

  close(): void {
    this.#end();
    this.#pause?.cancel();
  }

  #take(event: DrillEvent, isAll: boolean): void {
    if (isAll) this.#events = [];
    this.#events.push(event);
    if (this.#events.length > limits.drillEventsMax) this.#events.shift();
    this.#options.onEvent({ isAll, events: [event] });
  }
}
