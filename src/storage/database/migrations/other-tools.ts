import { type Kysely, sql } from 'kysely';
import type { DatabaseEngine } from '../engine.ts';
import type { AnyTables, MigrationFileIdentity } from './list.ts';

/** Whether Prisma or Drizzle has recorded this file as applied, before the project moved to Holdfast. */
export async function isMigrationAppliedByOtherTool(
  db: Kysely<AnyTables>,
  system: DatabaseEngine['system'],
  { name, sha256, createdAtMs }: MigrationFileIdentity,
): Promise<boolean> {
  const hasRow = async (query: ReturnType<typeof sql>): Promise<boolean> =>
    (await query.execute(db)).rows.length > 0;
  const exists = (table: string): Promise<boolean> =>
    hasRow(
      system === 'sqlite'
        ? sql`SELECT 1 FROM sqlite_master WHERE name = ${table}`
        : sql`SELECT 1 FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE (${table} = relname AND pg_table_is_visible(c.oid) OR ${table} = nspname || '.' || relname)
              AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')`,
    );

  if (await exists('_prisma_migrations')) {
    const finished = sql`SELECT 1 FROM _prisma_migrations
      WHERE migration_name = ${name} AND finished_at IS NOT NULL AND rolled_back_at IS NULL`;
    if (await hasRow(finished)) return true;
  }

  const drizzle = system === 'sqlite' ? '__drizzle_migrations' : 'drizzle.__drizzle_migrations';
  if (!(await exists(drizzle))) return false;
  // Drizzle tells migrations apart by their time. The hash changes with the line endings of a checkout.
  const isSame = createdAtMs === undefined ? sql`hash = ${sha256}` : sql`created_at = ${createdAtMs}`;
  return hasRow(sql`SELECT 1 FROM ${sql.table(drizzle)} WHERE ${isSame}`);
}

export async function isCurrentSchemaPublic(db: Kysely<AnyTables>): Promise<boolean> {
  const { rows } = await sql`SELECT WHERE current_schema() = 'public'`.execute(db);
  return rows.length > 0;
}

/**
 * drizzle-kit and Prisma create `"users"`, and then refer to it as `"public"."users"`, also in a `DO`
 * block. Without the schema, such a name is found wherever the service keeps its tables.
 */
export const stripPublicSchemaQualifier = (statement: string): string =>
  statement.replaceAll('"public"."', '"');
