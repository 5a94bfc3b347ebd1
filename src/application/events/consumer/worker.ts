import type { Kysely } from 'kysely';
import { describeError, must } from '../../../foundation/std/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import type { EventMetrics } from '../metrics.ts';
import type { ConsumerPlan } from '../options.ts';
import { pause, repeat, type Task } from '../repeat.ts';
import { inTransaction, type Tables } from '../schema.ts';
import type { Page, Pull, StoredEvent } from '../wire.ts';
import { Delivery } from './delivery.ts';
import { type Cursor, type CursorRow, type Failed, PartitionStore, StaleCursor } from './store.ts';

export interface WorkerParts {
  readonly service: string;
  /** The service's context, which handlers get. */
  readonly scope: ServiceContext;
  readonly metrics: EventMetrics;
  pull(source: string, pull: Pull, signal: AbortSignal): Promise<Page>;
}

/**
 * Consumes one partition. An event that fails is parked at once, the later events of its key are parked
 * behind it, and the cursor moves on. Every transaction saves the cursor with a new version, so of two
 * workers that both believe they own the partition only one commits.
 */
export class PartitionWorker {
  readonly #plan: ConsumerPlan;
  readonly #part: number;
  readonly #parts: WorkerParts;
  readonly #store: PartitionStore;
  readonly #delivery: Delivery;
  readonly #task: Task;
  #outage: { readonly sinceMs: number; isLogged: boolean } | undefined;

  constructor(plan: ConsumerPlan, part: number, parts: WorkerParts) {
    const { service, scope } = parts;
    this.#plan = plan;
    this.#part = part;
    this.#parts = parts;
    this.#store = new PartitionStore({ service, consumer: plan.name, part }, scope);
    this.#delivery = new Delivery(plan, scope);
    this.#task = repeat(scope.host.clock, limits.recoverMs, (signal) =>
      this.#run(signal).catch((error: unknown) => {
        if (!signal.aborted && !(error instanceof StaleCursor)) this.#report(error);
      }),
    );
  }

  close(): Promise<void> {
    return this.#task.close();
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { name, source, types, partitions: parts, isTransactional } = this.#plan;
    const { service, scope } = this.#parts;
    const own = { consumer: `${service}/${name}`, names: [...types.keys()], part: this.#part, parts };
    let cursor = await this.#store.load();
    while (!signal.aborted) {
      cursor = await this.#retryDue(cursor, signal);
      const { stream, position: after, mark } = cursor.row;
      const waitMs = Math.max(0, Math.min(limits.waitMs, cursor.dueMs - this.#nowMs()));
      const page = await this.#parts.pull(source, { ...own, stream, after, mark, waitMs }, signal);
      const startMs = scope.host.clock.nowMs();
      // A transaction finds out when it saves the cursor. An effect must not run for a stale one.
      const isChecked = isTransactional && page.events.length > 0 && !cursor.hasParked;
      if (!isChecked) cursor = await this.#store.load();
      const isCurrent =
        cursor.row.position === after && cursor.row.stream === stream && cursor.row.mark === mark;
      const hasMoved = page.next !== after || page.stream !== stream || (page.mark ?? mark) !== mark;
      if (isCurrent && (hasMoved || (page.lost ?? 0) > 0)) {
        cursor = await this.#consume(cursor, page, signal);
      }
      if (this.#outage?.isLogged) scope.log.info('consuming events again', { consumer: name });
      this.#outage = undefined;
      // Resting after a page that took long makes batches grow with the load.
      const restMs = Math.min(scope.host.clock.nowMs() - startMs - limits.quickPageMs, limits.restMsMax);
      if (page.next - after < limits.batchMax && restMs > 0) await pause(scope.host.clock, restMs, signal);
    }
  }

  async #consume(cursor: Cursor, page: Page, signal: AbortSignal): Promise<Cursor> {
    this.#reportGap(cursor.row, page);
    const store = this.#store;
    let { row } = cursor;
    const blocked = cursor.hasParked ? await store.blockedKeys(row, page.events) : new Set<string>();
    let written = row;
    const lost = row.lost + (page.lost ?? 0);
    let rest = lost > 0 ? await store.withoutReceived(row, page.events) : page.events;
    const { stream } = page;
    const mark = page.mark ?? (stream === row.stream ? row.mark : '');
    const save = async (tx: Kysely<Tables>, position: number): Promise<void> => {
      written = await store.save(tx, row, { stream, position, mark, lost });
      const taken = rest.filter((event) => event.position <= position);
      await store.addReceipt(tx, taken);
      await store.park(
        tx,
        taken.filter(({ key }) => blocked.has(key)),
      );
    };
    const committed = (): void => {
      row = written;
      rest = rest.filter((event) => event.position > row.position);
    };
    do {
      const free = rest.filter(({ key }) => !blocked.has(key));
      const before = (index: number): number => (free[index]?.position ?? page.next + 1) - 1;
      const { count, failure } = await this.#delivery.deliver(free, (tx, count) => save(tx, before(count)));
      if (count > 0 || failure === undefined) committed();
      this.#parts.metrics.handled(this.#plan.name, free.slice(0, count));
      if (failure === undefined) continue;
      const event = must(free[count], 'the failed event');
      await this.#recordFailure(event, 1, failure.error, async (tx, failed) => {
        await save(tx, event.position);
        await store.park(tx, [event], failed);
      });
      committed();
      blocked.add(event.key);
    } while (rest.length > 0 && !signal.aborted);
    return blocked.size > 0 ? store.load() : { ...cursor, row };
  }

  /** Retries for a bounded time, so that failing keys cannot starve the others. */
  async #retryDue(given: Cursor, signal: AbortSignal): Promise<Cursor> {
    const [store, endMs] = [this.#store, this.#nowMs() + limits.batchMs];
    let cursor = given;
    while (cursor.dueMs <= this.#nowMs() && !signal.aborted) {
      const { row } = cursor;
      const parked = await store.due(row, this.#nowMs());
      if (parked.length === 0) return store.load();
      const events = parked.map(({ event }) => event);
      let written = row;
      const { count, failure } = await this.#delivery.deliver(events, async (tx, count) => {
        const { id, event } = must(parked[count - 1], 'a handled event');
        written = await store.save(tx, row);
        await store.release(tx, event.key, id, this.#nowMs());
      });
      this.#parts.metrics.handled(this.#plan.name, events.slice(0, count));
      if (failure !== undefined) {
        const { id, event, attempts } = must(parked[count], 'the failed event');
        await this.#recordFailure(event, attempts + 1, failure.error, async (tx, failed) => {
          await store.save(tx, count > 0 ? written : row);
          await store.update(tx, id, failed);
        });
      }
      cursor = await store.load();
      if (this.#nowMs() >= endMs) break;
    }
    return cursor;
  }

  async #recordFailure(
    event: StoredEvent,
    attempts: number,
    cause: unknown,
    write: (tx: Kysely<Tables>, failed: Failed) => Promise<void>,
  ): Promise<void> {
    const { name: consumer, attemptsMax, backoffMs } = this.#plan;
    const { database, host, log } = this.#parts.scope;
    const isDead = attempts >= attemptsMax;
    const pauseMs = Math.min(backoffMs * 2 ** (attempts - 1), limits.backoffMsMax);
    const due = isDead ? null : this.#nowMs() + Math.ceil(pauseMs * (0.75 + host.random.fraction() / 2));
    // PostgreSQL refuses NUL in a text.
    const error = describeError(cause).replaceAll('\0', ' ').slice(0, limits.errorLengthMax);
    await inTransaction(database, (tx) =>
      write(tx, { state: isDead ? 'dead' : 'retrying', attempts, due, error }),
    );
    this.#parts.metrics.failed(consumer);
    const fields = { consumer, event: event.name, event_id: event.id, attempts, error: cause };
    if (isDead) log.error({ status: 'dead letter', ...fields });
    else log.warn({ status: 'event failed', ...fields });
  }

  #reportGap({ stream }: CursorRow, page: Page): void {
    const { name: consumer, source } = this.#plan;
    const { log } = this.#parts.scope;
    if (stream !== '' && stream !== page.stream) {
      log.warn({ consumer, error: `${source} has a new database, whose events are read from the start.` });
    }
    if ((page.lost ?? 0) > 0) {
      const error = `${source} has lost ${page.lost} events that this consumer has already read.`;
      log.error({ status: 'consumer ahead of its producer', consumer, error });
    }
    if (page.missed === 0) return;
    log.error({
      consumer,
      error: `${source} deleted ${page.missed} events after it forgot this consumer.`,
    });
  }

  /** A short outage is not logged: services that start together do not find each other at once. */
  #report(error: unknown): void {
    const { host, log } = this.#parts.scope;
    this.#outage ??= { sinceMs: host.clock.nowMs(), isLogged: false };
    if (this.#outage.isLogged || host.clock.nowMs() - this.#outage.sinceMs < limits.outageMs) return;
    this.#outage.isLogged = true;
    log.warn({ status: 'not consuming events', consumer: this.#plan.name, of: this.#plan.source, error });
  }

  #nowMs(): number {
    return Math.floor(this.#parts.scope.host.clock.wallMs());
  }
}
