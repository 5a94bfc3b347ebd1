import pg from 'pg';
import type { Clock } from '../../../foundation/host/index.ts';
import { limits } from '../limits.ts';
import { PostgresConnection } from './connection.ts';

export interface PoolOptions {
  readonly clock: Clock;
  readonly statementTimeoutMs: number;
}

/** Connections to one server. */
export class ConnectionPool {
  readonly #pool: pg.Pool;
  readonly #connections = new Map<pg.ClientBase, PostgresConnection>();

  constructor(url: string, sizeMax: number, { clock, statementTimeoutMs }: PoolOptions) {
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
        const connection = new PostgresConnection(client, clock, timeoutMs);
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
