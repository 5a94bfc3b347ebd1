import { type Kysely, sql } from 'kysely';
import type { ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import { inTransaction, ownTables, type Tables } from '../schema.ts';
import type { Page, Pull, StoredEvent } from '../wire.ts';

/**
 * The events of one service, in order.
 *
 * On PostgreSQL ids commit out of order, so a cursor on them would skip events. An event therefore gets its
 * position only after it has committed, from whichever instance holds the lock on the log's row. A long
 * transaction then delays only its own events.
 */
export class EventLog {
  /** The last values read. Other instances may have moved them on. */
  stream = '';
  head = 0;
  trimmed = 0;
  readonly #service: string;
  readonly #context: ServiceContext;
  readonly #tables: Kysely<Tables>;

  constructor(service: string, context: ServiceContext) {
    this.#service = service;
    this.#context = context;
    this.#tables = ownTables(context.database);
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
    const service = this.#service;
    const { stream, head, trimmed, pending } = await this.#tables
      .selectFrom('holdfast_event_logs')
      .select(['stream', 'head', 'trimmed'])
      .select(
        sql<number | null>`(SELECT id FROM holdfast_events WHERE service = ${service} AND position = 0
          ORDER BY service, position, id LIMIT 1)`.as('pending'),
      )
      .where('service', '=', service)
      .executeTakeFirstOrThrow();
    // A position must be durable before a consumer stores it.
    if (head > this.head) await this.#context.database.settled();
    this.stream = stream;
    this.head = Math.max(this.head, head);
    this.trimmed = Math.max(this.trimmed, trimmed);
    return pending !== null;
  }

  /** Gives positions to a batch of committed events. Returns whether more may be left. */
  async sequence(): Promise<boolean> {
    const service = this.#service;
    const { count, head } = await inTransaction(this.#context.database, async (tx) => {
      const move = (by: number) =>
        tx
          .updateTable('holdfast_event_logs')
          .set({ head: sql`head + ${by}` })
          .where('service', '=', service)
          .returning('head')
          .executeTakeFirstOrThrow();
      const locked = await move(0);
      // With `position = 0 ORDER BY id`, PostgreSQL may walk the primary key through all numbered events.
      const { numAffectedRows } =
        await sql`UPDATE holdfast_events SET position = numbered.n + ${locked.head}
        FROM (SELECT id, row_number() OVER (ORDER BY id) AS n FROM (
          SELECT id FROM holdfast_events WHERE service = ${service} AND position <= 0
          ORDER BY position, id LIMIT ${sql.lit(limits.batchMax)}) AS pending) AS numbered
        WHERE holdfast_events.id = numbered.id`.execute(tx);
      const count = Number(numAffectedRows);
      return { count, ...(count === 0 ? locked : await move(count)) };
    });
    this.head = Math.max(this.head, head);
    return count === limits.batchMax;
  }

  /** Moves the head up to a consumer that is ahead of it, which happens when a backup has been restored. */
  async skipTo(position: number): Promise<boolean> {
    const { numUpdatedRows } = await this.#tables
      .updateTable('holdfast_event_logs')
      .set({ head: position })
      .where('service', '=', this.#service)
      .where('head', '<', position)
      .executeTakeFirst();
    return numUpdatedRows > 0;
  }

  async read({ names, part, parts }: Pull, after: number): Promise<Pick<Page, 'events' | 'next'>> {
    const end = Math.min(this.head, after + limits.scanMax);
    if (end <= after) return { events: [], next: after };
    const rows = await this.#between(after, end)
      .select(['position', 'name', 'key', 'payload', 'trace', 'created'])
      .where('name', 'in', names)
      .where(sql`hash % ${sql.lit(parts)}`, '=', sql.lit(part))
      .execute();
    const events: StoredEvent[] = [];
    let length = 0;
    for (const row of rows) {
      const id = `${this.stream}-${row.position}`;
      events.push({ ...row, id, key: row.key === '' ? id : row.key.slice(1) });
      length += row.payload.length;
      if (length > limits.pageLengthMax || events.length === limits.batchMax)
        return { events, next: row.position };
    }
    return { events, next: end };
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
    return inTransaction(this.#context.database, async (tx) => {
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

  #between(after: number, end: number) {
    return this.#tables
      .selectFrom('holdfast_events')
      .where('service', '=', this.#service)
      .where((eb) => eb.between('position', after + 1, end))
      .orderBy('position')
      .limit(limits.batchMax);
  }
}
