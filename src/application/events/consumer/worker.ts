import type { Kysely } from 'kysely';
import { describeError, must } from '../../../foundation/std/index.ts';
import { PermanentError, retryDelayMs, stoppingError } from '../../background/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import type { EventMetrics } from '../metrics.ts';
import type { ResolvedConsumerConfig } from '../options.ts';
import { type RepeatedTask, sleepUnlessAborted, startRepeatedTask } from '../repeat.ts';
import { type EventTableSchema, inEventTablesTransaction } from '../schema.ts';
import type { EventFeedPage, EventFeedRequest, StoredEvent } from '../wire.ts';
import { EventBatchDeliverer } from './delivery.ts';
import { PartitionCursorAdvancer } from './page-progress.ts';
import {
  type ConsumerCursorRow,
  ConsumerPartitionStore,
  type FailedEvent,
  type ParkedEvent,
  type PartitionCursor,
  StaleCursorError,
} from './store.ts';

export interface PartitionWorkerDependencies {
  readonly service: string;
  /** The service's context, which handlers get. */
  readonly scope: ServiceContext;
  readonly metrics: EventMetrics;
  pull(source: string, pull: EventFeedRequest, signal: AbortSignal): Promise<EventFeedPage>;
}

/**
 * Consumes one partition. An event that fails is parked at once, which means stored for a later retry. The
 * later events of its key are parked behind it, and the cursor moves on. Every transaction saves the cursor
 * with a new version, so of two workers that both believe they own the partition only one commits.
 */
export class PartitionWorker {
  readonly #plan: ResolvedConsumerConfig;
  readonly #part: number;
  readonly #parts: PartitionWorkerDependencies;
  readonly #store: ConsumerPartitionStore;
  readonly #delivery: EventBatchDeliverer;
  readonly #task: RepeatedTask;
  #outage: { readonly sinceMs: number; isLogged: boolean } | undefined;
  #isAborted = false;

  constructor(plan: ResolvedConsumerConfig, part: number, parts: PartitionWorkerDependencies) {
    const { service, scope } = parts;
    this.#plan = plan;
    this.#part = part;
    this.#parts = parts;
    this.#store = new ConsumerPartitionStore({ service, consumer: plan.name, part }, scope);
    this.#delivery = new EventBatchDeliverer(plan, scope);

    this.#task = startRepeatedTask(scope.host.clock, limits.recoverMs, (signal) =>
      this.#run(signal).catch((error: unknown) => {
        const isExpected = signal.aborted || error instanceof StaleCursorError;
        if (!isExpected) this.#reportOutage(error);
      }),
    );
  }

  close(): Promise<void> {
    return this.#task.close();
  }

  /** Asks the handler of a closed worker to end. Its event is delivered again, and loses no attempt. */
  abort(): void {
    this.#isAborted = true;
    this.#delivery.abort(stoppingError());
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#parts.scope.host;
    let cursor = await this.#store.load();
    let activeAtMs = clock.nowMs();

    while (!signal.aborted) {
      cursor = await this.#retryDue(cursor, signal);

      const pulledAt = cursor.row;
      const isIdle = !cursor.hasParked && clock.nowMs() - activeAtMs > limits.idleAfterMs;
      const page = await this.#pull(cursor, isIdle ? limits.idleWaitMs : limits.waitMs, signal);
      const startMs = clock.nowMs();
      if (page.next !== pulledAt.position) activeAtMs = startMs;

      // Another worker may have moved the cursor during the pull. A transactional handler finds that out
      // when it saves the cursor, and rolls back. In every other case the cursor is reloaded first.
      const isCheckedOnSave = this.#plan.isTransactional && page.events.length > 0 && !cursor.hasParked;
      if (!isCheckedOnSave) cursor = await this.#store.load();

      const isPageCurrent = isSamePosition(cursor.row, pulledAt);
      if (isPageCurrent && changesCursor(page, pulledAt)) {
        cursor = await this.#consume(cursor, page, signal);
      }
      this.#endOutage();

      // Pausing after a slow page lets events accumulate, so that batches grow with the load.
      const hasCaughtUp = page.next - pulledAt.position < limits.batchMax;
      const elapsedMs = clock.nowMs() - startMs;
      const restMs = Math.min(elapsedMs - limits.quickPageMs, limits.restMsMax);
      if (hasCaughtUp && restMs > 0) await sleepUnlessAborted(clock, restMs, signal);
    }
  }

  #pull({ row, dueMs }: PartitionCursor, waitMs: number, signal: AbortSignal): Promise<EventFeedPage> {
    const { name, source, types, partitions } = this.#plan;
    const untilRetryMs = dueMs - this.#nowMs();

    const pull: EventFeedRequest = {
      consumer: `${this.#parts.service}/${name}`,
      names: [...types.keys()],
      part: this.#part,
      parts: partitions,
      stream: row.stream,
      after: row.position,
      mark: row.mark,
      waitMs: Math.max(0, Math.min(waitMs, untilRetryMs)),
    };
    return this.#parts.pull(source, pull, signal);
  }

  async #consume(
    cursor: PartitionCursor,
    page: EventFeedPage,
    signal: AbortSignal,
  ): Promise<PartitionCursor> {
    this.#reportGap(cursor.row, page);
    const progress = await PartitionCursorAdvancer.start(this.#store, cursor, page);

    do {
      await this.#deliverNext(progress);
    } while (!progress.isFinished && !signal.aborted);

    return progress.hasBlockedKeys ? this.#store.load() : { ...cursor, row: progress.row };
  }

  /**
   * Handles the next batch of events from a fetched page. If an event fails, it is parked (stored for a later
   * retry).
   */
  async #deliverNext(progress: PartitionCursorAdvancer): Promise<void> {
    const events = progress.deliverable();
    const { count, failure } = await this.#delivery.deliver(events, (tx, handledCount) =>
      progress.saveBefore(tx, events[handledCount]),
    );

    const hasCommitted = count > 0 || failure === undefined;
    if (hasCommitted) progress.committed();
    this.#parts.metrics.handled(this.#plan.name, events.slice(0, count));
    if (failure === undefined) return;

    const event = must(events[count], 'the failed event');
    await this.#recordFailure(event, 1, failure.error, async (tx, failed) => {
      await progress.saveThrough(tx, event.position);
      await this.#store.park(tx, [event], failed);
    });

    progress.committed();
    progress.block(event.key);
  }

  /**
   * Retries the failed events whose retry is due, for a bounded time so that failing keys cannot starve other
   * keys.
   */
  async #retryDue(given: PartitionCursor, signal: AbortSignal): Promise<PartitionCursor> {
    const endMs = this.#nowMs() + limits.batchMs;
    let cursor = given;

    while (cursor.dueMs <= this.#nowMs() && !signal.aborted) {
      const parked = await this.#store.due(cursor.row, this.#nowMs(), this.#delivery.batchLengthMax);
      if (parked.length > 0) await this.#retry(cursor.row, parked);

      cursor = await this.#store.load();
      if (parked.length === 0 || this.#nowMs() >= endMs) break;
    }
    return cursor;
  }

  /** Redelivers the events of one key that were stored for a retry. */
  async #retry(row: ConsumerCursorRow, parked: readonly ParkedEvent[]): Promise<void> {
    const store = this.#store;
    const events = parked.map(({ event }) => event);
    let written = row;

    const { count, failure } = await this.#delivery.deliver(events, async (tx, handledCount) => {
      const { id, event } = must(parked[handledCount - 1], 'a handled event');
      written = await store.save(tx, row);
      await store.release(tx, event.key, id, this.#nowMs());
    });

    this.#parts.metrics.handled(this.#plan.name, events.slice(0, count));
    if (failure === undefined) return;

    const { id, event, attempts } = must(parked[count], 'the failed event');
    await this.#recordFailure(event, attempts + 1, failure.error, async (tx, failed) => {
      await store.save(tx, count > 0 ? written : row);
      await store.update(tx, id, failed);
    });
  }

  async #recordFailure(
    event: StoredEvent,
    attempts: number,
    cause: unknown,
    write: (tx: Kysely<EventTableSchema>, failed: FailedEvent) => Promise<void>,
  ): Promise<void> {
    const { name: consumer, attemptsMax, backoff } = this.#plan;
    const { database, host, log } = this.#parts.scope;

    if (this.#isAborted) throw cause;

    const isDead = attempts >= attemptsMax || cause instanceof PermanentError;
    const pauseMs = retryDelayMs({ earlierCount: attempts - 1, error: cause }, backoff, host);
    const failed: FailedEvent = {
      state: isDead ? 'dead' : 'retrying',
      attempts,
      due: isDead ? null : this.#nowMs() + pauseMs,
      // PostgreSQL refuses NUL in a text.
      error: describeError(cause).replaceAll('\0', ' ').slice(0, limits.errorLengthMax),
    };
    await inEventTablesTransaction(database, (tx) => write(tx, failed));

    this.#parts.metrics.failed(consumer);
    const fields = { consumer, event: event.name, event_id: event.id, attempts, error: cause };
    if (isDead) log.error({ status: 'dead letter', ...fields });
    else log.warn({ status: 'event failed', ...fields });
  }

  #reportGap({ stream }: ConsumerCursorRow, page: EventFeedPage): void {
    const { name: consumer, source } = this.#plan;
    const { log } = this.#parts.scope;

    const hasNewStream = stream !== '' && stream !== page.stream;
    if (hasNewStream) {
      log.warn({ consumer, error: `${source} has a new database, whose events are read from the start.` });
    }

    if ((page.lost ?? 0) > 0) {
      const error = `${source} has lost ${page.lost} events that this consumer has already read.`;
      log.error({ status: 'consumer ahead of its producer', consumer, error });
    }

    if (page.missed !== 0) {
      const error = `${source} deleted ${page.missed} events after it forgot this consumer.`;
      log.error({ consumer, error });
    }
  }

  #endOutage(): void {
    const { log } = this.#parts.scope;
    if (this.#outage?.isLogged) log.info('consuming events again', { consumer: this.#plan.name });
    this.#outage = undefined;
  }

  /** A short outage is not logged: services that start together do not find each other at once. */
  #reportOutage(error: unknown): void {
    const { host, log } = this.#parts.scope;
    this.#outage ??= { sinceMs: host.clock.nowMs(), isLogged: false };
    if (this.#outage.isLogged) return;

    const durationMs = host.clock.nowMs() - this.#outage.sinceMs;
    if (durationMs < limits.outageMs) return;

    this.#outage.isLogged = true;
    log.warn({ status: 'not consuming events', consumer: this.#plan.name, of: this.#plan.source, error });
  }

  #nowMs(): number {
    return Math.floor(this.#parts.scope.host.clock.wallMs());
  }
}

function isSamePosition(one: ConsumerCursorRow, other: ConsumerCursorRow): boolean {
  return one.position === other.position && one.stream === other.stream && one.mark === other.mark;
}

function changesCursor(page: EventFeedPage, row: ConsumerCursorRow): boolean {
  const { next: position, stream, mark = row.mark, lost = 0 } = page;
  return lost > 0 || !isSamePosition(row, { ...row, position, stream, mark });
}
