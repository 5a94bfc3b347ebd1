import { payloadJsonTextOf } from '../../../foundation/schema/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import type { ResolvedConsumerConfig } from '../options.ts';
import { eventTables, inEventTablesTransaction, nextCursorVersionSql } from '../schema.ts';
import type { ConsumerStatus, StoredEvent } from '../wire.ts';
import { ConsumerPartitionStore } from './store.ts';

export async function consumerStatus(
  service: string,
  { name: consumer, source }: ResolvedConsumerConfig,
  { database }: ServiceContext,
): Promise<ConsumerStatus> {
  const tables = eventTables(database);
  // The cursor is read before the parked events (those stored for a later retry) are counted, so no event is
  // missed between the two reads.
  const { position, lost } = await tables
    .selectFrom('holdfast_event_cursors')
    .select(({ fn }) => [fn.min('position').as('position'), fn.max('lost').as('lost')])
    .where((eb) => eb.and({ service, consumer }))
    .executeTakeFirstOrThrow();
  const parked = tables.selectFrom('holdfast_event_parked').where((eb) => eb.and({ service, consumer }));
  const rows = await parked
    .select(({ fn }) => ['state', fn.countAll<number>().as('count')])
    .groupBy('state')
    .execute();
  const counts = { retrying: 0, waiting: 0, dead: 0 };
  for (const { state, count } of rows) counts[state] = count;
  const dead = parked
    .select(['id', 'event', 'attempts', 'error'])
    .where('state', '=', 'dead')
    .orderBy('id');
  const listed = counts.dead === 0 ? [] : await dead.limit(limits.deadLettersListedMax).execute();
  const deadLetters = listed.map(({ event, ...row }) => {
    const { name, key, payload } = JSON.parse(event) as StoredEvent;
    return { ...row, name, key, payload: payloadJsonTextOf(payload).slice(0, limits.errorLengthMax) };
  });
  return { name: consumer, source, position, lost, ...counts, deadLetters };
}

/**
 * Retries or discards one of a service's dead letters, or all of them up to the batch size. Returns how many
 * it changed.
 */
export function resolveDeadLetters(
  service: string,
  action: 'retry' | 'skip',
  id: number | 'all',
  context: ServiceContext,
): Promise<number> {
  const nowMs = Math.floor(context.host.clock.wallMs());
  return inEventTablesTransaction(context.database, async (tx) => {
    const dead = tx.selectFrom('holdfast_event_parked').where((eb) => eb.and({ service, state: 'dead' }));
    const chosen = id === 'all' ? dead : dead.where('id', '=', id);
    // Changing the cursors' versions locks the partitions, and aborts any worker that is about to queue an
    // event behind these dead letters.
    await tx
      .updateTable('holdfast_event_cursors')
      .set({ version: nextCursorVersionSql(context.host.random) })
      .where('service', '=', service)
      .execute();
    const rows = await chosen.select(['id', 'consumer', 'part', 'key']).limit(limits.batchMax).execute();
    if (rows.length === 0 && id !== 'all')
      throw new HoldfastError('not_found', `${service} has no dead letter ${id}.`);
    for (const { id, consumer, part, key } of rows) {
      const store = new ConsumerPartitionStore({ service, consumer, part }, context);
      if (action === 'skip') await store.release(tx, key, id, nowMs);
      else await store.update(tx, id, { state: 'retrying', attempts: 0, due: nowMs, error: '' });
    }
    return rows.length;
  });
}
