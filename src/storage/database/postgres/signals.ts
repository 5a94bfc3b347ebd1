import { after, type Clock, type Timer } from '../../../foundation/host/index.ts';
import { doublingMs, ignore } from '../../../foundation/std/index.ts';
import type { CrossInstanceNotifier } from '../engine.ts';
import { limits } from '../limits.ts';
import type { PostgresHostGroup } from './cluster.ts';
import type { PostgresConnection } from './connection.ts';

const channel = 'holdfast';

/**
 * Sends wake-up signals between instances with LISTEN and NOTIFY, on the primary's health check connection.
 * NOTIFY is never part of a transaction that writes, because it holds a server-wide lock until the commit is
 * flushed.
 */
export class PostgresCrossInstanceNotifier implements CrossInstanceNotifier {
  readonly #cluster: PostgresHostGroup;
  readonly #clock: Clock;
  readonly #receivers = new Map<string, () => void>();
  readonly #unsent = new Set<string>();
  #isSending = false;
  /** The connection that was last seen listening. */
  #listener: PostgresConnection | undefined;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(cluster: PostgresHostGroup, clock: Clock) {
    this.#cluster = cluster;
    this.#clock = clock;
  }

  isListening(): boolean {
    return this.#listener !== undefined && this.#listener.failure === undefined;
  }

  listen(topic: string, receive: () => void): void {
    const isFirst = this.#receivers.size === 0;
    this.#receivers.set(topic, receive);
    if (isFirst) void this.#keepListening();
  }

  send(topic: string): void {
    // Skip the signal if this instance cannot listen, as behind a pooler, because the other instances cannot
    // listen either.
    if (!this.isListening()) return;
    this.#unsent.add(topic);
    if (!this.#isSending) void this.#sendAll();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  async #keepListening(): Promise<void> {
    this.#listener = await this.#onPrimary(async (connection) => {
      if (connection.isProxied) return undefined;
      if (!connection.isListening)
        await connection.listen(channel, (topic) => this.#receivers.get(topic)?.());
      return connection;
    }).catch(() => undefined);
    if (!this.#isClosed)
      this.#timer = this.#clock.setTimer(limits.probeMs, () => void this.#keepListening());
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true;
    let sentCount = 0;

    // The loop also visits topics that are added while it runs.
    for (const topic of this.#unsent) {
      this.#unsent.delete(topic);
      const statement = { sql: 'SELECT pg_notify($1, $2)', parameters: [channel, topic] };
      const options = { timeoutMs: limits.connectTimeoutMs, isRetried: true };
      await this.#onPrimary((connection) => connection.query(statement, options)).catch(ignore);
      await after(this.#clock, doublingMs(limits.signalMs, sentCount, limits.signalMsMax));
      sentCount += 1;
    }

    this.#isSending = false;
  }

  async #onPrimary<T>(work: (connection: PostgresConnection) => Promise<T>): Promise<T> {
    return this.#cluster.primary('write').withControlConnection(work);
  }
}
