/**
 * The callback through which a core or a driver reports events. Each folder defines the union of its own
 * events, and imports nothing from higher layers. An observer must not throw and must not block.
 */
export type Observe<Event> = (event: Event) => void;

export const ignore: Observe<unknown> = () => {};

/** Combines observers into one that calls each in turn. */
export function toAll<Event>(...observers: readonly Observe<Event>[]): Observe<Event> {
  return (event) => {
    for (const observe of observers) observe(event);
  };
}
