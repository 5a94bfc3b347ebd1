import {
  CompiledQuery,
  type DatabaseConnection,
  Kysely,
  type QueryExecutor,
  type QueryResult,
} from 'kysely';
import type { DatabaseEngine, PlatformStatementKind } from './engine.ts';
import type { AnyTables } from './migrations/list.ts';

/** A database, or a transaction on one. */
export interface Queryable {
  withoutPlugins(): unknown;
}

/**
 * @internal Returns the Kysely instance through which the platform uses its own tables. Its statements run in
 * the same transaction as those of `from`, but without the application's plugins, role and `search_path`.
 */
export function bookkeeping<Tables = AnyTables>(
  from: Queryable,
  kind: PlatformStatementKind = 'ordinary',
): Kysely<Tables> {
  const plain: QueryExecutor = (from as Kysely<unknown>).getExecutor().withoutPlugins();

  const marking = (connection: DatabaseConnection): DatabaseConnection => ({
    executeQuery(query) {
      const statement = { ...query, bookkeeping: kind };
      return connection.executeQuery(statement);
    },
    streamQuery: (...args) => connection.streamQuery(...args),
  });
  const executor = plain.withConnectionProvider({
    provideConnection: (use) => plain.provideConnection((connection) => use(marking(connection))),
  });

  // Kysely needs the other members only to open, close or inspect a database.
  return new Kysely<Tables>({ executor, config: {}, driver: {}, dialect: {} } as never);
}

/** @internal Turns each `?` into the database's placeholder for the next parameter. */
export function withPlaceholdersOf(system: DatabaseEngine['system'], text: string): string {
  let count = 0;
  return system === 'sqlite' ? text : text.replaceAll('?', () => `$${++count}`);
}

/**
 * @internal A statement of the platform that runs for every request, and so is compiled only once. It runs as
 * if through `bookkeeping`. Its text has a `?` for each parameter.
 */
export class PlatformStatement<Row = never> {
  readonly #compiled: CompiledQuery;
  readonly #kind: PlatformStatementKind;

  constructor(system: DatabaseEngine['system'], text: string, kind: PlatformStatementKind = 'ordinary') {
    this.#compiled = CompiledQuery.raw(withPlaceholdersOf(system, text));
    this.#kind = kind;
  }

  run(from: Queryable, parameters: readonly unknown[]): Promise<QueryResult<Row>> {
    const { sql, query, queryId } = this.#compiled;
    const statement = { sql, query, queryId, parameters, bookkeeping: this.#kind };
    return (from as Kysely<unknown>).getExecutor().withoutPlugins().executeQuery(statement);
  }
}
