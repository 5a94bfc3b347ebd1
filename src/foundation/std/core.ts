/**
 * The interface of every protocol implementation (a "core"): a synchronous state machine without I/O. A core
 * uses no clock, socket, file or randomness; time and random numbers reach it inside events. The same events
 * give the same effects, so the production driver and the simulator run the same core.
 */
export interface Core<Event, Effect> {
  step(event: Event): readonly Effect[];
}

/**
 * Runs a core, and returns the function that sends it an event. Effects run in the order in which the core
 * returned them. If an effect sends another event synchronously (re-entrance), that event is queued behind
 * the remaining effects, so a core never receives an event in the middle of its own step.
 */
export function drive<Event, Effect>(
  core: Core<Event, Effect>,
  run: (effect: Effect) => void,
): (event: Event) => void {
  const waiting: Event[] = [];
  let busy = false;
  return (event) => {
    if (busy) {
      waiting.push(event);
      return;
    }
    busy = true;
    try {
      let next: Event | undefined = event;
      while (next !== undefined) {
        for (const effect of core.step(next)) run(effect);
        next = waiting.shift();
      }
    } finally {
      // An exception here is a bug. The queue is cleared, so that its events cannot run out of order after a
      // later event.
      waiting.length = 0;
      busy = false;
    }
  };
}
