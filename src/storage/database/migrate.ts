import { type Kysely, sql, type Transaction } from 'kysely';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import type { Engine } from './engine.ts';

/** The table types of a database whose tables are not declared: any name is accepted. */
// biome-ignore lint/suspicious/noExplicitAny: Kysely's own way to switch off the checks of names
export type AnyTables = any;

/**
 * One version of a schema: SQL statements, or a function. In SQL, `{id}` stands for an integer primary key
 * whose values are generated and never reused.
 */
export type Migration = string | readonly string[] | ((tx: Transaction<AnyTables>) => Promise<unknown>);

declare const tables: unique symbol;

/**
 * All migrations in order; `Tables` describes the schema after the last. A released migration never changes,
 * and a new one only adds, so that running instances of the previous release keep working.
 */
export type Migrations<Tables = AnyTables> = readonly Migration[] & { readonly [tables]?: Tables };

const dialects = {
  sqlite: {
    id: 'INTEGER PRIMARY KEY AUTOINCREMENT',
    findVersions: sql`SELECT 1 FROM sqlite_master WHERE name = 'schema_versions'`,
  },
  postgresql: {
    id: 'INTEGER GENERATED ALWAYS AS IDENTITY PRIMARY KEY',
    findVersions: sql`SELECT 1 WHERE to_regclass('schema_versions') IS NOT NULL`,
  },
} as const;

export async function schemaVersion(
  db: Kysely<AnyTables>,
  system: Engine['system'],
  owner: string,
): Promise<number> {
  if ((await dialects[system].findVersions.execute(db)).rows.length === 0) return 0;
  const select = sql<{ version: number }>`SELECT version FROM schema_versions WHERE service = ${owner}`;
  return (await select.execute(db)).rows[0]?.version ?? 0;
}

export function checkVersion(owner: string, version: number, { length }: Migrations): 'current' | 'older' {
  if (version <= length) return version === length ? 'current' : 'older';
  const text =
    `The database of ${owner} has version ${version}, and this program knows ${length}: ` +
    'run the newer program, or restore the database from a backup.';
  throw new HoldfastError('failed_precondition', text);
}

/** The transaction must hold the exclusive lock. */
export async function applyMigrations(
  tx: Transaction<AnyTables>,
  system: Engine['system'],
  owner: string,
  migrations: Migrations,
): Promise<void> {
  await sql`CREATE TABLE IF NOT EXISTS schema_versions (service TEXT PRIMARY KEY, version INTEGER)`.execute(
    tx,
  );
  const version = await schemaVersion(tx, system, owner);
  if (checkVersion(owner, version, migrations) === 'current') return;
  for (const [index, migration] of migrations.entries()) {
    if (index < version) continue;
    await apply(tx, system, migration).catch((error: unknown) => {
      if (error instanceof HoldfastError) throw error;
      const text = `Migration ${index + 1} of ${owner} failed, and the database is unchanged`;
      throw new HoldfastError('failed_precondition', `${text}: ${describeError(error)}`, { cause: error });
    });
  }
  await sql`INSERT INTO schema_versions (service, version) VALUES (${owner}, ${migrations.length})
    ON CONFLICT (service) DO UPDATE SET version = excluded.version`.execute(tx);
}

async function apply(tx: Transaction<AnyTables>, system: Engine['system'], migration: Migration) {
  if (typeof migration === 'function') return void (await migration(tx));
  for (const text of [migration].flat()) {
    await sql.raw(text.replaceAll('{id}', dialects[system].id)).execute(tx);
  }
}
