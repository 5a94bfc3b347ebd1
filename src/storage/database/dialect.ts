import {
  CompiledQuery,
  type DatabaseConnection,
  DefaultQueryExecutor,
  type Dialect,
  type Driver,
  type KyselyPlugin,
  type KyselyProps,
  PostgresAdapter,
  PostgresIntrospector,
  type QueryCompiler,
  type QueryResult,
  SqliteAdapter,
  SqliteIntrospector,
} from 'kysely';
import { Connection, type ConnectionOptions } from './connection.ts';
import { quoteIdentifier } from './sql-text.ts';
import { compilers } from './values/compiler.ts';

/** What a Kysely instance or transaction is built from. */
export interface Props extends KyselyProps {
  readonly executor: Executor;
}

/** Returns the props of a Kysely instance that sends its statements to an engine. */
export function propsOf(options: ConnectionOptions, plugins: KyselyPlugin[] = []): Props {
  const { system } = options.engine;
  const connect = (): Connection => new Connection(options);
  const driver = driverOf(connect);
  const adapter = system === 'sqlite' ? new SqliteAdapter() : new PostgresAdapter();
  const compiler = new compilers[system](options.catalog, options.warn);
  const dialect: Dialect = {
    createDriver: () => driver,
    createAdapter: () => adapter,
    createQueryCompiler: () => compiler,
    createIntrospector: (db) =>
      system === 'sqlite' ? new SqliteIntrospector(db) : new PostgresIntrospector(db),
  };
  const executor = new Executor(compiler, adapter, connect, plugins);
  return { config: { dialect, plugins }, dialect, driver, executor };
}

/** Skips Kysely's layers of connection providers where it can. They cost more than a small statement. */
class Executor extends DefaultQueryExecutor {
  readonly connect: () => Connection;
  readonly #compiler: QueryCompiler;

  constructor(
    compiler: QueryCompiler,
    adapter: Executor['adapter'],
    connect: () => Connection,
    plugins: readonly KyselyPlugin[],
  ) {
    super(compiler, adapter, { provideConnection: (use) => use(connect()) }, [...plugins]);
    this.connect = connect;
    this.#compiler = compiler;
  }

  /** Returns an executor that sends all statements to one connection. */
  on(connection: Connection): Executor {
    return new Executor(this.#compiler, this.adapter, () => connection, this.plugins);
  }

  override executeQuery<R>(
    query: CompiledQuery,
    options?: { signal?: AbortSignal },
  ): Promise<QueryResult<R>> {
    const isPlain = this.plugins.length === 0 && options?.signal === undefined;
    return isPlain ? this.connect().executeQuery(query) : super.executeQuery(query, options);
  }

  override withoutPlugins(): Executor {
    return this.plugins.length === 0 ? this : new Executor(this.#compiler, this.adapter, this.connect, []);
  }
}

function driverOf(connect: () => Connection): Driver {
  const savepoint = (command: string) => async (connection: DatabaseConnection, name: string) => {
    await connection.executeQuery(CompiledQuery.raw(`${command} ${quoteIdentifier(name)}`));
  };
  return {
    init: async () => {},
    acquireConnection: async () => connect(),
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
