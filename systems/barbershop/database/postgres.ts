import type { Pool, PoolClient, QueryConfig } from 'pg';
import {
  type Database,
  databaseAway,
  type Row,
  type Statement,
  type Steps,
  type Value,
} from './database.ts';
import { limits } from './limits.ts';

/** Taken by each transaction that is to be the only one; any number that others are unlikely to use. */
const exclusiveLock = 4_023_985_117;
/** int8, which the client gives as text otherwise: ours all fit into a number. */
const wideOid = 20;

/** A database on a PostgreSQL server: `postgres://user:password@host:5432/name`. */
export async function openPostgres(url: string): Promise<Database> {
  // Loaded only where it is used: it costs start-up time.
  const { default: pg } = await import('pg');
  const pool = new pg.Pool({
    connectionString: url,
    // What is asked at once is sent at once, and answered in its order.
    pipeline: true,
    max: limits.connectionsMax,
    connectionTimeoutMillis: limits.connectTimeoutMs,
    statement_timeout: limits.statementTimeoutMs,
    idle_in_transaction_session_timeout: limits.idleInTransactionMaxMs,
    query_timeout: limits.statementTimeoutMs + 1_000,
    types: {
      getTypeParser: ((oid: number, format: 'text') =>
        oid === wideOid ? Number : pg.types.getTypeParser(oid, format)) as typeof pg.types.getTypeParser,
    },
  });
  // A connection that breaks while nobody uses it is replaced by the next one.
  pool.on('error', () => {});
  // Of one that is lent out the pool hears nothing: its queries fail, and the event would end the process.
  pool.on('connect', (client) => client.on('error', () => {}));
  return new PostgresDatabase(pool);
}

class PostgresDatabase implements Database {
  readonly spelling = { id: 'INTEGER GENERATED ALWAYS AS IDENTITY PRIMARY KEY', wide: 'BIGINT' };
  readonly #pool: Pool;
  /** Of the statements that come many at a time: as many as the program has texts of them. */
  readonly #names = new Map<string, string>();

  constructor(pool: Pool) {
    this.#pool = pool;
  }

  async query(sql: string, ...values: readonly Value[]): Promise<readonly Row[]> {
    try {
      return (await this.#pool.query<Row>(sql, [...values])).rows;
    } catch (error) {
      throw isAway(error) ? databaseAway(error) : error;
    }
  }

  async exclusively<T>(steps: Steps<T>, first: readonly Statement[] = []): Promise<T> {
    let client: PoolClient | undefined;
    try {
      client = await this.#pool.connect();
      const ask = async (query: QueryConfig): Promise<readonly Row[]> =>
        (await (client as PoolClient).query<Row>(query)).rows;
      const [, , ...rows] = await Promise.all([
        ask({ text: 'BEGIN' }),
        ask({ text: 'SELECT pg_advisory_xact_lock($1)', values: [exclusiveLock] }),
        ...first.map((each) => ask({ ...queryOf(each), name: this.#nameOf(each) })),
      ]);
      const running = steps(rows);
      let step = running.next();
      while (step.done !== true) step = running.next(await ask(queryOf(step.value)));
      await client.query('COMMIT');
      client.release();
      return step.value;
    } catch (error) {
      // Closed, not used again: that ends its transaction whatever state it is in.
      client?.release(true);
      throw isAway(error) ? databaseAway(error) : error;
    }
  }

  /** Nobody reads what PostgreSQL does not have on its disk. */
  async settled(): Promise<void> {}

  close(): Promise<void> {
    return this.#pool.end();
  }

  /** A connection plans what has a name only once. */
  #nameOf({ sql }: Statement): string {
    const name = this.#names.get(sql) ?? `statement ${this.#names.size + 1}`;
    this.#names.set(sql, name);
    return name;
  }
}

const queryOf = ({ sql, values = [] }: Statement): QueryConfig => ({ text: sql, values: [...values] });

/**
 * Whether the server is the trouble and not the statement: classes of SQLSTATE for connections, conflicts
 * between transactions, resources and operators, and the code for one that was idle for too long (PostgreSQL,
 * appendix A); without one it never answered.
 */
function isAway(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  // Not by the look of the code: EPIPE has five letters too.
  const isOfServer = 'severity' in error && 'code' in error;
  return isOfServer ? /^(08|25P03|28|3D|40|53|55|57|58)/.test(String(error.code)) : isOfNetwork(error);
}

const isOfNetwork = (error: Error): boolean =>
  'errno' in error ||
  error instanceof AggregateError ||
  /timeout|terminated|ended|not queryable/i.test(error.message);
