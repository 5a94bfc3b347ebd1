import { type Kysely, sql } from 'kysely';
import type { Random } from '../../../foundation/host/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import {
  type EventPartition,
  type EventTableSchema,
  eventTables,
  inEventTablesTransaction,
  nextCursorVersionSql,
} from '../schema.ts';
import type { StoredEvent } from '../wire.ts';
import { addEventReceipt, excludeAlreadyHandledEvents } from './receipts.ts';

export type ConsumerCursorRow = EventTableSchema['holdfast_event_cursors'];

export interface PartitionCursor {
  readonly row: ConsumerCursorRow;
  readonly hasParked: boolean;
  /** When the next retry is due, in wall time. */
  readonly dueMs: number;
}

/** The stored record of a failed event. */
export type FailedEvent = Pick<
  EventTableSchema['holdfast_event_parked'],
  'state' | 'attempts' | 'due' | 'error'
>;

export interface ParkedEvent {
  readonly id: number;
  readonly attempts: number;
  readonly event: StoredEvent;
}

/** Another instance or an operator has changed the partition, so the transaction must not commit. */
export class StaleCursorError extends Error {}

const waiting: FailedEvent = { state: 'waiting', attempts: 0, due: null, error: '' };

/** The cursor of one partition, and its parked events: those that failed or wait behind a failed one. */
export class ConsumerPartitionStore {
  readonly #partition: EventPartition;
  readonly #database: ServiceContext['database'];
  readonly #random: Random;

  constructor(partition: EventPartition, { database, host }: ServiceContext) {
    this.#random = host.random;
    this.#partition = partition;
    this.#database = database;
  }

  async load(): Promise<PartitionCursor> {
    const { due, parked, ...row } = await eventTables(this.#database)
      .selectFrom('holdfast_event_cursors')
      .selectAll()
      .select([
        this.#parked().select(sql<number | null>`min(due)`.as('due')).as('due'),
        this.#parked().select('id').orderBy('key').limit(1).as('parked'),
      ])
      .where((eb) => eb.and(this.#partition))
      .executeTakeFirstOrThrow();
    return { row, hasParked: parked !== null, dueMs: due ?? Number.POSITIVE_INFINITY };
  }

  /** Stores `changes` under a new version, and throws `StaleCursorError` if `from` is no longer stored. */
  async save(
    tx: Kysely<EventTableSchema>,
    from: ConsumerCursorRow,
    changes: Partial<ConsumerCursorRow> = {},
  ): Promise<ConsumerCursorRow> {
    const row = { ...from, ...changes };
    const { service, consumer, part, parts, source, stream, position, mark, lost } = row;
    // This is an upsert, because an UPDATE would scan this small table, and so conflict with every other
    // serializable consumer. If a database restore has removed the row, it is inserted with version -1, and
    // so counts as stale too.
    const { rows } = await sql<{ version: number }>`INSERT INTO holdfast_event_cursors
      (service, consumer, part, parts, source, stream, position, version, mark, lost)
      VALUES (${service}, ${consumer}, ${part}, ${parts}, ${source}, ${stream}, ${position}, -1,
        ${mark}, ${lost})
      ON CONFLICT (service, consumer, part) DO UPDATE SET stream = excluded.stream,
        position = excluded.position, mark = excluded.mark, lost = excluded.lost,
        version = ${nextCursorVersionSql(this.#random)}
      WHERE holdfast_event_cursors.version = ${from.version}
        AND holdfast_event_cursors.position = ${from.position}
      RETURNING version`.execute(tx);
    const version = rows[0]?.version ?? -1;
    if (version < 0) throw new StaleCursorError();
    return { ...row, version };
  }

  addReceipt(tx: Kysely<EventTableSchema>, events: readonly StoredEvent[]): Promise<void> {
    return addEventReceipt(tx, this.#partition, events);
  }

  async excludeReceivedEvents(
    at: ConsumerCursorRow,
    events: readonly StoredEvent[],
  ): Promise<readonly StoredEvent[]> {
    if (events.length === 0) return events;
    return this.#readAt(at, (tx) => excludeAlreadyHandledEvents(tx, this.#partition, events));
  }

  async blockedKeys(at: ConsumerCursorRow, events: readonly StoredEvent[]): Promise<Set<string>> {
    if (events.length === 0) return new Set();
    const keys = [...new Set(events.map(({ key }) => key))];
    const rows = await this.#readAt(at, (tx) =>
      this.#parked(tx).select('key').distinct().where('key', 'in', keys).execute(),
    );
    return new Set(rows.map(({ key }) => key));
  }

  async park(
    tx: Kysely<EventTableSchema>,
    events: readonly StoredEvent[],
    state: FailedEvent = waiting,
  ): Promise<void> {
    if (events.length === 0) return;
    const rows = events.map((event) => ({
      ...this.#partition,
      ...state,
      key: event.key,
      event: JSON.stringify(event),
    }));
    await tx.insertInto('holdfast_event_parked').values(rows).execute();
  }

  /**
   * Finds the key whose retry is the most overdue, and returns the first events in that key's retry queue.
   */
  due(at: ConsumerCursorRow, nowMs: number, countMax: number): Promise<ParkedEvent[]> {
    return this.#readAt(at, async (tx) => {
      const due = this.#parked(tx).select(['key', 'attempts']).where('due', '<=', nowMs);
      const first = await due.orderBy('due').limit(1).executeTakeFirst();
      if (first === undefined) return [];
      const rows = await this.#parked(tx)
        .select(['id', 'attempts', 'event'])
        .where('key', '=', first.key)
        .orderBy('id')
        .limit(first.attempts > 0 ? 1 : countMax)
        .execute();
      return rows.map((row) => ({ ...row, event: JSON.parse(row.event) as StoredEvent }));
    });
  }

  /** Removes the events of `key` up to `id`, and makes the key's next event due. */
  async release(tx: Kysely<EventTableSchema>, key: string, id: number, nowMs: number): Promise<void> {
    const ofKey = { ...this.#partition, key };
    await tx
      .deleteFrom('holdfast_event_parked')
      .where((eb) => eb.and(ofKey))
      .where('id', '<=', id)
      .execute();
    const next = this.#parked(tx).select('id').where('key', '=', key).orderBy('id').limit(1);
    await tx
      .updateTable('holdfast_event_parked')
      .set({ state: 'retrying', due: nowMs })
      .where('id', '=', next)
      .execute();
  }

  async update(tx: Kysely<EventTableSchema>, id: number, state: FailedEvent): Promise<void> {
    await tx.updateTable('holdfast_event_parked').set(state).where('id', '=', id).execute();
  }

  /**
   * Throws `StaleCursorError` unless the stored cursor still has the version of `at`. Otherwise `read` could
   * see a newer state that a failover then loses, and `save` would accept a decision based on it. One
   * transaction keeps the check and the read on the same server.
   */
  #readAt<T>(at: ConsumerCursorRow, read: (tx: Kysely<EventTableSchema>) => Promise<T>): Promise<T> {
    const readAndCheck = async (tx: Kysely<EventTableSchema>): Promise<T> => {
      const result = await read(tx);
      const stored = await tx
        .selectFrom('holdfast_event_cursors')
        .select('version')
        .where((eb) => eb.and(this.#partition))
        .executeTakeFirst();
      if (stored?.version !== at.version) throw new StaleCursorError();
      return result;
    };
    return inEventTablesTransaction(this.#database, readAndCheck, 'read only');
  }

  #parked(from = eventTables(this.#database)) {
    return from.selectFrom('holdfast_event_parked').where((eb) => eb.and(this.#partition));
  }
}
