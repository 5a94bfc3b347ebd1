import { type DatabaseConnection, Kysely, type QueryExecutor } from 'kysely';
import type { PlatformStatementKind } from './engine.ts';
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
