import {
  createQueryId,
  DummyDriver,
  Kysely,
  type KyselyPlugin,
  PostgresAdapter,
  PostgresIntrospector,
  PostgresQueryCompiler,
} from 'kysely';
import type { AnyTables } from '../migrations/list.ts';
import { quoteIdentifier } from '../sql-text.ts';
import type { TypedColumn } from './column.ts';

type Names = Pick<TypedColumn, 'table' | 'name'>;

/** Plugins such as `CamelCasePlugin` rename the keys of a row, and queries use the new names. */
export async function rowKeyForColumn(name: string, plugins: readonly KyselyPlugin[]): Promise<string> {
  let rows: Record<string, unknown>[] = [{ [name]: null }];
  for (const plugin of plugins) {
    ({ rows } = await plugin.transformResult({ result: { rows }, queryId: createQueryId() }));
  }
  return Object.keys(rows[0] ?? {})[0] ?? name;
}

const dialect = {
  createAdapter: () => new PostgresAdapter(),
  createDriver: () => new DummyDriver(),
  createIntrospector: (db: Kysely<AnyTables>) => new PostgresIntrospector(db),
  createQueryCompiler: () => new PostgresQueryCompiler(),
};

/**
 * Whether a query that uses these `keys` can address the column. For example, `CamelCasePlugin` returns the
 * column `line_1` as `line1`, but does not convert `line1` back in queries.
 */
export function isColumnAddressableByRowKey(
  column: Names,
  keys: Names,
  plugins: readonly KyselyPlugin[],
): boolean {
  if (plugins.length === 0) return true;
  try {
    const db = new Kysely<AnyTables>({ dialect, plugins: [...plugins] });
    const { sql } = db.selectFrom(keys.table).select(keys.name).compile();
    return [...column.table.split('.'), column.name].every((name) => sql.includes(quoteIdentifier(name)));
  } catch {
    // Assume that the column is reachable if a plugin throws, since a plugin may need a request context, for
    // example for its tenant.
    return true;
  }
}
