import { type Kysely, sql } from 'kysely';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { DatabaseEngine } from '../engine.ts';
import { tablesLeftBy } from '../named-tables.ts';
import { quoteIdentifier, quoteLiteral } from '../sql-text.ts';
import type { WarnOnce } from '../warnings.ts';
import type { AnyTables, MigrationFileIdentity, MigrationOptions, Migrations } from './list.ts';

type Select = <Row>(sql: string) => Promise<readonly Row[]>;

interface PrismaRow {
  readonly migration_name: string;
  readonly checksum?: string | null;
}

interface DrizzleRow {
  readonly hash: string;
  readonly created_at: unknown;
}

/** The migrations that Prisma and Drizzle have applied, before the project moved to Holdfast. */
export interface OtherToolsHistory {
  readonly prisma: readonly PrismaRow[];
  readonly drizzle: readonly DrizzleRow[];
}

export const selectOn =
  (db: Kysely<AnyTables>): Select =>
  async <Row>(text: string) =>
    (await sql.raw<Row>(text).execute(db)).rows;

/** Early releases of Prisma wrote each byte of a hash without its leading zero. */
const withoutPadding = (hex: string): string =>
  Array.from(Buffer.from(hex, 'hex'), (byte) => byte.toString(16)).join('');

export async function readOtherToolsHistory(
  select: Select,
  system: DatabaseEngine['system'],
): Promise<OtherToolsHistory> {
  const rowsOf = async <Row>(table: string, condition = ''): Promise<readonly Row[]> => {
    const name = quoteLiteral(table);
    const found = await select(
      system === 'sqlite'
        ? `SELECT 1 FROM sqlite_master WHERE name = ${name}`
        : `SELECT 1 FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE (${name} = relname AND pg_table_is_visible(c.oid) OR ${name} = nspname || '.' || relname)
              AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')`,
    );
    return found.length === 0 ? [] : select<Row>(`SELECT * FROM ${table} ${condition}`);
  };

  return {
    prisma: await rowsOf('_prisma_migrations', 'WHERE finished_at IS NOT NULL AND rolled_back_at IS NULL'),
    drizzle: await rowsOf(system === 'sqlite' ? '__drizzle_migrations' : 'drizzle.__drizzle_migrations'),
  };
}

const hashesOf = ({ sha256, lineEndSha256s = [] }: MigrationFileIdentity): string[] => [
  sha256,
  ...lineEndSha256s,
];

const prismaRowsOf = ({ prisma }: OtherToolsHistory, { origin }: MigrationOptions): PrismaRow[] =>
  prisma.filter((row) => row.migration_name === origin?.name);

export function isAppliedByPrisma(history: OtherToolsHistory, migration: MigrationOptions): boolean {
  const { origin, replaces = [] } = migration;
  const hashes = origin === undefined ? [] : hashesOf(origin);
  const accepted = [...hashes, ...hashes.map(withoutPadding), ...replaces];
  return prismaRowsOf(history, migration).some(({ checksum }) => !checksum || accepted.includes(checksum));
}

/** Throws `failed_precondition` if Prisma has applied other SQL under the name of this file. */
export function checkPrismaConflict(history: OtherToolsHistory, migration: MigrationOptions): void {
  const [row] = prismaRowsOf(history, migration);
  if (row === undefined || isAppliedByPrisma(history, migration)) return;

  throw new HoldfastError(
    'failed_precondition',
    `Prisma has applied a migration named ${row.migration_name} to this database, with other SQL than ` +
      "this file has. If that is another application's, rename this one or give the service its own " +
      `database. To adopt Prisma's tables instead, add the line: -- holdfast: replaces=${row.checksum}`,
  );
}

export function isAppliedByDrizzle({ drizzle }: OtherToolsHistory, { origin }: MigrationOptions): boolean {
  if (origin === undefined) return false;
  // Drizzle tells migrations apart by their time.
  if (origin.createdAtMs !== undefined)
    return drizzle.some((row) => Number(row.created_at) === origin.createdAtMs);
  return drizzle.some(({ hash }) => hashesOf(origin).includes(hash));
}

/** Returns those of the migrations that a history on PostgreSQL lists, even if with other SQL. */
export async function migrationsRecordedByOtherTool(
  select: Select,
  migrations: Migrations,
): Promise<MigrationOptions[]> {
  const files = migrations.filter(
    (migration): migration is MigrationOptions => migration instanceof Object && 'origin' in migration,
  );
  if (files.length === 0) return [];

  const history = await readOtherToolsHistory(select, 'postgresql');
  return files.filter(
    (file) => prismaRowsOf(history, file).length > 0 || isAppliedByDrizzle(history, file),
  );
}

/**
 * Drizzle keeps one history for a whole PostgreSQL database, and does not record the schema that it migrated.
 * So `applied` counts for a service only if the tables of those files are on its search path.
 */
export async function areDrizzleTablesOnPath(
  select: Select,
  applied: readonly MigrationOptions[],
  warn: WarnOnce,
): Promise<boolean> {
  const tables = tablesLeftBy(applied);
  if (tables.length === 0) return true;

  const names = tables.map((name) => quoteLiteral(quoteIdentifier(name))).join(', ');
  const missing = await select<{ name: string }>(
    `SELECT name FROM unnest(ARRAY[${names}]) name
      WHERE NOT EXISTS (SELECT FROM pg_class WHERE oid = to_regclass(name))`,
  );
  if (missing.length === 0) return true;

  const hasSome = missing.length < tables.length;
  const lacked = missing.map(({ name }) => name).join(', ');
  warn(
    `Drizzle has applied ${applied[0]?.origin?.name} to this database, but the search path lacks ` +
      `${lacked}. ` +
      (hasSome
        ? 'Its migrations are not run again: create what is missing in a new one.'
        : 'Its migrations run again, and create a separate set of tables.'),
  );
  return hasSome;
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
