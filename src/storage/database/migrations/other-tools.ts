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

const hashesOf = ({ sha256, variantSha256s = [] }: MigrationFileIdentity): string[] => [
  sha256,
  ...variantSha256s,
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

export function isAppliedByDrizzle(
  { drizzle }: OtherToolsHistory,
  { origin, replaces }: MigrationOptions,
): boolean {
  if (origin === undefined) return false;
  if (drizzle.some(({ hash }) => replaces?.includes(hash))) return true;

  // Drizzle tells migrations apart by their time.
  if (origin.createdAtMs !== undefined)
    return drizzle.some((row) => Number(row.created_at) === origin.createdAtMs);
  return drizzle.some(({ hash }) => hashesOf(origin).includes(hash));
}

/**
 * Drizzle skips a file that is older than its newest row, such as a baseline of squashed files. Throws
 * `failed_precondition` if running it would create a table that exists, and that the service has not created.
 */
export async function checkDrizzleConflict(
  select: Select,
  system: DatabaseEngine['system'],
  history: OtherToolsHistory,
  { step, earlier }: { step: MigrationOptions; earlier: readonly MigrationOptions[] },
): Promise<void> {
  const { file, createdAtMs, isMarkedToRun } = step.origin ?? {};
  const newest = history.drizzle.toSorted((a, b) => Number(a.created_at) - Number(b.created_at)).at(-1);
  if (newest === undefined || createdAtMs === undefined || isMarkedToRun) return;
  if (createdAtMs > Number(newest.created_at)) return;

  const own = tablesLeftBy(earlier.filter((each) => !isAppliedByDrizzle(history, each)));
  const created = tablesLeftBy([step]).filter((name) => !own.includes(name));
  const existing = await visibleTables(select, system, created);
  if (existing.length === 0) return;

  const separation =
    system === 'sqlite' ? 'give the service its own file' : 'add schema=<name> to DATABASE_URL';
  throw new HoldfastError(
    'failed_precondition',
    `${file} is older than Drizzle's newest migration in this database, and creates the existing table ` +
      `${existing.join(', ')}. For a separate set of tables, ${separation}. To adopt Drizzle's tables ` +
      `without running the file, add the line: -- holdfast: replaces=${newest.hash}`,
  );
}

/** Returns those of the tables that a statement finds by their unqualified names. */
async function visibleTables(
  select: Select,
  system: DatabaseEngine['system'],
  names: readonly string[],
): Promise<string[]> {
  if (names.length === 0) return [];

  const list = names.map(quoteLiteral).join(', ');
  const rows = await select<{ name: string }>(
    system === 'sqlite'
      ? `SELECT name FROM sqlite_master WHERE name IN (${list})`
      : `SELECT name FROM unnest(ARRAY[${list}]) name
          WHERE EXISTS (SELECT FROM pg_class WHERE oid = to_regclass(quote_ident(name)))`,
  );
  return rows.map(({ name }) => name);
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

  const visible = await visibleTables(select, 'postgresql', tables);
  const missing = tables.filter((name) => !visible.includes(name));
  if (missing.length === 0) return true;

  const hasSome = missing.length < tables.length;
  const lacked = missing.map(quoteIdentifier).join(', ');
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
