/**
 * A producer that is restored can keep an event but lose its position, and then delivers the event at a new
 * position. So a consumer records the ids of the events that it takes, in one row for each batch, and reads
 * them only after such a loss.
 */
import type { Kysely } from 'kysely';
import { bookkeeping } from '../../../storage/database/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import { eventTables, type Partition, type Tables } from '../schema.ts';
import type { StoredEvent } from '../wire.ts';

function spanOf(events: readonly StoredEvent[]): { oldest: number; newest: number } {
  const times = events.map(({ created }) => created);
  return { oldest: Math.min(...times), newest: Math.max(...times) };
}

export async function addReceipt(
  tx: Kysely<Tables>,
  partition: Partition,
  events: readonly StoredEvent[],
): Promise<void> {
  if (events.length === 0) return;
  const ids = events.map(({ id }) => id).join(' ');
  await bookkeeping<Tables>(tx, 'deferred')
    .insertInto('holdfast_event_receipts')
    .values({ ...partition, ...spanOf(events), ids })
    .execute();
}

export async function excludeReceivedEvents(
  tables: Kysely<Tables>,
  partition: Partition,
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
  // The time is compared too, because an earlier release reuses the id of a lost event for a later one.
  return events.filter(({ id, created }) => created > (received.get(id) ?? Number.NEGATIVE_INFINITY));
}

/** Removes old receipts, a minute's worth in each statement. */
export async function trimReceipts(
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
