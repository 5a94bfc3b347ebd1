import { type Kysely, sql } from 'kysely';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { DatabaseEngine } from '../engine.ts';
import type { AnyTables, MigrationFileIdentity } from './list.ts';

/** Early releases of Prisma wrote each byte of a hash without its leading zero. */
const withoutPadding = (hex: string): string =>
  Array.from(Buffer.from(hex, 'hex'), (byte) => byte.toString(16)).join('');

/**
 * Whether Prisma or Drizzle has recorded this file as applied, before the project moved to Holdfast. Throws
 * `failed_precondition` if Prisma has applied other SQL under its name, unless `replaces` accepts that.
 */
export async function isMigrationAppliedByOtherTool(
  db: Kysely<AnyTables>,
  system: DatabaseEngine['system'],
  { name, sha256, lineEndSha256s = [], createdAtMs }: MigrationFileIdentity,
  replaces: readonly string[] = [],
): Promise<boolean> {
  const hashes = [sha256, ...lineEndSha256s];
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
    const finished = sql<{ checksum?: string }>`SELECT * FROM _prisma_migrations
      WHERE migration_name = ${name} AND finished_at IS NOT NULL AND rolled_back_at IS NULL`;
    const { rows } = await finished.execute(db);

    const accepted = [...hashes, ...hashes.map(withoutPadding), ...replaces];
    if (rows.some(({ checksum }) => !checksum || accepted.includes(checksum))) return true;
    if (rows.length > 0) {
      throw new HoldfastError(
        'failed_precondition',
        `Prisma has applied a migration named ${name} to this database, with other SQL than this file has. ` +
          "If that is another application's, rename this one or give the service its own database. To " +
          `adopt Prisma's tables instead, add the line: -- holdfast: replaces=${rows[0]?.checksum}`,
      );
    }
  }

  const drizzle = system === 'sqlite' ? '__drizzle_migrations' : 'drizzle.__drizzle_migrations';
  if (!(await exists(drizzle))) return false;
  // Drizzle tells migrations apart by their time.
  const isSame =
    createdAtMs === undefined ? sql`hash IN (${sql.join(hashes)})` : sql`created_at = ${createdAtMs}`;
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
