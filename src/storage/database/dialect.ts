import {
  CompiledQuery,
  type DatabaseConnection,
  type Dialect,
  type Driver,
  PostgresAdapter,
  PostgresIntrospector,
  PostgresQueryCompiler,
  type QueryResult,
  SqliteAdapter,
  SqliteIntrospector,
  SqliteQueryCompiler,
  type TransactionSettings,
} from 'kysely';
import { HoldfastError, must } from '../../foundation/std/index.ts';
import type { BeginOptions, Engine, Result, Session, Statement } from './engine.ts';
import { type Operation, operationOf } from './operation.ts';
import { type DatabaseHost, withRetries } from './retry.ts';
import type { DatabaseTelemetry } from './telemetry.ts';

export interface DialectOptions extends Pick<BeginOptions, 'kind'> {
  readonly engine: Engine;
  readonly host: DatabaseHost;
  readonly telemetry: DatabaseTelemetry;
  /** If set, only reads are accepted, and they may go to replicas. */
  readonly stalenessMsMax?: number | undefined;
}

/** The Kysely dialect that sends statements to an engine. */
export function dialectOf(options: DialectOptions): Dialect {
  const isSqlite = options.engine.system === 'sqlite';
  return {
    createDriver: () => driverOf(options),
    createAdapter: () => (isSqlite ? new ConcurrentSqliteAdapter() : new PostgresAdapter()),
    createQueryCompiler: () => (isSqlite ? new SqliteQueryCompiler() : new PostgresQueryCompiler()),
    createIntrospector: (db) => (isSqlite ? new SqliteIntrospector(db) : new PostgresIntrospector(db)),
  };
}

/** The engine has its own write lock. Kysely's would also block reads, and be held during fsync. */
class ConcurrentSqliteAdapter extends SqliteAdapter {
  override get supportsMultipleConnections(): boolean {
    return true;
  }
}

function driverOf(options: DialectOptions): Driver {
  const savepoint = (command: string) => async (connection: DatabaseConnection, name: string) => {
    await connection.executeQuery(CompiledQuery.raw(`${command} "${name.replaceAll('"', '""')}"`));
  };
  return {
    init: async () => {},
    acquireConnection: async () => new Connection(options),
    beginTransaction: (connection: Connection, settings) => connection.begin(settings),
    commitTransaction: (connection: Connection) => connection.commit(),
    rollbackTransaction: (connection: Connection) => connection.rollback(),
    savepoint: savepoint('SAVEPOINT'),
    rollbackToSavepoint: savepoint('ROLLBACK TO SAVEPOINT'),
    releaseSavepoint: savepoint('RELEASE SAVEPOINT'),
    releaseConnection: async () => {},
    destroy: async () => {},
  };
}

/** Holds a real connection only during a transaction, so that a retry can go to another server. */
class Connection implements DatabaseConnection {
  readonly #options: DialectOptions;
  #session: Session | undefined;
  /** A failed statement fails the whole transaction on both engines, even if the caller catches it. */
  #failure: unknown;

  constructor(options: DialectOptions) {
    this.#options = options;
  }

  executeQuery<R>(statement: Statement): Promise<QueryResult<R>> {
    const { host, telemetry } = this.#options;
    const operation = operationOf(statement.sql);
    const session = this.#session;
    const run = (): Promise<Result> =>
      session === undefined
        ? withRetries(host, () => this.#alone(statement, operation), telemetry.countRetry)
        : this.#within(session, statement, operation);
    return telemetry.measure(operation.name, statement.sql, run) as Promise<QueryResult<R>>;
  }

  streamQuery(): never {
    throw new HoldfastError(
      'unimplemented',
      'Results cannot be streamed: read them in pages with limit().',
    );
  }

  async begin(settings: TransactionSettings): Promise<void> {
    const { engine, kind } = this.#options;
    this.#session = await engine.begin({ ...settings, kind });
  }

  async commit(): Promise<void> {
    if (this.#failure !== undefined) {
      await this.rollback();
      throw this.#failure;
    }
    const session = must(this.#session, 'a transaction to commit');
    this.#session = undefined;
    await this.#options.telemetry.measure('COMMIT', 'COMMIT', () => session.commit() as Promise<undefined>);
  }

  async rollback(): Promise<void> {
    const session = this.#session;
    this.#session = undefined;
    await session?.rollback();
  }

  async #within(session: Session, statement: Statement, { name }: Operation): Promise<Result> {
    // A rollback to a savepoint makes the transaction usable again.
    if (this.#failure !== undefined && name !== 'ROLLBACK') throw this.#failure;
    try {
      const result = await session.query(statement);
      this.#failure = undefined;
      return result;
    } catch (error) {
      this.#failure = error;
      throw error;
    }
  }

  async #alone(statement: Statement, { name, kind }: Operation): Promise<Result> {
    const { engine, telemetry, stalenessMsMax } = this.#options;
    if (kind === 'read') {
      const result = await engine.read(statement, stalenessMsMax);
      telemetry.countRead(result.server);
      return result;
    }
    if (stalenessMsMax !== undefined) throw misuse(`A replica accepts only reads, not ${name}.`);
    if (name === 'BEGIN' || name === 'START' || name === 'SAVEPOINT') {
      throw misuse(`${name} would leave a shared connection in a transaction: use transaction() instead.`);
    }
    if (kind === 'other') return engine.run(statement);
    // An explicit transaction has an id, by which a lost response to its commit can be resolved.
    const session = await engine.begin({ isolationLevel: 'read committed' });
    const result = await session.query(statement).catch(async (error: unknown) => {
      await session.rollback();
      throw error;
    });
    await session.commit();
    return result;
  }
}

const misuse = (text: string): HoldfastError => new HoldfastError('internal', text);
