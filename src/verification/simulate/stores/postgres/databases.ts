import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import pg from 'pg';
import { limits } from '../../primitives/limits.ts';
import { isPlatformTable } from '../../primitives/points.ts';
import { connectThroughParent } from '../../world/confinement/connections.ts';
import { isInPrivateNamespaces } from '../../world/confinement/namespaces.ts';
import { PostgresBackendConnection } from './backend.ts';
import { PostgresServerUnusableError } from './errors.ts';
import {
  createTableAccessFunctionsSql,
  watchedTablesSql,
  watchTablesSql,
  writingFunctionsSql,
} from './table-access.ts';
import { createVirtualTimeFunctionsSql } from './virtual-sql.ts';

const tables = `SELECT c.oid, c.oid::regclass::text AS name, pg_relation_size(c.oid) > 0 AS is_used,
  relname::text AS bare_name, pg_relation_size(c.oid) > ${limits.largeTableBytes} AS is_large,
  ARRAY(SELECT confrelid FROM pg_constraint WHERE conrelid = c.oid AND contype = 'f'
    UNION SELECT inhparent FROM pg_inherits WHERE inhrelid = c.oid) AS parents,
  (SELECT string_agg(quote_ident(attname), ', ') FROM pg_attribute
    WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '') AS columns
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind = 'r' AND nspname !~ '^(pg_|information_schema$|holdfast_snapshot$)'`;

/** Finds the databases that killed simulations left behind. Each name holds the pid of its creator. */
const abandoned = `SELECT datname FROM pg_database d
  WHERE datname ~ '^holdfast_sim_[0-9]+_[0-9a-f]{12}_[0-9]+$' AND NOT EXISTS (SELECT FROM pg_stat_activity a
    WHERE a.datid = d.oid OR a.pid::text = split_part(d.datname, '_', 3))`;

interface Table {
  readonly oid: number;
  readonly name: string;
  readonly columns: string;
  readonly is_used: boolean;
  readonly is_large: boolean;
  readonly bare_name: string;
  /** The tables whose truncation would empty this one too. */
  readonly parents: readonly number[];
}

interface RealDatabase {
  readonly name: string;
  readonly admin: pg.Client;
  readonly idle: PostgresBackendConnection[];
  /** The statements that bring back the rows of the snapshot, by table. */
  inserts?: ReadonlyMap<number, string>;
  /** The tables that report their changes from the snapshot on. That is done only beside a large table. */
  watched?: ReadonlySet<number>;
  /** Whether the admin's statements skip triggers and foreign keys. */
  skipsTriggers: boolean;
  isUsed: boolean;
}

/** The real databases of one simulation. They are created at their first use, and removed at its end. */
export class RealPostgresDatabases {
  /** The ParameterStatus values that the server sends to a new connection, such as its version. */
  readonly parameters = new Map<string, string>();
  /** The functions and procedures that may write, as of the snapshot. */
  readonly writingFunctions = new Set<string>();
  /** The large tables in which no run has changed a row. They need not be compared. */
  readonly dormantTables = new Set<string>();
  /** Counts the changes to each table. A table that no run has changed need not be restored. */
  readonly versions = new Map<string, number>();
  readonly #url: string;
  readonly #startMs: number;
  #prefix = '';
  #hasSnapshot = false;
  readonly #databases = new Map<string, RealDatabase>();
  readonly #created: string[] = [];
  readonly #backends: PostgresBackendConnection[] = [];
  #admin!: pg.Client;

  constructor(url: string, startMs: number) {
    this.#startMs = startMs;
    this.#url = url;
  }

  async open(): Promise<void> {
    this.#admin = await this.#connect(undefined);
    const [{ pid }] = (await this.#admin.query('SELECT pg_backend_pid() AS pid')).rows;
    this.#prefix = `holdfast_sim_${pid}_${randomBytes(6).toString('hex')}_`;

    // Errors are ignored, because another worker may be dropping the same databases.
    const { rows: leftovers } = await this.#admin.query(abandoned);
    for (const { datname } of leftovers)
      await this.#admin.query(`DROP DATABASE IF EXISTS ${datname}`).catch(() => {});
  }

  async acquire(database: string): Promise<PostgresBackendConnection> {
    const real = this.#databases.get(database) ?? (await this.#create(database));
    real.isUsed = true;

    const idle = real.idle.pop();
    if (idle !== undefined) return idle;

    const client = await this.#connect(real.name);
    const socket = client.connection.stream as Socket;
    const backend = new PostgresBackendConnection(socket, Reflect.get(client, 'processID'), database);
    this.#backends.push(backend);
    await backend.reset();
    return backend;
  }

  async release(backend: PostgresBackendConnection): Promise<void> {
    await backend.reset();
    this.#databases.get(backend.database)?.idle.push(backend);
  }

  /**
   * Resolves to the process ids of the backends that block `pid`. The list is empty if `pid` is not waiting
   * for a lock.
   */
  async blockersOf(pid: number): Promise<number[]> {
    const { rows } = await this.#admin.query('SELECT pg_blocking_pids($1) AS pids', [pid]);
    return rows[0].pids;
  }

  async advisoryLockKeysOf(pid: number): Promise<string[]> {
    const { rows } = await this.#admin.query(
      `SELECT concat_ws(' ', classid, objid, objsubid, mode) AS key FROM pg_locks
        WHERE locktype = 'advisory' AND granted AND pid = $1 ORDER BY 1`,
      [pid],
    );
    return rows.map(({ key }) => key);
  }

  async cancel(pid: number): Promise<void> {
    await this.#admin.query('SELECT pg_cancel_backend($1)', [pid]);
  }

  /**
   * Saves the current rows and sequences. Restoring them for each seed is quicker than migrating again.
   */
  async snapshot(): Promise<void> {
    this.#hasSnapshot = true;

    for (const real of this.#databases.values()) {
      const { admin } = real;
      const { rows: all } = await admin.query<Table>(tables);
      const { rows: functions } = await admin.query<{ name: string }>(writingFunctionsSql);
      for (const { name } of functions) this.writingFunctions.add(name);

      // Autovacuum updates statistics at unpredictable times, which changes query plans and so row order.
      const statements = all.map(({ name }) => `ALTER TABLE ${name} SET (autovacuum_enabled = false)`);
      const inserts = new Map<number, string>();
      for (const { oid, name, columns } of all.filter((table) => table.is_used)) {
        statements.push(`CREATE TABLE holdfast_snapshot.t${oid} AS SELECT ${columns} FROM ONLY ${name}`);
        inserts.set(
          oid,
          `t${oid} AS (INSERT INTO ${name} (${columns}) OVERRIDING SYSTEM VALUE
            TABLE holdfast_snapshot.t${oid})`,
        );
      }

      await admin.query(`CREATE SCHEMA holdfast_snapshot; ${statements.join('; ')};
        CREATE TABLE holdfast_snapshot.sequences AS SELECT format('%I.%I', schemaname, sequencename) AS name,
          coalesce(last_value, start_value) AS value, last_value IS NOT NULL AS is_called FROM pg_sequences`);

      real.inserts = inserts;

      const large = all.filter((table) => table.is_large && !isPlatformTable(table.bare_name));
      if (large.length === 0) continue;

      await admin.query(watchTablesSql);
      const { rows: watched } = await admin.query<{ oid: number }>(watchedTablesSql);
      real.watched = new Set(watched.map(({ oid }) => oid));
      for (const table of large) if (real.watched.has(table.oid)) this.dormantTables.add(table.bare_name);
    }
  }

  noteChanged(tables: Iterable<string>): void {
    for (const table of tables) {
      this.versions.set(table, (this.versions.get(table) ?? 0) + 1);
      this.dormantTables.delete(table);
    }
  }

  /** The tables that are as the snapshot found them, and that emptying the other tables leaves alone. */
  #intactTablesOf({ watched, skipsTriggers }: RealDatabase, all: readonly Table[]): Set<number> {
    const unchanged = all.filter(
      ({ oid, bare_name }) => watched?.has(oid) && !this.versions.has(bare_name),
    );
    const intact = new Set(unchanged.map(({ oid }) => oid));
    if (skipsTriggers) return intact;

    for (let size = -1; size !== intact.size;) {
      size = intact.size;
      for (const { oid, parents } of unchanged)
        if (parents.some((parent) => !intact.has(parent))) intact.delete(oid);
    }
    return intact;
  }

  /** Brings back the snapshot, with the rows in the same physical order each time. */
  async restore(): Promise<void> {
    if (!this.#hasSnapshot) return;

    const restore = async (real: RealDatabase): Promise<void> => {
      const { rows: all } = await real.admin.query<Table>(tables);
      const intact = this.#intactTablesOf(real, all);
      const filled = all.filter((table) => table.is_used && !intact.has(table.oid)).map(({ name }) => name);
      const isReferenced = all.some(
        ({ oid, parents }) => intact.has(oid) && parents.some((parent) => !intact.has(parent)),
      );
      if (filled.length > 0) await emptyTables(real.admin, filled, isReferenced);

      // All inserts are one statement, so foreign keys are checked only after every table is filled.
      const inserts = [...(real.inserts ?? [])].flatMap(([oid, insert]) => (intact.has(oid) ? [] : insert));
      const rows = inserts.length === 0 ? '' : `WITH ${inserts.join(', ')}`;
      const sequences = real.inserts
        ? 'SELECT setval(name, value, is_called) FROM holdfast_snapshot.sequences'
        : '';

      await real.admin.query(`${rows} ${sequences}`);
      real.isUsed = false;
    };

    const used = [...this.#databases.values()].filter(({ isUsed }) => isUsed);
    await Promise.all(used.map(restore));
  }

  async close(): Promise<void> {
    for (const backend of this.#backends) backend.close();
    for (const { admin } of this.#databases.values()) await admin.end();
    for (const name of this.#created)
      await this.#admin.query(`DROP DATABASE IF EXISTS ${name} WITH (FORCE)`);
    await this.#admin.end();
  }

  async #create(database: string): Promise<RealDatabase> {
    const name = `${this.#prefix}${this.#created.length}`;
    this.#created.push(name);
    await this.#admin.query(`CREATE DATABASE ${name} TEMPLATE template0`).catch(refuse);

    const admin = await this.#connect(name);
    const real = { name, admin, idle: [], skipsTriggers: false, isUsed: false };
    this.#databases.set(database, real);

    await admin.query('SET synchronous_commit = off');
    await admin.query(createVirtualTimeFunctionsSql(this.#startMs));
    await admin.query(createTableAccessFunctionsSql);
    // This setting keeps triggers from firing during a restore, and needs a superuser.
    real.skipsTriggers = await admin.query('SET session_replication_role = replica').then(
      () => true,
      () => false,
    );
    return real;
  }

  async #connect(database: string | undefined): Promise<pg.Client> {
    const url = URL.parse(this.#url);
    if (!url?.protocol.startsWith('postgres'))
      refuse(new Error('It must be like postgres://user:password@host:5432/name.'));
    if (database !== undefined) url.pathname = database;

    const client = await createClient({ connectionString: url.href, connectionTimeoutMillis: 10_000 });
    client.on('error', () => {});
    client.connection.on('parameterStatus', ({ parameterName, parameterValue }) =>
      this.parameters.set(parameterName, parameterValue),
    );

    await client.connect().catch(refuse);
    return client;
  }
}

/** Leaves no dead rows. TRUNCATE is quicker, but also empties the tables that refer to these. */
async function emptyTables(
  admin: pg.Client,
  names: readonly string[],
  isReferenced: boolean,
): Promise<void> {
  if (!isReferenced) {
    await admin.query(`TRUNCATE ${names.join(', ')} CASCADE`);
    return;
  }

  await admin.query(names.map((name) => `DELETE FROM ONLY ${name}`).join(';'));
  await admin.query(`VACUUM FULL ${names.join(', ')}`);
}

async function createClient(config: pg.ClientConfig): Promise<pg.Client> {
  const direct = new pg.Client(config);
  if (!isInPrivateNamespaces) return direct;

  const { host, port } = direct;
  const address = host.startsWith('/') ? { path: `${host}/.s.PGSQL.${port}` } : { host, port };
  const socket = await connectThroughParent(address).catch(refuse);
  return new pg.Client({ ...config, stream: () => socket });
}

function refuse(cause: unknown): never {
  throw new PostgresServerUnusableError(cause);
}
