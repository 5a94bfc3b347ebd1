import type { Observe } from '../../foundation/std/index.ts';
import type { Meter } from '../../foundation/telemetry/index.ts';
import type { FeedEvent, SourceEvent } from '../cache/index.ts';
import type { StoreEvent } from '../causal-store/index.ts';
import type { JournalEvent } from '../journal/index.ts';
import type { LogEvent } from '../replicated-log/index.ts';

/** What a store, a log, or either side of an invalidation reports. */
export type ProtocolEvent = StoreEvent | LogEvent | JournalEvent | FeedEvent | SourceEvent;

/** Returns an observer that counts the events of a protocol's links, journal and leadership. */
export function countEvents(meter: Meter): Observe<ProtocolEvent> {
  const links = meter.counter(
    {
      name: 'holdfast.link.events',
      unit: '{event}',
      description: 'Links that came up, went down, fell silent, were heard again or refused.',
    },
    ['holdfast.link.event'],
  );
  const commits = meter.histogram({
    name: 'holdfast.journal.commit.duration',
    unit: 's',
    description: 'Writes to the journal, until they were durable.',
  });
  const records = meter.counter({
    name: 'holdfast.journal.records',
    unit: '{record}',
    description: 'Records that became durable.',
  });
  const elections = meter.counter({
    name: 'holdfast.log.elections',
    unit: '{election}',
    description: 'Times that this replica stood for election.',
  });
  return (event) => {
    if (event.type === 'committed') {
      commits.of().record(event.durationMs / 1e3);
      records.of().add(event.records);
    } else if (event.type === 'link') links.of(event.event.type).add();
    else if (event.type === 'election') elections.of().add();
  };
}
