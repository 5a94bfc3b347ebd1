import type { Kysely } from 'kysely';
import { decodePayload, describeFieldProblems } from '../../../foundation/schema/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { mayBatchInOneTransaction } from '../../background/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import type { ResolvedConsumerConfig } from '../options.ts';
import { type EventTableSchema, eventTables, inEventTablesTransaction } from '../schema.ts';
import type { StoredEvent } from '../wire.ts';
import { StaleCursorError } from './store.ts';

/** Records that the first `count` events have been handled. */
export type RecordHandledEvents = (tx: Kysely<EventTableSchema>, count: number) => Promise<void>;

/** The first `count` events are committed. `failure`, if set, is the error of the next event. */
export interface EventBatchDeliveryResult {
  readonly count: number;
  readonly failure?: { readonly error: unknown } | undefined;
}

/** Runs a consumer's handler on batches of events. */
export class EventBatchDeliverer {
  /** The maximum number of events that one call of `deliver` may handle. */
  readonly batchLengthMax: number;
  readonly #plan: ResolvedConsumerConfig;
  readonly #scope: ServiceContext;
  #runningAttempt: AbortController | undefined;

  constructor(plan: ResolvedConsumerConfig, scope: ServiceContext) {
    this.#plan = plan;
    this.#scope = scope;

    const isSqlite = scope.database.status().system === 'sqlite';
    const needsOwnTransaction = plan.isTransactional && !mayBatchInOneTransaction(plan, isSqlite);
    this.batchLengthMax = needsOwnTransaction ? 1 : limits.batchMax;
  }

  /** Aborts the signal of the handler that is running. */
  abort(reason: Error): void {
    this.#runningAttempt?.abort(reason);
  }

  /**
   * Handles and commits as many events as fit into one batch. Rejects for a failure that no event has caused.
   */
  async deliver(
    events: readonly StoredEvent[],
    commit: RecordHandledEvents,
  ): Promise<EventBatchDeliveryResult> {
    if (this.#plan.isTransactional && events.length > 0) {
      return this.#inTransaction(events.slice(0, this.batchLengthMax), commit);
    }

    const delivered = await this.#handleEach(events, {});
    if (delivered.count > 0 || events.length === 0) {
      await inEventTablesTransaction(this.#scope.database, (tx) => commit(tx, delivered.count));
    }
    return delivered;
  }

  /**
   * A failure rolls back the whole batch, so the batch is shortened until its first event is the one that
   * fails.
   */
  async #inTransaction(
    events: readonly StoredEvent[],
    commit: RecordHandledEvents,
  ): Promise<EventBatchDeliveryResult> {
    let last: EventBatchDeliveryResult | undefined;
    try {
      const hooks = { kind: `consumer ${this.#plan.name}` };
      return await this.#scope.database.transaction().executeWith(hooks, async (tx) => {
        last = await this.#handleEach(events, { tx });
        if (last.failure !== undefined) throw last.failure.error;
        await commit(eventTables(tx), last.count);
        return last;
      });
    } catch (error) {
      if (last === undefined || error instanceof StaleCursorError) throw error;
      // If the commit failed, any of the handlers may have caused it.
      const size = last.failure === undefined ? Math.floor(last.count / 2) : last.count;
      return size === 0
        ? { count: 0, failure: { error } }
        : this.#inTransaction(events.slice(0, size), commit);
    }
  }

  async #handleEach(
    events: readonly StoredEvent[],
    extraContext: object,
  ): Promise<EventBatchDeliveryResult> {
    const { host, handleMessage } = this.#scope;
    const endMs = host.clock.nowMs() + limits.batchMs;
    let count = 0;
    for (const event of events) {
      try {
        await handleMessage({ name: event.name, traceparent: event.trace }, () =>
          this.#handle(event, extraContext),
        );
      } catch (error) {
        return { count, failure: { error } };
      }
      count += 1;
      if (host.clock.nowMs() >= endMs) break;
    }
    return { count };
  }

  async #handle({ id, name, key, payload, created }: StoredEvent, extraContext: object): Promise<void> {
    const { types, run, timeoutMs } = this.#plan;
    const type = types.get(name);
    if (type === undefined) throw new Error(`The consumer no longer lists ${name}.`);
    const checked = await decodePayload(type.payload, payload);
    if (checked.problems !== undefined) {
      throw new Error(`The payload does not match the schema: ${describeFieldProblems(checked.problems)}`);
    }

    const attempt = new AbortController();
    const { signal } = attempt;
    const context = Object.assign(Object.create(this.#scope), { signal }, this.#scope, extraContext);
    const handled = run({ id, name, key, payload: checked.value, publishedAtMs: created }, context);

    const { promise, resolve, reject } = Promise.withResolvers<unknown>();
    const timer = this.#scope.host.clock.setTimer(timeoutMs, () => {
      const timeout = new HoldfastError(
        'deadline_exceeded',
        `The handler did not finish within ${timeoutMs} ms.`,
      );
      reject(timeout);
      attempt.abort(timeout);
    });
    Promise.resolve(handled).then(resolve, reject);

    this.#runningAttempt = attempt;
    await promise.finally(() => {
      timer.cancel();
      this.#runningAttempt = undefined;
    });
  }
}
