import { alignedPeriodMs } from '../../../foundation/host/index.ts';
import type { Schema } from '../../../foundation/schema/index.ts';
import { IdleBackoff } from '../../background/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import type { EventType } from '../event.ts';
import { limits } from '../limits.ts';
import type { EventFeedPage, EventFeedRequest, EventLogStatus } from '../wire.ts';
import { EventLog, type SequencedEventBatch } from './log.ts';
import { outboxWriter } from './outbox.ts';
import { ConsumerPositionTracker } from './readers.ts';

interface Waiter {
  /** Identifies the history of the log that the consumer has caught up with (see `Mark`). */
  readonly mark: string;
  readonly head: number;
  end(batch?: SequencedEventBatch): void;
  fail(error: unknown): void;
}

/** Serves a service's events to long-polling consumers, and deletes those that are old and read. */
export class EventProducer {
  readonly readers: ConsumerPositionTracker;
  readonly #log: EventLog;
  readonly #names: readonly string[];
  readonly #context: ServiceContext;
  readonly #waiters = new Set<Waiter>();
  readonly #backoff: IdleBackoff;
  #isWatching = false;
  /** Whether this instance has committed events since it last assigned positions. */
  #hasCommitted = false;
  /** Whether another instance has reported a commit since the log was last read. */
  #isSignalled = false;
  #wake: (() => void) | undefined;
  /**
   * The last time that polling found events which neither a local commit nor another instance's notification
   * had announced.
   */
  #activeAtMs = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  static async open(
    service: string,
    publishes: readonly EventType[],
    context: ServiceContext,
    inputSchemas: readonly Schema[] = [],
  ): Promise<EventProducer> {
    const producer = new EventProducer(service, publishes, context, inputSchemas);
    await producer.#log.open();
    return producer;
  }

  private constructor(
    service: string,
    publishes: readonly EventType[],
    context: ServiceContext,
    inputSchemas: readonly Schema[],
  ) {
    this.readers = new ConsumerPositionTracker(service, context);
    this.#log = new EventLog(service, context);
    this.#names = publishes.map(({ name }) => name);
    this.#context = context;
    this.#backoff = new IdleBackoff(context.host.clock, limits.idlePollMs, limits.idlePollMsMax);
    const { signals } = context.database;
    const topic = `events of ${service}`;
    signals?.listen(topic, () => {
      this.#isSignalled = true;
      this.#wake?.();
    });
    const committed = (): void => {
      signals?.send(topic);
      this.#hasCommitted = true;
      this.#wake?.();
    };
    const write = outboxWriter(context.database.status().system, publishes, context.host, inputSchemas);
    context.database.useOutbox({
      add: (tx, event, payloads) => {
        // The commit of `startTransaction()` is found only by polling, which must not have backed off.
        if (this.#backoff.noteWork()) this.#wake?.();
        return write(tx, event, payloads);
      },
      committed,
    });
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  async pull(pull: EventFeedRequest): Promise<EventFeedPage> {
    const log = this.#log;

    for (let mayWait = true; ; mayWait = false) {
      const isKnown = pull.stream === log.stream;
      if (!isKnown || pull.after > log.head) await log.refresh();

      const { stream, head, mark, trimmed } = log;
      const { start, lost } =
        pull.stream === stream ? await this.#startOf(pull, head, mark) : { start: 0, lost: 0 };
      const after = Math.max(start, trimmed);
      const committed = Math.min(after, Math.max(pull.committed ?? after, trimmed));

      if (mayWait) await this.readers.record(pull, committed, trimmed);
      if (mayWait && after >= head && lost === 0 && !this.#isClosed) {
        const batch = await this.#waitForEvents(mark, head, pull.waitMs);
        const fresh = batch && log.pageOf(batch, pull);
        if (fresh !== undefined) return fresh;
        continue;
      }

      const page = await log.read(pull, after, head);
      // The mark identifies the log's history. A failover between reading the mark and reading the page would
      // make the two inconsistent, so the mark is checked again.
      const isNews = page.next !== pull.after || mark !== pull.mark;
      if (!isNews || (await log.has(mark))) {
        return { stream, mark, lost, missed: pull.stream === stream ? after - start : 0, ...page };
      }
      await log.refresh();
    }
  }

  /** Returns where a consumer continues, which is further back if it has read events that were lost. */
  async #startOf(
    { consumer, after, mark = '' }: EventFeedRequest,
    head: number,
    newest: string,
  ): Promise<{ start: number; lost: number }> {
    const log = this.#log;
    const isShared = mark === newest || (await log.has(mark));
    const start = isShared ? after : await log.lastShared(mark, after);
    const lost = start > head && (await log.skipTo(start)) ? start - head : after - start;
    if (lost > 0) {
      const error = `${consumer} has read ${lost} events that the database no longer has. Was it restored?`;
      this.#context.log.error({ status: 'event log behind', error });
    }
    return { start, lost };
  }

  async status(): Promise<EventLogStatus> {
    const log = this.#log;
    // Positions are assigned here, because otherwise that happens only while a consumer is waiting.
    let isPending = await log.refresh();
    for (let count = 0; isPending && count < limits.scanMax; count += limits.batchMax) {
      isPending = (await log.sequence()).isFull;
    }
    const nowMs = this.#context.host.clock.wallMs();
    const subscribers = (await this.readers.list()).map(async ({ consumer, position }) => {
      const lag = Math.max(0, log.head - position);
      const createdMs = lag === 0 ? undefined : await log.createdAfter(position);
      return { consumer, lag, lagMs: Math.max(0, Math.round(nowMs - (createdMs ?? nowMs))) };
    });
    const { head, trimmed } = log;
    return {
      names: this.#names,
      head,
      retained: head - trimmed,
      ...(isPending && { isNumbering: true }),
      subscribers: await Promise.all(subscribers),
    };
  }

  /** Deletes the events that are older than `retentionMs` and that every known consumer has read. */
  async trim(retentionMs: number): Promise<void> {
    const { host, log } = this.#context;
    let unread = 0;
    for (let count = 1; count > 0 && !this.#isClosed;) {
      const positions = (await this.readers.list()).map(({ position }) => position);
      count = await this.#log.trim(
        Math.min(this.#log.head, ...positions),
        host.clock.wallMs() - retentionMs,
      );
      if (positions.length === 0) unread += count;
    }
    if (unread > 0) log.warn('events expired without any consumer', { count: unread });
  }

  close(): void {
    this.#isClosed = true;
    for (const waiter of this.#waiters) waiter.end();
    this.#wake?.();
  }

  #waitForEvents(mark: string, head: number, waitMs: number): Promise<SequencedEventBatch | undefined> {
    return new Promise((resolve, reject) => {
      const end = (batch?: SequencedEventBatch): void => {
        timer.cancel();
        this.#waiters.delete(waiter);
        resolve(batch);
      };
      const fail = (error: unknown): void => {
        reject(error);
        end();
      };
      const waiter = { mark, head, end, fail };
      const timer = this.#context.host.clock.setTimer(Math.min(waitMs, limits.idleWaitMs), end);
      this.#waiters.add(waiter);
      if (!this.#isWatching) void this.#watch();
    });
  }

  /**
   * One loop serves all waiting consumers. It wakes on a local commit or on another instance's notification,
   * and polls for unannounced commits.
   */
  async #watch(): Promise<void> {
    const log = this.#log;
    const {
      host: { clock },
      database,
    } = this.#context;

    this.#isWatching = true;
    while (this.#waiters.size > 0) {
      const before = log.head;
      const hasCommitted = this.#hasCommitted;
      const isListening = database.signals?.isListening() === true;
      const isExpected = isListening && (hasCommitted || this.#isSignalled);

      this.#hasCommitted = false;
      this.#isSignalled = false;

      let batch: SequencedEventBatch | undefined;
      try {
        if (hasCommitted || (await log.refresh())) batch = await log.sequence();
        if (batch?.isFull) this.#hasCommitted = true;
      } catch (error) {
        for (const waiter of this.#waiters) waiter.fail(error);
      }

      if (log.head > before) this.#backoff.noteWork();
      if (log.head > before && !isExpected) this.#activeAtMs = clock.nowMs();
      for (const waiter of this.#waiters)
        if (waiter.head !== log.head || waiter.mark !== log.mark) waiter.end(batch);
      if (this.#hasCommitted || this.#isSignalled || this.#waiters.size === 0) continue;

      const isIdle = clock.nowMs() - this.#activeAtMs > limits.idleAfterMs;
      const { promise, resolve } = Promise.withResolvers<void>();
      const idleMs = isListening ? limits.listeningPollMs : this.#backoff.periodMs;
      const timer = clock.setTimer(isIdle ? alignedPeriodMs(clock, idleMs) : limits.pollMs, resolve);
      this.#wake = resolve;
      await promise;
      timer.cancel();
    }

    this.#isWatching = false;
  }
}
