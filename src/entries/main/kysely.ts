import { createRequire } from 'node:module';
import type * as kysely from 'kysely';

let loaded: kysely.Sql | undefined;

// Kysely has more than 250 modules, which a service without a database should not load.
function load(): kysely.Sql {
  loaded ??= createRequire(import.meta.url)('kysely').sql as kysely.Sql;
  return loaded;
}

/**
 * Kysely's template tag for raw SQL. Values become parameters, never text.
 *
 * ```ts
 * await tx.updateTable('stock').set({ count: sql`count - ${quantity}` }).execute();
 * ```
 */
export const sql: kysely.Sql = new Proxy(load as unknown as kysely.Sql, {
  apply: (_target, _self, args) => Reflect.apply(load(), undefined, args),
  get: (_target, name) => Reflect.get(load(), name),
});

/**
 * A column that only the database writes.
 *
 * @example
 * interface Tables { lines: { count: number; cents: number; total: GeneratedAlways<number> } }
 */
export type GeneratedAlways<Value> = kysely.GeneratedAlways<kysely.SelectType<Value>>;

/**
 * A row as it is inserted.
 *
 * @example
 * const note: Insertable<Tables['notes']> = { text: 'Buy tea' };
 */
export type Insertable<Table> = kysely.Insertable<Table>;

/**
 * A row as it is selected.
 *
 * @example
 * const format = (note: Selectable<Tables['notes']>) => `${note.id}: ${note.text}`;
 */
export type Selectable<Table> = kysely.Selectable<Table>;
