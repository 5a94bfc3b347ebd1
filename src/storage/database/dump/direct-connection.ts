import type { Clock } from '../../../foundation/host/index.ts';
import { describeError, HoldfastError, must } from '../../../foundation/std/index.ts';
import { DatabaseUnavailable } from '../errors.ts';
import { limits } from '../limits.ts';
import { PostgresHostGroup } from '../postgres/cluster.ts';
import type { PostgresConnection } from '../postgres/connection.ts';
import { restoreMarksSql } from '../postgres/placement/restore-marks.ts';
import type { Query } from '../postgres/placement/survey.ts';
import { ConnectionPool } from '../postgres/pool.ts';
import type { PostgresUrlSettings } from '../postgres/url.ts';

/** The variable with the URL of the server itself, for a `DATABASE_URL` that leads to a pooler. */
export const directUrlVariable = 'DIRECT_DATABASE_URL';

export interface DatabaseFacts {
  readonly name: string;
  /** Tells whether two URLs lead to one database. */
  readonly identity: string;
  /** The major version. */
  readonly serverVersion: number;
  /** The tables and views, without those of PostgreSQL and of its extensions. */
  readonly tableCount: number;
  readonly schemas: readonly string[];
  readonly restoreMarks: readonly string[];
  readonly mayCreateTables: boolean;
}

const factsSql = `SELECT current_database() AS name,
  extract(epoch FROM pg_postmaster_start_time()) || '/' || current_database() AS identity,
  current_setting('server_version_num')::int / 10000 AS "serverVersion",
  (SELECT count(*)::int FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
    WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND nspname !~ '^(pg_|information_schema$)' AND NOT EXISTS
      (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
  ) AS "tableCount",
  ARRAY(SELECT nspname::text FROM pg_namespace) AS schemas,
  ${restoreMarksSql} AS "restoreMarks",
  has_database_privilege(current_database(), 'CREATE')
    OR coalesce(has_schema_privilege(current_schema(), 'CREATE'), false) AS "mayCreateTables"`;

/** One session on the primary, past any pooler. It may stay idle for as long as a dump takes. */
export class DirectConnection {
  readonly settings: PostgresUrlSettings;
  readonly #pool: ConnectionPool;
  readonly #connection: PostgresConnection;

  /**
   * `pg_dump` and `pg_restore` change the settings of their session, which a pooler would hand to a service.
   * So if `url` leads to one, `directUrl` is required. That is not tested: a proxy looks like a pooler.
   */
  static async open(url: string, directUrl: string | undefined, clock: Clock): Promise<DirectConnection> {
    let opened = await DirectConnection.#connect(url, 'DATABASE_URL', clock);
    if (opened.#connection.isProxied) {
      await opened[Symbol.asyncDispose]();
      if (!directUrl) throw poolerError();
      opened = await DirectConnection.#connect(directUrl, directUrlVariable, clock);
    }

    await opened.run('SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0');
    return opened;
  }

  static async #connect(url: string, variable: string, clock: Clock): Promise<DirectConnection> {
    const options = { clock, statementTimeoutMs: limits.statementTimeoutMs, poolSize: 1, log: undefined };
    let hosts: PostgresHostGroup | undefined;
    try {
      hosts = new PostgresHostGroup(url, options);
      await hosts.start();
      const { settings } = hosts.primary('read');
      const pool = new ConnectionPool(settings, options);
      return new DirectConnection(settings, pool, await pool.acquire());
    } catch (error) {
      const why = describeError(error instanceof DatabaseUnavailable ? error.cause : error);
      throw new HoldfastError('unavailable', `The database at ${variable} cannot be opened: ${why}`);
    } finally {
      await hosts?.close();
    }
  }

  private constructor(settings: PostgresUrlSettings, pool: ConnectionPool, connection: PostgresConnection) {
    this.settings = settings;
    this.#pool = pool;
    this.#connection = connection;
  }

  readonly query: Query = async <Row>(sql: string, ...parameters: unknown[]) => {
    const result = await this.#connection.query({ sql, parameters }, { timeoutMs: limits.migrationMsMax });
    return result.received as Row[];
  };

  /** Runs statements without parameters, and returns the first row of the last. */
  run<Row>(statements: string): Promise<Row> {
    return this.#connection.command(statements, limits.migrationMsMax);
  }

  async facts(): Promise<DatabaseFacts> {
    return must((await this.query<DatabaseFacts>(factsSql))[0], 'a row');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#connection.release(true);
    await this.#pool.close();
  }
}

const poolerError = (): HoldfastError =>
  new HoldfastError(
    'failed_precondition',
    'DATABASE_URL leads to a pooler or a proxy, whose connections pg_dump and pg_restore can spoil for the ' +
      `services. Set ${directUrlVariable} to the URL of the same database on the server itself.`,
  );
