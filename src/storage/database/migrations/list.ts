import { createHash } from 'node:crypto';
import type { Transaction } from 'kysely';
import { checkOptions, HoldfastError, type KnownOptions } from '../../../foundation/std/index.ts';
import { stripSqlLiteralsAndComments, tokenizeSql } from '../sql-text.ts';

/** The table types of a database whose tables are not declared: any name is accepted. */
// biome-ignore lint/suspicious/noExplicitAny: Kysely's own way to switch off the checks of names
export type AnyTables = any;

type Change = string | readonly string[] | ((tx: Transaction<AnyTables>) => Promise<unknown>);

/** A migration with options. */
export interface MigrationOptions {
  readonly up: Change;
  /** Programs whose list ends before this migration refuse to start once it has been applied. */
  readonly breaking?: boolean | undefined;
  /** With `false` the SQL runs outside a transaction, and must be safe to repeat after a failure. */
  readonly transaction?: boolean | undefined;
  /** Checksums of earlier texts of this migration, which databases may have applied instead. */
  readonly replaces?: readonly string[] | undefined;
  /** Set by `migrationsIn`. */
  readonly origin?: MigrationFileIdentity | undefined;
}

/** Identifies a migration's file by the values that other migration tools record for it. */
export interface MigrationFileIdentity {
  readonly name: string;
  readonly sha256: string;
  /** From the journal of drizzle-kit. */
  readonly createdAtMs?: number | undefined;
  /** The hashes that the file has with other line ends, and without its `-- holdfast:` lines. */
  readonly variantSha256s?: readonly string[];
  readonly file?: string;
  readonly folder?: MigrationFolder;
  /** Whether the file has the line `-- holdfast: run`. */
  readonly isMarkedToRun?: boolean;
  readonly earlier?: EarlierTreatment;
  /** Whether that line would also run statements that are left out now. */
  readonly hasUnmarkedUndo?: boolean;
  /** Why the file must not be applied. A database that has applied it already still opens. */
  readonly refusal?: string | undefined;
  /** Like `refusal`, for PostgreSQL only. */
  readonly postgresRefusal?: string | undefined;
}

/** What the migrations of one folder share. */
export interface MigrationFolder {
  readonly warnings: readonly string[];
  /** Why no further file must be applied. */
  readonly refusal?: string | undefined;
  readonly leftOut: readonly LeftOutFile[];
  /** Returns what Holdfast 0.4.0 applied from the folder, in its order. */
  formerReading(): readonly FormerMigration[];
}

/** An undo script, or a file with the line `-- holdfast: never-run`. */
export interface LeftOutFile {
  readonly name: string;
  readonly file: string;
  readonly earlier: EarlierTreatment;
}

/** What Holdfast 0.4.0 and 0.5.0 did with a file. */
export interface EarlierTreatment {
  readonly isSkippedIn040: boolean;
  readonly isSkippedIn050: boolean;
  checksumIn050(): string | undefined;
}

export interface FormerMigration {
  readonly file: string;
  readonly checksum: string;
}

/**
 * One version of a schema: SQL statements, a function, or either with options. In SQL, `{id}` stands for an
 * integer primary key whose values are generated and never reused; `{timestamp}`, `{date}`, `{boolean}`,
 * `{json}` and `{bytes}` for column types that behave alike on both databases; and `{now}` for the time.
 */
export type Migration = Change | MigrationOptions;

declare const tables: unique symbol;

/**
 * All migrations in order; `Tables` describes the schema after the last. A released migration never changes,
 * and a new one only adds, so that running instances of the previous release keep working.
 *
 * @example
 * const migrations: Migrations<Tables> = [
 *   'CREATE TABLE notes (id {id}, text TEXT NOT NULL)',
 *   'ALTER TABLE notes ADD COLUMN due {timestamp}',
 * ];
 */
export type Migrations<Tables = AnyTables> = readonly Migration[] & { readonly [tables]?: Tables };

export interface MigrationStep extends MigrationOptions {
  /** The schema version after this migration. */
  readonly version: number;
  /** Stored in databases, so its computation must not change. */
  readonly checksum: string;
}

/** Throws `invalid_argument` for an entry that is not a migration. */
export function migrationStepsOf(owner: string, migrations: Migrations): readonly MigrationStep[] {
  return Array.from(migrations, (migration, index) => {
    const hasOptions = typeof migration === 'object' && migration !== null && !Array.isArray(migration);
    const options = (hasOptions ? migration : { up: migration }) as MigrationOptions;
    const title = migrationTitleOf({ ...options, version: index + 1 }, owner);
    checkOptions(title, options, migrationOptions);

    const problem = problemOf(options);
    if (problem !== undefined) throw new HoldfastError('invalid_argument', `${title} ${problem}.`);
    return { ...options, version: index + 1, checksum: migrationChecksumOf(options.up) };
  });
}

/** Keeps the position of a file that a database has applied, and that the folder now leaves out. */
export function leftOutStepOf({ name, file }: LeftOutFile, checksum: string): MigrationStep {
  const refusal =
    'a new database leaves it out: keep the file, and repair any difference in a new migration';
  return { up: [], version: 0, checksum, origin: { name, file, sha256: '', refusal } };
}

export const matchesChecksum = (step: MigrationStep, checksum: string): boolean =>
  step.checksum === checksum || step.replaces?.includes(checksum) === true;

/** Names a migration in a message. */
export const migrationTitleOf = (
  { version, origin }: Pick<MigrationStep, 'version' | 'origin'>,
  owner: string,
): string => `Migration ${version}${origin === undefined ? '' : ` (${origin.name})`} of ${owner}`;

const migrationOptions: KnownOptions<MigrationOptions> = {
  up: true,
  breaking: true,
  transaction: true,
  replaces: true,
  origin: 'internal',
};

function problemOf({ up, transaction }: MigrationOptions): string | undefined {
  if (typeof up === 'function')
    return transaction === false ? 'must be SQL to run without a transaction' : undefined;
  const texts = [up].flat();
  if (!texts.every((text) => typeof text === 'string')) {
    return 'must be a statement, a list of statements or a function';
  }
  // This check covers applied migrations too, and those may have `SET"name"`, which was not recognized.
  const usesSession = (text: string): boolean =>
    /^(set|begin|start)\b/.test(stripSqlLiteralsAndComments(text)) && !/\bset"/i.test(text);
  return transaction === false && texts.some(usesSession)
    ? 'cannot use SET or BEGIN without a transaction: each statement has its own connection'
    : undefined;
}

/**
 * Computes a migration's checksum. A function's source text is not included, because it depends on the
 * compiler.
 */
export function migrationChecksumOf(up: Change): string {
  if (typeof up === 'function') return 'function';
  const tokens = JSON.stringify([up].flat().map(tokenizeSql));
  return createHash('sha256').update(tokens).digest('hex').slice(0, 16);
}
