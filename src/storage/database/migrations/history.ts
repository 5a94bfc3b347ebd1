import { type Kysely, sql } from 'kysely';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { DatabaseEngine } from '../engine.ts';
import { legacyFloatParametersTableName } from '../values/catalog.ts';
import { type AnyTables, type MigrationStep, matchesChecksum, migrationTitleOf } from './list.ts';

type Db = Kysely<AnyTables>;

interface Applied {
  readonly version: number;
  readonly checksum: string;
  readonly breaking: number;
}

/** What a database records about the migrations of one owner. */
export interface MigrationHistory {
  /** From `schema_versions`, which every release reads and writes. */
  readonly version: number;
  /** From `holdfast_migrations`. It lacks the migrations that a release without checksums has applied. */
  readonly applied: readonly Applied[];
  /** The sum of the versions of all owners. It changes whenever a migration is applied. */
  readonly total: number;
  /** The name of the file at each position, or null. It ends where a release before 0.6.0 took over. */
  readonly names?: readonly (string | null)[] | undefined;
  /** The files that earlier releases have skipped. Undefined until 0.5.0 or later has read the folder. */
  readonly skipped?: readonly string[] | undefined;
  /** Whether Drizzle's history in this database is that of another schema's tables. */
  readonly ignoresDrizzle?: boolean | undefined;
}

/**
 * The row of `holdfast_migrations` at this position, which earlier releases ignore, has the names of the
 * skipped files as JSON in place of a checksum.
 */
const skippedFilesPosition = 0;
/** A row at this position, which earlier releases ignore too, stands for `ignoresDrizzle`. */
const ignoresDrizzlePosition = -1;
/** This row has `names` as JSON. A new column would break the INSERT of earlier releases. */
const fileNamesPosition = -2;

/** The columns of the two tables of the history. */
export const migrationHistoryTableSql = {
  holdfast_migrations: `(service TEXT NOT NULL, version INTEGER NOT NULL,
      checksum TEXT NOT NULL, breaking INTEGER NOT NULL, PRIMARY KEY (service, version))`,
  schema_versions: '(service TEXT PRIMARY KEY, version INTEGER)',
} as const;

/** Returns which of the two tables of the history exist. */
async function historyTables(db: Db, system: DatabaseEngine['system']): Promise<readonly string[]> {
  // `to_regclass` alone answers from the session's cache, which may predate the migration whose lock this
  // session has waited for. PostgreSQL refreshes that cache when a table such as `pg_class` is locked.
  const select =
    system === 'sqlite'
      ? sql`SELECT name FROM sqlite_master WHERE name IN ('schema_versions', 'holdfast_migrations')`
      : sql`SELECT name FROM unnest(ARRAY['schema_versions', 'holdfast_migrations']) name
          WHERE EXISTS (SELECT FROM pg_class WHERE oid = to_regclass(name))`;
  return ((await select.execute(db)).rows as { name: string }[]).map(({ name }) => name);
}

/** Reads only the version of a history that has at least one migration. */
export async function readSchemaVersion(db: Db, owner: string): Promise<number | undefined> {
  const select = db.selectFrom('schema_versions').select('version').where('service', '=', owner);
  return (await select.executeTakeFirst())?.version;
}

export async function readMigrationHistory(
  db: Db,
  system: DatabaseEngine['system'],
  owner: string,
): Promise<MigrationHistory> {
  const tables = await historyTables(db, system);
  const versions = tables.includes('schema_versions')
    ? await db.selectFrom('schema_versions').selectAll().execute()
    : [];
  const version: number = versions.find(({ service }) => service === owner)?.version ?? 0;
  const total = versions.reduce((sum, row) => sum + row.version, 0);
  if (version === 0 || !tables.includes('holdfast_migrations')) return { version, applied: [], total };
  const select = db.selectFrom('holdfast_migrations').selectAll().where('service', '=', owner);
  const rows = (await select.execute()) as Applied[];

  const applied = rows.filter((each) => each.version > 0 && each.version <= version).sort(byVersion);
  const listAt = (position: number): string[] | undefined => {
    const row = rows.find((each) => each.version === position);
    return row && JSON.parse(row.checksum);
  };
  const names = listAt(fileNamesPosition);
  const skipped = listAt(skippedFilesPosition);
  const ignoresDrizzle = rows.some((each) => each.version === ignoresDrizzlePosition);
  return { version, applied, total, names, skipped, ignoresDrizzle };
}

const byVersion = (a: Applied, b: Applied): number => a.version - b.version;

/** Throws `failed_precondition` if a program with these migrations must not use the database. */
export function checkMigrationHistory(
  owner: string,
  { version, applied }: MigrationHistory,
  steps: readonly MigrationStep[],
): void {
  for (const { version: number, checksum, breaking } of applied) {
    const step = steps[number - 1];
    if (step === undefined && breaking) {
      throw refusal(
        `The database of ${owner} has version ${version}, and this program knows ${steps.length}. ` +
          `Migration ${number} is breaking: run the newer program, or restore the database from a backup.`,
      );
    }
    if (step === undefined || matchesChecksum(step, checksum)) continue;
    const moved = steps.find((each) => each.checksum === checksum && checksum !== 'function');
    const { file, refusal: doubt } = step.origin ?? {};
    if (moved !== undefined && doubt !== undefined) throw refusal(`${file} ${doubt}.`);

    const option = step.origin
      ? `add the line: -- holdfast: replaces=${checksum}`
      : `write it as { up, replaces: ['${checksum}'] }.`;
    throw refusal(
      moved === undefined
        ? `${migrationTitleOf(step, owner)} was edited after it was applied: restore it and append a ` +
            `new one. In development on SQLite, npx holdfast db reset ${owner} starts an empty database. ` +
            `If both texts have the same effect, ${option}`
        : `The migrations of ${owner} were reordered: the database applied as migration ${number} what is ` +
            `now migration ${moved.version}. Move it back, and append the others after it.`,
    );
  }
}

const refusal = (text: string): HoldfastError => new HoldfastError('failed_precondition', text);

/** Returns the applied migrations whose record is missing, or lacks a `breaking` that was added later. */
export function unrecordedMigrations(
  { version, applied }: MigrationHistory,
  steps: readonly MigrationStep[],
): readonly MigrationStep[] {
  const records = new Map(applied.map((each) => [each.version, each]));
  return steps.slice(0, version).filter((step) => {
    const record = records.get(step.version);
    return record === undefined || (step.breaking === true && !record.breaking);
  });
}

/** The transaction must hold the migration lock. */
export async function recordMigrations(
  tx: Db,
  system: DatabaseEngine['system'],
  owner: string,
  steps: readonly MigrationStep[],
  { version, names, skipped, ignoresDrizzle }: Omit<MigrationHistory, 'applied' | 'total'>,
): Promise<void> {
  const tables = await historyTables(tx, system);
  if (!tables.includes('holdfast_migrations')) {
    if (system === 'sqlite' && tables.includes('schema_versions')) {
      const marker = sql.table(legacyFloatParametersTableName);
      await sql`CREATE TABLE IF NOT EXISTS ${marker} (unused INTEGER)`.execute(tx);
    }
    await sql
      .raw(`CREATE TABLE holdfast_migrations ${migrationHistoryTableSql.holdfast_migrations}`)
      .execute(tx);
  }
  if (!tables.includes('schema_versions')) {
    await sql.raw(`CREATE TABLE schema_versions ${migrationHistoryTableSql.schema_versions}`).execute(tx);
  }
  const rows = steps.map(
    (step) => sql`(${owner}, ${step.version}, ${step.checksum}, ${step.breaking ? 1 : 0})`,
  );
  if (names !== undefined) rows.push(sql`(${owner}, ${fileNamesPosition}, ${JSON.stringify(names)}, 0)`);
  if (skipped !== undefined)
    rows.push(sql`(${owner}, ${skippedFilesPosition}, ${JSON.stringify(skipped)}, 0)`);
  if (ignoresDrizzle) rows.push(sql`(${owner}, ${ignoresDrizzlePosition}, 'ignores Drizzle', 0)`);
  await sql`INSERT INTO holdfast_migrations VALUES ${sql.join(rows)} ON CONFLICT (service, version)
    DO UPDATE SET checksum = excluded.checksum, breaking = excluded.breaking`.execute(tx);
  await sql`INSERT INTO schema_versions (service, version) VALUES (${owner}, ${version})
    ON CONFLICT (service) DO UPDATE SET version = excluded.version`.execute(tx);
}
