/**
 * After a producer's database is restored, an event may survive but lose its position, and is then delivered
 * again at a new one. To detect such duplicates, a consumer records the ids of the events that it has
 * received, in one row per batch. It reads these receipts only after such a loss.
 */
import type { Kysely } from 'kysely';
import { bookkeeping } from '../../../storage/database/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import { type EventPartition, type EventTableSchema, eventTables } from '../schema.ts';
import type { StoredEvent } from '../wire.ts';

function spanOf(events: readonly StoredEvent[]): { oldest: number; newest: number } {
  const times = events.map(({ created }) => created);
  return { oldest: Math.min(...times), newest: Math.max(...times) };
}

export async function addEventReceipt(
  tx: Kysely<EventTableSchema>,
  partition: EventPartition,
  events: readonly StoredEvent[],
): Promise<void> {
  if (events.length === 0) return;
  const ids = events.map(({ id }) => id).join(' ');
  await bookkeeping<EventTableSchema>(tx, 'deferred')
    .insertInto('holdfast_event_receipts')
    .values({ ...partition, ...spanOf(events), ids })
    .execute();
}

export async function excludeAlreadyHandledEvents(
  tables: Kysely<EventTableSchema>,
  partition: EventPartition,
  events: readonly StoredEvent[],
): Promise<readonly StoredEvent[]> {
  const { oldest, newest } = spanOf(events);
  const rows = await tables
    .selectFrom('holdfast_event_receipts')
    .select(['ids', 'newest'])
    .where((eb) => eb.and(partition))
    .where('newest', '>=', oldest)
    .where('oldest', '<=', newest)
    .execute();
  const received = new Map(
    rows.flatMap((row) => row.ids.split(' ').map((id) => [id, row.newest] as const)),
  );
  // The creation time is compared as well as the id, because earlier releases reuse the id of a lost event
  // for a later event.
  return events.filter(({ id, created }) => created > (received.get(id) ?? Number.NEGATIVE_INFINITY));
}

/** Removes old receipts, a minute's worth in each statement. */
export async function trimEventReceipts(
  service: string,
  { database, host }: ServiceContext,
  signal: AbortSignal,
): Promise<void> {
  const tables = eventTables(database);
  const beforeMs = Math.floor(host.clock.wallMs() - limits.receiptMs);
  const first = tables
    .selectFrom('holdfast_event_receipts')
    .select('newest')
    .where('service', '=', service)
    .orderBy('newest')
    .limit(1);
  while (!signal.aborted) {
    const { newest = beforeMs } = (await first.executeTakeFirst()) ?? {};
    if (newest >= beforeMs) return;
    await tables
      .deleteFrom('holdfast_event_receipts')
      .where('service', '=', service)
      .where('newest', '<', Math.min(beforeMs, newest + limits.trimMs))
      .execute();
  }
}
