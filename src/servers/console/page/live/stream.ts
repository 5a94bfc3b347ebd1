import type { DrillEvent } from '../../../../operations/control/index.ts';
import { applyConsoleTablesDelta, emptyConsoleTables } from '../../core/difference.ts';
import type { ConsoleStreamEvents } from '../../wire.ts';
import { observableValue } from './cell.ts';
import { type ConsoleSnapshot, fetchConsoleHistory, liveSnapshot, recordConsoleSnapshot } from './past.ts';
import { isPageVisible } from './seen.ts';

/**
 * `refused`: the access token has changed. `full`: too many browser clients are connected. `alone`: the
 * console responds, but `holdfast up` does not.
 */
export type ConsoleConnectionStatus = 'connecting' | 'live' | 'lost' | 'refused' | 'full' | 'alone';

export const consoleConnectionStatus = observableValue<ConsoleConnectionStatus>('connecting');
export const drillEvents = observableValue<readonly DrillEvent[]>([]);

/** Subscribes to the console's event stream while the page is visible. */
export function connectEventStream(): void {
  let source: EventSource | undefined;
  const follow = (): void => {
    source?.close();
    source = isPageVisible.get() ? open() : undefined;
  };
  isPageVisible.subscribe(follow);
  follow();
}

/** EventSource reconnects automatically. */
function open(): EventSource {
  const source = new EventSource('/api/stream');
  const on = <Name extends keyof ConsoleStreamEvents>(
    name: Name,
    take: (data: ConsoleStreamEvents[Name]) => void,
  ): void => {
    source.addEventListener(name, (event) => take(JSON.parse(event.data) as ConsoleStreamEvents[Name]));
  };
  on('tables', ({ atMs, tables }) => {
    // Before the first poll there is nothing to show.
    if (atMs > 0) take({ atMs, tables });
    void fetchConsoleHistory();
  });
  on('delta', (delta) => {
    take({
      atMs: delta.atMs,
      tables: applyConsoleTablesDelta(liveSnapshot.get()?.tables ?? emptyConsoleTables, delta),
    });
  });
  on('drill', ({ isAll, events }) => drillEvents.set(isAll ? events : [...drillEvents.get(), ...events]));
  on('platform', ({ isThere }) => consoleConnectionStatus.set(isThere ? 'live' : 'alone'));
  // Set when the server reports that it has too many clients, so that the connection error that follows does
  // not overwrite that status.
  let isFull = false;
  on('full', () => {
    isFull = true;
  });
  source.addEventListener('error', () => {
    const isRefused = source.readyState === EventSource.CLOSED;
    consoleConnectionStatus.set(isRefused ? 'refused' : isFull ? 'full' : 'lost');
    isFull = false;
  });
  return source;
}

function take(moment: ConsoleSnapshot): void {
  liveSnapshot.set(moment);
  recordConsoleSnapshot(moment);
}
