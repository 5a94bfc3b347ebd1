import {
  CompiledQuery,
  type ConnectionProvider,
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
import { type ConnectionOptions, KyselyConnection } from './connection.ts';
import { quoteIdentifier } from './sql-text.ts';
import { refuseImplicitJsonRenaming } from './values/camel-case.ts';
import { queryCompilers } from './values/compiler.ts';

/** What a Kysely instance or transaction is built from. */
export interface KyselyInstanceProps extends KyselyProps {
  readonly executor: Executor;
  connect(): KyselyConnection;
}

/**
 * Returns the constructor properties of a Kysely instance that sends its statements to a `DatabaseEngine`
 * (SQLite or PostgreSQL).
 */
export function kyselyPropsOf(
  options: ConnectionOptions,
  plugins: KyselyPlugin[] = [],
): KyselyInstanceProps {
  for (const plugin of plugins) refuseImplicitJsonRenaming(plugin);

  const { system } = options.engine;
  const connect = (): KyselyConnection => new KyselyConnection(options);
  const driver = driverOf(connect);
  const adapter = system === 'sqlite' ? new SqliteAdapter() : new PostgresAdapter();
  const compiler = new queryCompilers[system](options.catalog, options.warn);
  const dialect: Dialect = {
    createDriver: () => driver,
    createAdapter: () => adapter,
    createQueryCompiler: () => compiler,
    createIntrospector: (db) =>
      system === 'sqlite' ? new SqliteIntrospector(db) : new PostgresIntrospector(db),
  };
  const executor = new Executor(compiler, adapter, { provideConnection: (use) => use(connect()) }, plugins);
  return { config: { dialect, plugins }, dialect, driver, executor, connect };
}

/** Skips Kysely's layers of promises where it can. They cost more than a small statement. */
class Executor extends DefaultQueryExecutor {
  readonly #compiler: QueryCompiler;
  readonly #provider: ConnectionProvider;

  constructor(
    compiler: QueryCompiler,
    adapter: Executor['adapter'],
    provider: ConnectionProvider,
    plugins: readonly KyselyPlugin[],
  ) {
    super(compiler, adapter, provider, [...plugins]);
    this.#compiler = compiler;
    this.#provider = provider;
  }

  override executeQuery<R>(
    query: CompiledQuery,
    options?: { signal?: AbortSignal },
  ): Promise<QueryResult<R>> {
    if (this.plugins.length > 0 || options?.signal !== undefined) return super.executeQuery(query, options);
    return this.#provider.provideConnection((connection) => connection.executeQuery(query));
  }

  override withConnectionProvider(provider: ConnectionProvider): Executor {
    return new Executor(this.#compiler, this.adapter, provider, this.plugins);
  }

  override withPlugin(plugin: KyselyPlugin): DefaultQueryExecutor {
    refuseImplicitJsonRenaming(plugin);
    return super.withPlugin(plugin);
  }

  override withoutPlugins(): Executor {
    return this.plugins.length === 0
      ? this
      : new Executor(this.#compiler, this.adapter, this.#provider, []);
  }
}

function driverOf(connect: () => KyselyConnection): Driver {
  const savepoint = (command: string) => async (connection: DatabaseConnection, name: string) => {
    await connection.executeQuery(CompiledQuery.raw(`${command} ${quoteIdentifier(name)}`));
  };
  return {
    init: async () => {},
    acquireConnection: async () => connect(),
    beginTransaction: (connection: KyselyConnection, settings) => connection.begin(settings),
    commitTransaction: (connection: KyselyConnection) => connection.commit(),
    rollbackTransaction: (connection: KyselyConnection) => connection.rollback(),
    savepoint: savepoint('SAVEPOINT'),
    rollbackToSavepoint: savepoint('ROLLBACK TO SAVEPOINT'),
    releaseSavepoint: savepoint('RELEASE SAVEPOINT'),
    releaseConnection: async () => {},
    destroy: async () => {},
  };
}
