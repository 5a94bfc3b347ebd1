import { type CompiledQuery, type Kysely, sql } from 'kysely';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import { type EventTableSchema, eventTables, inEventTablesTransaction } from '../schema.ts';
import type { EventFeedPage, EventFeedRequest, StoredEvent } from '../wire.ts';

/**
 * The events of one service, in order.
 *
 * On PostgreSQL ids commit out of order, so a cursor on them would skip events. An event therefore gets its
 * position only after it has committed, from whichever instance holds the lock on the log's row. A long
 * transaction then delays only its own events.
 */
export class EventLog {
  /**
   * The last values read. Other instances may have advanced them since, or a failover may have set them back.
   */
  stream = '';
  head = 0;
  trimmed = 0;
  mark = '';
  /**
   * The highest stamp seen, where a stamp is the time at which an event got its position (see `Mark`). A
   * restore or a failover may since have removed it from the database.
   */
  #stampMax = 0;
  readonly #service: string;
  readonly #context: ServiceContext;
  readonly #tables: Kysely<EventTableSchema>;
  /** This query is polled, so it is compiled once. */
  readonly #selectBounds: CompiledQuery<Bounds>;

  constructor(service: string, context: ServiceContext) {
    this.#service = service;
    this.#context = context;
    this.#tables = eventTables(context.database);
    this.#selectBounds = sql<Bounds>`SELECT stream, head, trimmed, stamped, stamp,
      (SELECT id FROM holdfast_events WHERE service = ${service} AND position = 0
        ORDER BY service, position, id LIMIT 1) AS pending
      FROM holdfast_event_logs WHERE service = ${service}`.compile(this.#tables);
  }

  async open(): Promise<void> {
    const stream = Buffer.from(this.#context.host.random.bytes(6)).toString('hex');
    await this.#tables
      .insertInto('holdfast_event_logs')
      .values({ service: this.#service, stream, head: 0, trimmed: 0 })
      .onConflict((conflict) => conflict.doNothing())
      .execute();
    await this.refresh();
  }

  /** Reads the log's bounds, and returns whether any event lacks a position. */
  async refresh(): Promise<boolean> {
    const { rows } = await this.#tables.executeQuery(this.#selectBounds);
    const { stream, head, trimmed, pending, ...newest } = rows[0] ?? noLog(this.#service);
    // Waits until a newly seen position is durable, because a consumer must not store a position that could
    // still be lost.
    if (head !== this.head || markOf(newest) !== this.mark) await this.#context.database.settled();
    this.stream = stream;
    this.trimmed = trimmed;
    this.#adopt({ head, ...newest });
    return pending !== null;
  }

  /** Gives positions to a batch of committed events. */
  async sequence(): Promise<SequencedEventBatch> {
    const service = this.#service;
    const { clock, random } = this.#context.host;

    const { locked, rows, tip } = await inEventTablesTransaction(this.#context.database, async (tx) => {
      const lock = sql<Stamped & { head: number }>`UPDATE holdfast_event_logs SET head = head
        WHERE service = ${service} RETURNING head, stamped, stamp`;
      const locked = (await lock.execute(tx)).rows[0] ?? noLog(service);

      // The random part keeps these timestamps unique after a database restore, even when they are ahead of
      // the clock.
      const least = Math.max(Math.floor(clock.wallMs()) * 1_000, locked.stamp + 1, this.#stampMax + 1);
      const stamp = least + (random.u32() % 1_000);

      // With `position = 0 ORDER BY id`, PostgreSQL may walk the primary key through all numbered events.
      const { rows } = await sql<BatchRow>`UPDATE holdfast_events
        SET position = numbered.n + ${locked.head}, stamp = ${stamp}
        FROM (SELECT id, row_number() OVER (ORDER BY id) AS n FROM (
          SELECT id FROM holdfast_events WHERE service = ${service} AND position <= 0
          ORDER BY position, id LIMIT ${sql.lit(limits.batchMax)}) AS pending) AS numbered
        WHERE holdfast_events.id = numbered.id
        RETURNING position, name, key, hash, trace, created, uid, CASE
          WHEN octet_length(payload) <= ${sql.lit(payloadBytesMax)} THEN payload END AS payload`.execute(
        tx,
      );
      if (rows.length === 0) return { locked, rows, tip: locked };

      const head = locked.head + rows.length;
      await sql`UPDATE holdfast_event_logs SET head = ${head}, stamped = ${head}, stamp = ${stamp}
        WHERE service = ${service}`.execute(tx);
      return { locked, rows, tip: { head, stamped: head, stamp } };
    });

    this.#adopt(tip);
    const before = { head: locked.head, mark: markOf(locked) };
    return { before, rows, mark: this.mark, isFull: rows.length === limits.batchMax };
  }

  /**
   * Builds a consumer's page of events from the batch without a query, if the batch begins at the consumer's
   * position and is complete.
   */
  pageOf(
    { before, rows, mark }: SequencedEventBatch,
    { stream, after, names, part, parts, ...pull }: EventFeedRequest,
  ): EventFeedPage | undefined {
    if (stream !== this.stream || after !== before.head || pull.mark !== before.mark) return undefined;
    const wanted = rows.filter(({ name, hash }) => names.includes(name) && hash % parts === part);
    if (wanted.some(({ payload }) => payload === null)) return undefined;
    const events = wanted.sort((a, b) => a.position - b.position).map((row) => this.#eventOf(row as Row));
    return { stream, mark, lost: 0, missed: 0, events, next: after + rows.length };
  }

  /**
   * Whether the log still contains the events up to `mark`, which a restore or a failover may have removed.
   */
  async has(mark: string): Promise<boolean> {
    if (mark === '') return true;
    const { position, stamp } = parseMark(mark);
    const service = this.#service;
    const { rows } = await sql`SELECT 1 FROM holdfast_event_logs WHERE service = ${service} AND (
      (stamped = ${position} AND stamp = ${stamp}) OR trimmed >= ${position} OR
      EXISTS (SELECT 1 FROM holdfast_events
        WHERE service = ${service} AND position = ${position} AND stamp = ${stamp}))`.execute(this.#tables);
    return rows.length > 0;
  }

  /**
   * Returns the last position, at most `end`, at which this log still agrees with the lost version of the log
   * that `mark` identifies.
   */
  async lastShared(mark: string, end: number): Promise<number> {
    const shared = await this.#between(0, end)
      .select('position')
      .where((eb) => eb('stamp', 'is', null).or('stamp', '<=', parseMark(mark).stamp))
      .clearOrderBy()
      .orderBy('position', 'desc')
      .clearLimit()
      .limit(1)
      .executeTakeFirst();
    return shared?.position ?? Math.min(end, this.trimmed);
  }

  /**
   * Advances the log's head to the position of a consumer that is ahead of it, and that sent no `Mark` to
   * show where its history diverged.
   */
  async skipTo(position: number): Promise<boolean> {
    const { numUpdatedRows } = await this.#tables
      .updateTable('holdfast_event_logs')
      .set({ head: position })
      .where('service', '=', this.#service)
      .where('head', '<', position)
      .executeTakeFirst();
    return numUpdatedRows > 0;
  }

  async read(
    { names, part, parts }: EventFeedRequest,
    after: number,
    head: number,
  ): Promise<Pick<EventFeedPage, 'events' | 'next'>> {
    const end = Math.min(head, after + limits.scanMax);
    if (end <= after) return { events: [], next: after };
    const wanted = this.#between(after, end)
      .where('name', 'in', names)
      .where(sql`hash % ${sql.lit(parts)}`, '=', sql.lit(part));
    // The database finds the end of the page from the sizes, without loading the payloads.
    const sizes = wanted.select(['position', sql<number>`octet_length(payload)`.as('size')]);
    const last = sql<number>`(SELECT max(position) FROM (
      SELECT position, sum(size) OVER (ORDER BY position) - size AS earlier FROM ${sizes} AS sizes) AS sums
      WHERE earlier <= ${sql.lit(limits.pageLengthMax)})`;
    const rows = await wanted
      .select(['position', 'name', 'key', 'payload', 'trace', 'created', 'uid'])
      .select(sql<number>`octet_length(payload)`.as('size'))
      .where('position', '<=', last)
      .execute();
    const events = rows.map((row) => this.#eventOf(row));
    const length = rows.reduce((sum, { size }) => sum + size, 0);
    const isFull = length > limits.pageLengthMax || rows.length === limits.batchMax;
    return { events, next: (isFull ? rows.at(-1)?.position : undefined) ?? end };
  }

  /** Returns when the first event after `position` was published. */
  async createdAfter(position: number): Promise<number | undefined> {
    const first = this.#between(position, this.head).select('created').clearLimit().limit(1);
    return (await first.executeTakeFirst())?.created;
  }

  /** Deletes a batch of the oldest events, up to `position` and older than `beforeMs`. Returns how many. */
  async trim(position: number, beforeMs: number): Promise<number> {
    const rows = await this.#between(0, position).select(['position', 'created']).execute();
    const firstKept = rows.findIndex(({ created }) => created >= beforeMs);
    const trimmed = rows[(firstKept < 0 ? rows.length : firstKept) - 1]?.position;
    if (trimmed === undefined) return 0;
    return inEventTablesTransaction(this.#context.database, async (tx) => {
      const log = tx.updateTable('holdfast_event_logs').where('service', '=', this.#service);
      await log.set({ trimmed }).where('trimmed', '<', trimmed).execute();
      const { numDeletedRows } = await tx
        .deleteFrom('holdfast_events')
        .where('service', '=', this.#service)
        .where((eb) => eb.between('position', 1, trimmed))
        .executeTakeFirst();
      return Number(numDeletedRows);
    });
  }

  #eventOf({ position, name, key, payload, trace, created, uid }: Row): StoredEvent {
    const id = uid ?? `${this.stream}-${position}`;
    return { position, name, key: key === '' ? id : key.slice(1), payload, trace, created, id };
  }

  #adopt(tip: Stamped & { readonly head: number }): void {
    this.head = tip.head;
    this.mark = markOf(tip);
    this.#stampMax = Math.max(this.#stampMax, tip.stamp);
  }

  #between(after: number, end: number) {
    return this.#tables
      .selectFrom('holdfast_events')
      .where('service', '=', this.#service)
      .where((eb) => eb.between('position', after + 1, end))
      .orderBy('position')
      .limit(limits.batchMax);
  }
}

type Row = Omit<StoredEvent, 'id'> & { readonly uid: string | null };
type BatchRow = Omit<Row, 'payload'> & { readonly hash: number; readonly payload: string | null };

/** The events that one transaction has assigned log positions to. Large payloads are omitted. */
export interface SequencedEventBatch {
  readonly before: { readonly head: number; readonly mark: string };
  readonly rows: readonly BatchRow[];
  readonly mark: string;
  /** Whether more events may be left. */
  readonly isFull: boolean;
}

/** With payloads up to this size, a whole batch fits into one page. */
const payloadBytesMax = Math.floor(limits.pageLengthMax / limits.batchMax);

interface Stamped {
  readonly stamped: number;
  readonly stamp: number;
}

interface Bounds extends Stamped {
  readonly stream: string;
  readonly head: number;
  readonly trimmed: number;
  readonly pending: number | null;
}

function noLog(service: string): never {
  throw new HoldfastError(
    'unavailable',
    `The database has no event log of ${service}. Restart the service.`,
  );
}

const markOf = ({ stamped, stamp }: Stamped): string => (stamped === 0 ? '' : `${stamped}:${stamp}`);

function parseMark(mark: string): { position: number; stamp: number } {
  const [position = 0, stamp = 0] = mark.split(':').map(Number);
  return { position, stamp };
}
