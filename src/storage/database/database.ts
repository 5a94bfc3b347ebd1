import { type ConnectionBuilder, Kysely, type KyselyPlugin } from 'kysely';
import type { ReadonlyKysely } from 'kysely/readonly';
import { checkOptions, HoldfastError, type KnownOptions } from '../../foundation/std/index.ts';
import type { ConnectionOptions } from './connection.ts';
import { TransactionConflictThrottle } from './contention.ts';
import { type KyselyInstanceProps, kyselyPropsOf } from './dialect.ts';
import type { CrossInstanceNotifier } from './engine.ts';
import { type JobTable, jobMethodsOf, type TransactionalJobs, unconfiguredJobTable } from './enqueuer.ts';
import { readMigrationHistory } from './migrations/history.ts';
import type { Migrations } from './migrations/list.ts';
import { Migrator } from './migrations/migrator.ts';
import { throwIfAttemptSuperseded } from './replaced-attempt.ts';
import { withRetries } from './retry.ts';
import type { StatementTimes } from './statement-times.ts';
import type { DatabaseStatus } from './telemetry.ts';
import {
  ManualTransactionBuilder,
  type Outbox,
  RetryingTransactionBuilder,
  type Transaction,
  type TransactionDependencies,
  unconfiguredOutbox,
} from './transaction.ts';

/**
 * A Kysely instance on SQLite or PostgreSQL. A write is durable when its promise resolves. An operation that
 * fails because of the database is retried within the request's deadline, and then rejects with
 * `unavailable`, having had no effect. For the one exception, see `isOutcomeUnknown`.
 *
 * @example
 * const notesOf = (database: Database<Tables>) => database.selectFrom('notes').selectAll().execute();
 */
export class Database<Tables> extends Kysely<Tables> {
  readonly #options: ConnectionOptions;
  readonly #plugins: KyselyPlugin[];
  readonly #fresh: Kysely<Tables>;
  readonly #props: KyselyInstanceProps;
  readonly #exclusive: KyselyInstanceProps;
  readonly #parts: TransactionDependencies;
  /** The sum of all owners' schema versions, as read just before the column catalog was last loaded. */
  #catalogTotal: number | undefined;

  /** Applications get an instance from `defineService` or `openDatabase`. */
  constructor(options: ConnectionOptions, plugins: KyselyPlugin[]) {
    const props = kyselyPropsOf(options, plugins);
    super(props);
    this.#props = props;
    this.#options = options;
    this.#plugins = plugins;
    this.#fresh = new Kysely(this.#with({ stalenessMsMax: 0 }));
    this.#exclusive = this.#with({ kind: 'exclusive' });
    this.#parts = {
      outbox: unconfiguredOutbox,
      jobs: unconfiguredJobTable,
      contention:
        options.engine.system === 'postgresql'
          ? new TransactionConflictThrottle(options.host.clock)
          : undefined,
      retry: (attempt) => withRetries(options.host, attempt, options.telemetry.countRetry),
    };
  }

  /**
   * Starts a transaction, serializable by default. Its callback runs again after a serialization failure, a
   * deadlock or a lost connection, so it must have no effects outside the transaction.
   */
  override transaction(): RetryingTransactionBuilder<Tables> {
    return new RetryingTransactionBuilder(this.#props, this.#parts);
  }

  /** Starts a transaction that the caller ends. It is not retried. */
  override startTransaction(): ManualTransactionBuilder<Tables> {
    return new ManualTransactionBuilder(super.startTransaction(), this.#parts);
  }

  /** Sets where `tx.publish` stores events. `holdfast/events` calls this. */
  useOutbox(outbox: Outbox): void {
    this.#parts.outbox = outbox;
  }

  /** @internal Sets where jobs are stored. */
  useJobTable(jobs: JobTable): void {
    this.#parts.jobs = jobs;
  }

  readonly #jobs = jobMethodsOf(
    undefined,
    (read) => read(this.#parts.jobs),
    async (write) => {
      throwIfAttemptSuperseded();
      return write(this.#parts.jobs);
    },
  );

  /** Stores a job of `holdfast/jobs`, and returns its id once that is durable. */
  readonly enqueue: TransactionalJobs['enqueue'] = this.#jobs.enqueue;
  /** Stores a job for each payload, all or none. */
  readonly enqueueAll: TransactionalJobs['enqueueAll'] = this.#jobs.enqueueAll;
  /** Removes the waiting job with this key. Returns false if there is none. */
  readonly cancelJob: TransactionalJobs['cancelJob'] = this.#jobs.cancelJob;
  /** Repeats a job with this payload, or changes the schedule that has the key. */
  readonly schedule: TransactionalJobs['schedule'] = this.#jobs.schedule;
  /** Removes a schedule and cancels its runs. Returns false if there is none. */
  readonly unschedule: TransactionalJobs['unschedule'] = this.#jobs.unschedule;
  /** Deletes the done, cancelled and dead jobs of a group, and returns their number. */
  readonly deleteJobOutcomes: TransactionalJobs['deleteJobOutcomes'] = this.#jobs.deleteJobOutcomes;
  /** Returns a job or its kept outcome. The state is `unknown` if neither is found. */
  readonly findJob: TransactionalJobs['findJob'] = this.#jobs.findJob;
  /** Returns a page of jobs and kept outcomes. */
  readonly listJobs: TransactionalJobs['listJobs'] = this.#jobs.listJobs;
  /** Returns the schedule with this key and its next due time, or undefined. */
  readonly findSchedule: TransactionalJobs['findSchedule'] = this.#jobs.findSchedule;
  /** Returns a page of the schedules that the application has set. */
  readonly listSchedules: TransactionalJobs['listSchedules'] = this.#jobs.listSchedules;

  /** Like `transaction()`, and no other exclusive transaction overlaps it, on any instance. */
  exclusively<T>(work: (tx: Transaction<Tables>) => Promise<T>): Promise<T> {
    return new RetryingTransactionBuilder<Tables>(this.#exclusive, this.#parts).execute(work);
  }

  /**
   * Sends reads to replicas where there are any. A read sees everything that was committed before it began,
   * or more than `stalenessMsMax` before it began.
   */
  replica(options: { readonly stalenessMsMax?: number } = {}): ReadonlyKysely<Tables> {
    checkOptions(
      'replica()',
      options,
      { stalenessMsMax: true } satisfies KnownOptions<typeof options>,
      'internal',
    );
    const { stalenessMsMax = 0 } = options;
    if (!(stalenessMsMax >= 0)) {
      throw new HoldfastError('internal', `stalenessMsMax must be 0 or more, not ${stalenessMsMax}.`);
    }
    const reader = stalenessMsMax === 0 ? this.#fresh : new Kysely(this.#with({ stalenessMsMax }));
    return reader as unknown as ReadonlyKysely<Tables>;
  }

  /**
   * Resolves when everything read so far is durable. On SQLite a read can see another instance's commit just
   * before it is flushed, so await this before handing out a position that a client will resume from.
   */
  settled(): Promise<void> {
    return this.#options.engine.settled();
  }

  /**
   * Applies the pending migrations of `owner`, a service or a library, each in its own transaction. Rejects
   * with `failed_precondition` if one fails, or as `checkMigrations` does.
   */
  async migrate(owner: string, migrations: Migrations): Promise<void> {
    const total = await new Migrator(this.#options, owner, migrations).migrate();
    if (total !== undefined && total === this.#catalogTotal) return;
    await this.#options.loadCatalog();
    this.#catalogTotal = total;
  }

  /**
   * Rejects with `failed_precondition` if an applied migration of `owner` was edited or moved, or if the list
   * lacks one that is recorded as breaking. It changes nothing.
   */
  async checkMigrations(owner: string, migrations: Migrations): Promise<void> {
    await new Migrator(this.#options, owner, migrations).check();
  }

  /** @internal Returns the version that the last migration has here. Rejects if a migration is refused. */
  async latestSchemaVersion(owner: string, migrations: Migrations): Promise<number> {
    const { plan } = await new Migrator(this.#options, owner, migrations).checkPending();
    return plan.steps.length;
  }

  /** Returns how many migrations of `owner` have been applied. */
  async schemaVersion(owner: string): Promise<number> {
    return (await readMigrationHistory(this.withoutPlugins(), this.#options.engine.system, owner)).version;
  }

  /** Returns the role, lag and share of reads of each server, as of the last health check. */
  status(): DatabaseStatus {
    return this.#options.telemetry.status();
  }

  /** Returns the statements that have taken longest on average in this instance, the slowest first. */
  slowestStatements(): StatementTimes[] {
    return this.#options.telemetry.statements.slowest();
  }

  /**
   * @internal The wake-up signals between instances, which use PostgreSQL's LISTEN/NOTIFY. Undefined on
   * SQLite.
   */
  get signals(): CrossInstanceNotifier | undefined {
    return this.#options.engine.signals;
  }

  /**
   * Lends a callback one PostgreSQL connection, which is closed afterwards with its settings and locks. Each
   * statement commits by itself. Once the connection is lost, statements fail with `unavailable`.
   */
  override connection(): ConnectionBuilder<Tables> {
    const { engine, host, telemetry } = this.#options;
    const execute = async <T>(work: (db: Kysely<Tables>) => Promise<T>): Promise<T> => {
      const reserve = engine.reserve?.bind(engine);
      if (reserve === undefined) return work(this);

      const reserved = await withRetries(host, reserve, telemetry.countRetry);
      try {
        const options = { ...this.#options, engine: reserved, ownsSession: true };
        const database = new Database<Tables>(options, this.#plugins);
        Object.assign(database.#parts, this.#parts);
        return await work(database);
      } finally {
        await reserved.close();
      }
    };
    return Object.assign(super.connection(), { execute });
  }

  /** Closes all connections. A service does this itself when it stops. */
  override destroy(): Promise<void> {
    return this.#options.engine.close();
  }

  #with(options: Partial<ConnectionOptions>): KyselyInstanceProps {
    return kyselyPropsOf({ ...this.#options, ...options }, this.#plugins);
  }
}
