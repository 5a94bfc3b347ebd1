import { hash } from 'node:crypto';
import type { NotificationRelay } from '../../application/service/index.ts';
import type { Timer } from '../../foundation/host/index.ts';
import { outsideRequestContext } from '../../network/calls/serving/index.ts';
import type { Database } from '../../storage/database/index.ts';
import type { CoordinationSchema, CoordinationTables } from './coordination-tables.ts';
import { limits } from './limits.ts';

interface Watched {
  readonly wakers: Set<() => void>;
  /** The last seen value of the token in the topic's row. Each notification changes the token. */
  token: string | undefined;
}

const signalTopic = 'notifications';

/**
 * Carries notifications between `holdfast serve` processes through the database. A topic has one row, and
 * each notification gives it a new token. A process reads the rows of the topics that it watches, and wakes
 * the watchers of those that have changed.
 */
export class DatabaseNotificationBus {
  readonly #tables: CoordinationTables;
  readonly #watched = new Map<string, Watched>();
  readonly #unsent = new Set<string>();
  #sending: Promise<void> | undefined;
  #listensAt: Database<CoordinationSchema> | undefined;
  #isPolling = false;
  #isSignalled = false;
  #timer: Timer | undefined;
  #sweptAtMs = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  constructor(tables: CoordinationTables) {
    this.#tables = tables;
  }

  relayFor(service: string): NotificationRelay {
    // Topics are stored as hashes, because a topic may contain characters that a database cannot store.
    const keyOf = (topic: string): string => hash('sha256', JSON.stringify([service, topic]), 'base64url');
    return {
      send: (topic) => outsideRequestContext(() => this.#send(keyOf(topic))),
      subscribe: (topic, wake) => outsideRequestContext(() => this.#subscribe(keyOf(topic), wake)),
    };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    await this.#sending;
  }

  #send(topic: string): void {
    if (this.#isClosed || this.#unsent.size >= limits.unsentTopicsMax) return;
    this.#unsent.add(topic);
    this.#sending ??= this.#storeAll();
  }

  /**
   * Stores pending topics with one statement in flight at a time. Each statement batches the topics that were
   * notified while the previous statement ran.
   */
  async #storeAll(): Promise<void> {
    while (this.#unsent.size > 0) {
      const topics = [...this.#unsent].slice(0, limits.topicsPerStatementMax);
      for (const topic of topics) this.#unsent.delete(topic);
      await this.#store(topics).catch((error: unknown) =>
        this.#tables.report('notifications not sent', error),
      );
    }
    this.#sending = undefined;
  }

  async #store(topics: readonly string[]): Promise<void> {
    const { clock, random } = this.#tables.host;
    const database = await this.#open();
    const token = Buffer.from(random.bytes(9)).toString('base64url');
    const sentMs = Math.floor(clock.wallMs());

    // All processes write rows in the same order, which avoids deadlocks.
    await database
      .insertInto('holdfast_notifications')
      .values(topics.toSorted().map((topic) => ({ topic, token, sent_ms: sentMs })))
      .onConflict((conflict) => conflict.column('topic').doUpdateSet({ token, sent_ms: sentMs }))
      .execute();
    database.signals?.send(signalTopic);

    if (clock.nowMs() - this.#sweptAtMs < limits.notificationKeptMs) return;
    this.#sweptAtMs = clock.nowMs();
    const expiredMs = sentMs - limits.notificationKeptMs;
    await database.deleteFrom('holdfast_notifications').where('sent_ms', '<', expiredMs).execute();
  }

  #subscribe(topic: string, wake: () => void): () => void {
    const watched = this.#watched.get(topic) ?? { wakers: new Set(), token: undefined };
    this.#watched.set(topic, watched);
    watched.wakers.add(wake);
    if (this.#timer === undefined) void this.#poll();

    return () => {
      watched.wakers.delete(wake);
      if (watched.wakers.size === 0) this.#watched.delete(topic);
    };
  }

  async #poll(): Promise<void> {
    if (this.#isPolling || this.#isClosed) return;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#watched.size === 0) return;

    this.#isPolling = true;
    this.#isSignalled = false;
    await this.#wakeChanged().catch((error: unknown) => {
      if (!this.#isClosed) this.#tables.report('notifications not read', error);
    });
    this.#isPolling = false;
    if (this.#isClosed) return;

    const hasSignals = this.#listensAt?.signals?.isListening() === true;
    const pauseMs = hasSignals ? limits.signalledNotificationPollMs : limits.notificationPollMs;
    this.#timer = this.#tables.host.clock.setTimer(
      this.#isSignalled ? 0 : pauseMs,
      () => void this.#poll(),
    );
  }

  async #wakeChanged(): Promise<void> {
    const database = await this.#open();
    const topics = [...this.#watched.keys()];

    for (let start = 0; start < topics.length; start += limits.topicsPerStatementMax) {
      const some = topics.slice(start, start + limits.topicsPerStatementMax);
      const select = database.selectFrom('holdfast_notifications').select(['topic', 'token']);

      for (const { topic, token } of await select.where('topic', 'in', some).execute()) {
        const watched = this.#watched.get(topic);
        if (watched === undefined || watched.token === token) continue;
        watched.token = token;
        for (const wake of watched.wakers) wake();
      }
    }
  }

  async #open(): Promise<Database<CoordinationSchema>> {
    const database = await this.#tables.open();
    if (this.#listensAt === database) return database;

    this.#listensAt = database;
    database.signals?.listen(signalTopic, () => {
      this.#isSignalled = true;
      void this.#poll();
    });
    return database;
  }
}
