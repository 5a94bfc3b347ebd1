import { CompiledQuery, type Kysely } from 'kysely';
import type { Clock } from '../../foundation/host/index.ts';
import {
  type AnyTables,
  bookkeeping,
  type Database,
  type JobCallTransaction,
  type Queryable,
} from '../../storage/database/index.ts';
import { jobApiMisuseError } from './errors.ts';
import { type JobType, storedJobNameOf } from './job.ts';
import { jobTableMigrations } from './schema.ts';

/** Runs a statement. `:name` stands for `values.name`, and `:service` for the service. */
export type RunSql = <Row>(
  text: string,
  values?: Readonly<Record<string, unknown>>,
) => Promise<Row[] & { readonly changed: number }>;

interface JobStoreOwner {
  readonly service: string;
  readonly types: readonly JobType[];
  readonly clock: Clock;
}

/** One service's access to the job tables. It uses plain SQL, because a query builder is too slow here. */
export class JobStore {
  readonly isSqlite: boolean;
  readonly database: Database<AnyTables>;
  /** Runs a statement outside a transaction. */
  readonly query: RunSql;
  /** Like `query`, but it skips the wait queue of the connection pool, so that heartbeats are not delayed. */
  readonly leaseQuery: RunSql;
  /** The clause that locks the rows of a `SELECT` and skips those that are locked. Empty on SQLite. */
  readonly skipLocked: string;
  /** The SQL for a row's physical location, by which a statement finds the row again without an index. */
  readonly rowLocation: string;
  /** How long outcomes are kept, by the stored name of each job type that keeps them. */
  readonly keepMsByName: ReadonlyMap<string, number>;
  readonly #service: string;
  readonly #types: ReadonlyMap<string, JobType>;
  readonly #clock: Clock;

  static async open(database: Database<AnyTables>, owner: JobStoreOwner): Promise<JobStore> {
    const store = new JobStore(database, owner);
    await database.migrate('holdfast/jobs', jobTableMigrations(store.isSqlite));
    return store;
  }

  private constructor(database: Database<AnyTables>, { service, types, clock }: JobStoreOwner) {
    this.isSqlite = database.status().system === 'sqlite';
    this.database = database;
    this.skipLocked = this.isSqlite ? '' : 'FOR UPDATE SKIP LOCKED';
    this.rowLocation = this.isSqlite ? 'rowid' : 'ctid';
    this.keepMsByName = new Map(
      types.flatMap((type) => (type.keepMs === undefined ? [] : [[storedJobNameOf(type), type.keepMs]])),
    );
    this.#service = service;
    this.#types = new Map(types.map((type) => [type.name, type]));
    this.#clock = clock;
    this.query = this.within(database);
    this.leaseQuery = this.#queryOn(bookkeeping(database, 'lease'));
  }

  /** The wall clock, as the tables store it. */
  nowMs(): number {
    return Math.floor(this.#clock.wallMs());
  }

  /** Returns the service's own definition of a job type. Throws if it has none. */
  typeOf({ name }: { readonly name: string }): JobType {
    const type = this.#types.get(name);
    if (type === undefined)
      throw jobApiMisuseError(`The service has no job ${name}: list it in its "jobs".`);
    return type;
  }

  /** Runs `work` in the application's transaction, or else in one of its own. */
  write<T>(within: JobCallTransaction | undefined, work: (query: RunSql) => Promise<T>): Promise<T> {
    return within === undefined ? this.transaction(work) : work(this.within(within.tx));
  }

  /** Runs a SELECT in the application's transaction. Outside one, it returns only what is durable. */
  async read<Row>(within: JobCallTransaction | undefined, ...select: Parameters<RunSql>): Promise<Row[]> {
    if (within !== undefined) return this.within(within.tx)<Row>(...select);

    const rows = await this.query<Row>(...select);
    await this.database.settled();
    return rows;
  }

  within(tx: Queryable): RunSql {
    return this.#queryOn(bookkeeping(tx));
  }

  #queryOn(plain: Kysely<AnyTables>): RunSql {
    return async <Row>(text: string, values: Readonly<Record<string, unknown>> = {}) => {
      const parameters: unknown[] = [];
      const numbered = text.replace(/:([a-z]\w*)/g, (_, name: string) => {
        const value = name === 'service' ? this.#service : values[name];
        parameters.push(this.isSqlite && Array.isArray(value) ? JSON.stringify(value) : value);
        return this.isSqlite ? '?' : `$${parameters.length}`;
      });

      const { rows, numAffectedRows } = await plain.executeQuery<Row>(
        CompiledQuery.raw(numbered, parameters),
      );
      return Object.assign(rows, { changed: Number(numAffectedRows ?? 0) });
    };
  }

  /** Runs a transaction that relies on row locks for ordering, so it needs no serializable isolation. */
  transaction<T>(work: (query: RunSql) => Promise<T>): Promise<T> {
    const builder = this.database.transaction().setIsolationLevel('read committed');
    return builder.execute(async (tx) => {
      const query = this.within(tx);
      await this.#preferIndexes(query);
      return work(query);
    });
  }

  /**
   * Steers PostgreSQL's planner to the indexes for this transaction, because its statistics of a table that
   * changes this fast are usually outdated.
   */
  async #preferIndexes(query: RunSql): Promise<void> {
    if (this.isSqlite) return;
    await query(
      "SELECT set_config('enable_sort', 'off', true), set_config('enable_bitmapscan', 'off', true)",
    );
  }

  /**
   * For a transaction of this store that looks up rows for each row of a batch. A plan that was made while a
   * table was small would scan it each time. JIT is off, because the penalty of a scan would trigger it.
   */
  async forbidTableScans(query: RunSql): Promise<void> {
    if (this.isSqlite) return;
    await query("SELECT set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true)");
  }

  /**
   * Locks a queue's row. The lock serializes the claiming of jobs from a queue with a concurrency or rate
   * limit, and the firing of a schedule.
   */
  async lockQueue(query: RunSql, name: string): Promise<JobQueueRow> {
    const [row] = await query<JobQueueRow>(
      `SELECT starts, schedule, next, fired, contested, missed_until, behind_at FROM holdfast_job_queues
        WHERE service = :service AND name = :name ${this.isSqlite ? '' : 'FOR UPDATE'}`,
      { name },
    );
    if (row !== undefined) return row;

    await this.addQueue(query, name);
    return this.lockQueue(query, name);
  }

  async addQueue(query: RunSql, name: string): Promise<void> {
    const text =
      'INSERT INTO holdfast_job_queues (service, name) VALUES (:service, :name) ON CONFLICT DO NOTHING';
    await query(text, { name });
  }

  /** The SQL that tests a value for membership in the array parameter `name`. */
  inList(name: string): string {
    return this.isSqlite ? `IN (SELECT value FROM json_each(:${name}))` : `= ANY (:${name})`;
  }

  /** The SQL for a table `given`, whose rows are the JSON array of arrays in the parameter `:rows`. */
  givenRows(typeByColumn: Readonly<Record<string, string>>): string {
    const columns = Object.entries(typeByColumn).map(
      ([column, type], index) => `CAST(value ->> ${index} AS ${type}) AS ${column}`,
    );
    const elements = this.isSqlite ? 'json_each(:rows)' : 'json_array_elements(:rows)';
    return `(SELECT ${columns.join()} FROM ${elements}) AS given`;
  }

  /** A condition for the rows whose `rowLocation` is in `select`. It may miss a row that has just changed. */
  atRowLocations(select: string): string {
    return this.isSqlite ? `rowid IN (${select})` : `ctid = ANY (ARRAY (${select}))`;
  }
}

export interface JobQueueRow {
  readonly starts: string;
  readonly schedule: string | null;
  readonly next: number | null;
  /** The schedule's latest due time for which a job was enqueued. */
  readonly fired: number | null;
  /**
   * Set by an instance whose definition of the schedule differs from the stored definition, and cleared by
   * any instance whose definition matches it.
   */
  readonly contested: number | null;
  /**
   * Set while more keyed schedules are due than one batch fires: up to when their due times count as missed,
   * and when the latest batch fired.
   */
  readonly missed_until: number | null;
  readonly behind_at: number | null;
}

/** The jobs of the queue `:name` in one state. The state is a literal, so that its index applies. */
export const jobsInStateSql = (state: string, name = ':name'): string =>
  `holdfast_jobs WHERE service = :service AND name = ${name} AND state = '${state}'`;

/** The keyed schedules of the job type `:name`, with the condition of the index of one of their times. */
export const schedulesByTimeSql = (time: 'wake' | 'computed', name = ':name'): string =>
  `holdfast_job_schedules WHERE service = :service AND name = ${name} AND ${time} <> 0`;
