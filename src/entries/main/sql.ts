import { createRequire } from 'node:module';
import type { Sql } from 'kysely';

let loaded: Sql | undefined;

// Kysely has more than 250 modules, which a service without a database should not load.
function load(): Sql {
  loaded ??= createRequire(import.meta.url)('kysely').sql as Sql;
  return loaded;
}

/**
 * Kysely's template tag for raw SQL. Values become parameters, never text.
 *
 * ```ts
 * await tx.updateTable('stock').set({ count: sql`count - ${quantity}` }).execute();
 * ```
 */
export const sql: Sql = new Proxy(load as unknown as Sql, {
  apply: (_target, _self, args) => Reflect.apply(load(), undefined, args),
  get: (_target, name) => Reflect.get(load(), name),
});
