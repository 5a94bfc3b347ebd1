import pg from 'pg';
import type { Statement } from '../engine.ts';
import { limits } from '../limits.ts';

/** A pooled connection. Statements are pipelined: each is sent without waiting for earlier responses. */
export class PostgresConnection {
  /** On a replica, the highest WAL position seen here. A restart may lower it, but ends the connection. */
  replayedLsn = -1n;
  /** Why the connection broke. */
  failure: Error | undefined;
  readonly #client: pg.PoolClient;
  readonly #timeoutMs: number;

  constructor(client: pg.PoolClient, timeoutMs: number) {
    this.#client = client;
    this.#timeoutMs = timeoutMs;
    // Without a listener the event would end the process.
    client.on('error', (error) => {
      this.failure ??= error;
    });
  }

  /** Runs exactly one statement. It has no name, since named statements break behind a pooler. */
  query({ sql, parameters }: Statement, timeoutMs = this.#timeoutMs): Promise<pg.QueryResult> {
    return this.#send({ text: sql, values: parameters, queryMode: 'extended', query_timeout: timeoutMs });
  }

  /** Runs statements without parameters, and returns the first row of the last. */
  async command<Row>(text: string, timeoutMs = this.#timeoutMs): Promise<Row> {
    const result = await this.#send({ text, query_timeout: timeoutMs });
    return (Array.isArray(result) ? result.at(-1) : result).rows[0];
  }

  /** Returns the connection to its pool, or closes it if it is broken or its state is unknown. */
  release(isBroken = false): void {
    if (isBroken) this.abort();
    this.#client.release(isBroken || this.failure !== undefined);
  }

  /** Fails all statements in flight without waiting for the server. */
  abort(): void {
    (this.#client as unknown as pg.Client).connection.stream.destroy();
  }

  #send(config: object): Promise<pg.QueryResult> {
    if (this.failure !== undefined) return Promise.reject(this.failure);
    return this.#client.query(config as pg.QueryConfig);
  }
}

/** Connections to one server. */
export class ConnectionPool {
  readonly #pool: pg.Pool;
  readonly #connections = new Map<pg.ClientBase, PostgresConnection>();

  constructor(url: string, sizeMax: number, statementTimeoutMs: number) {
    // As startup parameters, PgBouncer would refuse these.
    const settings =
      `SET statement_timeout = ${statementTimeoutMs}; ` +
      `SET idle_in_transaction_session_timeout = ${limits.idleInTransactionMsMax}`;
    this.#pool = new pg.Pool({
      connectionString: url,
      pipeline: true,
      max: sizeMax,
      connectionTimeoutMillis: limits.connectTimeoutMs,
      types: { getTypeParser },
      onConnect: async (client) => {
        const timeoutMs = statementTimeoutMs + limits.responseGraceMs;
        const connection = new PostgresConnection(client as pg.PoolClient, timeoutMs);
        this.#connections.set(client, connection);
        client.once('end', () => this.#connections.delete(client));
        await connection.command(settings, limits.connectTimeoutMs);
      },
    });
    // The pool discards an idle connection that breaks.
    this.#pool.on('error', () => {});
  }

  async acquire(): Promise<PostgresConnection> {
    const client = await this.#pool.connect();
    const connection = this.#connections.get(client);
    if (connection !== undefined) return connection;
    client.release(true);
    throw new Error('Connection terminated unexpectedly');
  }

  /** Closes all present connections, including those in use. */
  reset(): void {
    for (const connection of this.#connections.values()) connection.abort();
  }

  /** Resolves when the connections in use have been released. */
  async close(): Promise<void> {
    if (!this.#pool.ending) await this.#pool.end();
  }
}

const getTypeParser = ((oid: number, format: 'text') =>
  oid === pg.types.builtins.INT8
    ? parseBigint
    : pg.types.getTypeParser(oid, format)) as typeof pg.types.getTypeParser;

/** BIGINT and COUNT(*) are numbers, as on SQLite, which also refuses a value that would be rounded. */
function parseBigint(text: string): number {
  const value = Number(text);
  if (Number.isSafeInteger(value)) return value;
  throw new RangeError(`${text} is too large to be represented as a JavaScript number: cast it to TEXT.`);
}
