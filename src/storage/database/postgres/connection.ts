import pg from 'pg';
import type { Clock, Timer } from '../../../foundation/host/index.ts';
import type { Statement } from '../engine.ts';
import { limits } from '../limits.ts';
import { type Opening, OpeningQuery } from './opening-query.ts';

/** DATE, TIMESTAMP, TIMESTAMPTZ and INTERVAL, their arrays, and NUMERIC[]: Drizzle parses their text. */
const unparsedTypes: ReadonlySet<number> = new Set([1082, 1114, 1184, 1186, 1182, 1115, 1185, 1187, 1231]);
const rawTypes = {
  getTypeParser: (oid: number): unknown => (unparsedTypes.has(oid) ? String : pg.types.getTypeParser(oid)),
};

/** A pooled connection. Statements are pipelined: each is sent without waiting for earlier responses. */
export class PostgresConnection {
  /** On a replica, the highest WAL position seen here. A restart may lower it, but ends the connection. */
  replayedLsn = -1n;
  /** Why the connection broke. */
  failure: Error | undefined;
  readonly #client: pg.PoolClient & pg.Client;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  #sent = 0;
  #isWaiting = false;
  #responseDueMs = 0;
  /** One timer for all statements, which is cheaper than `pg`'s timer for each. */
  #watchdog: Timer | undefined;

  constructor(client: pg.ClientBase, clock: Clock, timeoutMs: number) {
    this.#client = client as pg.PoolClient & pg.Client;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    // Without a listener the event would end the process.
    client.on('error', (error) => {
      this.failure ??= error;
    });
    client.once('end', () => this.#watchdog?.cancel());
  }

  /** Runs exactly one statement. It has no name, since named statements break behind a pooler. */
  query(
    { sql, parameters, rawRows }: Statement,
    timeoutMs = this.#timeoutMs,
    opening?: Opening,
  ): Promise<pg.QueryResult> {
    if (rawRows !== undefined) {
      const rowMode = rawRows === 'arrays' ? 'array' : undefined;
      const raw = { text: sql, queryMode: 'extended', rowMode, types: rawTypes };
      return this.#send(raw, parameters, timeoutMs, opening);
    }
    if (opening !== undefined) return this.#send(sql, parameters, timeoutMs, opening);
    // Without parameters `pg` would use the simple protocol, which accepts several statements.
    const query = parameters.length > 0 ? sql : { text: sql, queryMode: 'extended' };
    return this.#send(query, parameters, timeoutMs);
  }

  /** Runs statements without parameters, and returns the first row of the last. */
  async command<Row>(text: string, timeoutMs = this.#timeoutMs): Promise<Row> {
    const result = await this.#send(text, [], timeoutMs);
    return (Array.isArray(result) ? result.at(-1) : result).rows[0];
  }

  /** Detects a pooler or a proxy, which gives the client a process id other than the server's. */
  async isProxied(): Promise<boolean> {
    const { pid } = await this.command<{ pid: number }>('SELECT pg_backend_pid() AS pid');
    return pid !== (this.#client as { processID?: number }).processID;
  }

  /** Returns the connection to its pool, or closes it if it is broken or its state is unknown. */
  release(isBroken = false): void {
    if (isBroken) this.abort();
    this.#client.release(isBroken || this.failure !== undefined);
  }

  /** Fails all statements in flight without waiting for the server. */
  abort(error?: Error): void {
    this.#client.connection.stream.destroy(error);
  }

  #send(
    query: string | object,
    parameters: readonly unknown[],
    timeoutMs: number,
    opening?: Opening,
  ): Promise<pg.QueryResult> {
    if (this.failure !== undefined) return Promise.reject(this.failure);
    this.#isWaiting = true;
    const number = ++this.#sent;
    this.#responseDueMs = this.#clock.nowMs() + timeoutMs;
    if (this.#watchdog === undefined) this.#watch();
    return new Promise((resolve, reject) => {
      const callback = (error: Error | null, result: pg.QueryResult): void => {
        // Responses come in order.
        if (number === this.#sent) this.#isWaiting = false;
        if (error) reject(error);
        else resolve(result);
      };
      if (opening === undefined) this.#client.query(query as string, parameters as unknown[], callback);
      else {
        const config = typeof query === 'string' ? { text: query } : query;
        this.#client.query(new OpeningQuery(opening, { ...config, values: parameters, callback }));
      }
    });
  }

  #watch(): void {
    this.#watchdog = this.#clock.setTimer(limits.watchdogMs, () => {
      this.#watchdog = undefined;
      if (!this.#isWaiting) return;
      if (this.#clock.nowMs() < this.#responseDueMs) this.#watch();
      else this.abort(new Error('Connection terminated: the server did not respond in time'));
    });
  }
}
