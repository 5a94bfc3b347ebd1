import type { DrillEvent } from '../../../../operations/control/index.ts';
import { applied } from '../../core/difference.ts';
import type { StreamEvents } from '../../wire.ts';
import { type Cell, cell } from './cell.ts';
import { type Now, now } from './now.ts';
import { loadPast, remember } from './past.ts';

/**
 * `refused`: the token has changed. `full`: too many pages are open. `alone`: the console responds, but
 * `holdfast up` does not.
 */
export type Connection = 'connecting' | 'live' | 'lost' | 'refused' | 'full' | 'alone';

export const connection = cell<Connection>('connecting');
export const drillEvents = cell<readonly DrillEvent[]>([]);

/** Subscribes to the console's event stream while the page is visible. */
export function connect(isSeen: Cell<boolean>): void {
  let source: EventSource | undefined;
  const look = (): void => {
    source?.close();
    source = isSeen.get() ? open() : undefined;
  };
  isSeen.subscribe(look);
  look();
}

/** EventSource reconnects automatically. */
function open(): EventSource {
  const source = new EventSource('/api/stream');
  const on = <Name extends keyof StreamEvents>(
    name: Name,
    take: (data: StreamEvents[Name]) => void,
  ): void => {
    source.addEventListener(name, (event) => take(JSON.parse(event.data) as StreamEvents[Name]));
  };
  on('tables', ({ atMs, tables }) => {
    // Before the first poll there is nothing to show.
    if (atMs > 0) take({ atMs, tables });
    void loadPast();
  });
  on('delta', (delta) => {
    const { tables } = now.get() ?? { tables: { instances: {}, services: {}, edges: {}, marks: {} } };
    take({ atMs: delta.atMs, tables: applied(tables, delta) });
  });
  on('drill', ({ isAll, events }) => drillEvents.set(isAll ? events : [...drillEvents.get(), ...events]));
  on('platform', ({ isThere }) => connection.set(isThere ? 'live' : 'alone'));
  // Once the server has given a reason for ending the stream, the error that follows must not replace it.
  let isTurnedAway = false;
  on('full', () => {
    isTurnedAway = true;
  });
  source.addEventListener('error', () => {
    const isRefused = source.readyState === EventSource.CLOSED;
    connection.set(isRefused ? 'refused' : isTurnedAway ? 'full' : 'lost');
    isTurnedAway = false;
  });
  return source;
}

function take(moment: Now): void {
  now.set(moment);
  remember(moment);
}
