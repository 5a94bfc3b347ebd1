import type { Kysely } from 'kysely';
import type { Clock } from '../../../foundation/host/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import { type EventTableSchema, eventTables } from '../schema.ts';
import type { EventFeedRequest } from '../wire.ts';

/** A producer's record of how far its consumers have read. The record may lag, which only delays deletion. */
export class ConsumerPositionTracker {
  readonly #service: string;
  readonly #tables: Kysely<EventTableSchema>;
  readonly #clock: Clock;
  readonly #recorded = new Map<string, { readonly position: number; readonly atMs: number }>();

  constructor(service: string, { database, host }: ServiceContext) {
    this.#service = service;
    this.#tables = eventTables(database);
    this.#clock = host.clock;
  }

  async record(
    { consumer, part, parts }: EventFeedRequest,
    position: number,
    trimmed: number,
  ): Promise<void> {
    const id = `${consumer} ${part}`;
    const service = this.#service;
    const atMs = this.#clock.nowMs();
    const last = this.#recorded.get(id);
    const intervalMs = last?.position === position ? limits.acknowledgeIdleMs : limits.acknowledgeMs;
    if (last !== undefined && atMs - last.atMs < intervalMs) return;
    const insert = this.#tables.insertInto('holdfast_event_readers');
    if (last === undefined && parts > 1) {
      // A row is inserted for every partition, so that events are retained for partitions that no instance
      // has requested yet.
      const all = Array.from({ length: parts }, (_, part) => ({
        service,
        consumer,
        part,
        position: trimmed,
      }));
      await insert
        .values(all)
        .onConflict((conflict) => conflict.doNothing())
        .execute();
    }
    await insert
      .values({ service, consumer, part, position })
      .onConflict((conflict) => conflict.columns(['service', 'consumer', 'part']).doUpdateSet({ position }))
      .execute();
    this.#recorded.set(id, { position, atMs });
  }

  /** Returns the position of each consumer's slowest partition. */
  list(): Promise<{ consumer: string; position: number }[]> {
    return this.#tables
      .selectFrom('holdfast_event_readers')
      .select(({ fn }) => ['consumer', fn.min('position').as('position')])
      .where('service', '=', this.#service)
      .groupBy('consumer')
      .orderBy('consumer')
      .execute();
  }

  /** Returns false if the consumer is unknown. */
  async forget(consumer: string): Promise<boolean> {
    const { numDeletedRows } = await this.#tables
      .deleteFrom('holdfast_event_readers')
      .where((eb) => eb.and({ service: this.#service, consumer }))
      .executeTakeFirst();
    this.#recorded.clear();
    return numDeletedRows > 0;
  }
}
