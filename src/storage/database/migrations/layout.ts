/** Recognizes which tool has written a folder, and lists its migrations in that tool's order. */
import { existsSync, globSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join, sep } from 'node:path';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { earlierNameReaderOf } from './earlier-histories/earlier-readings.ts';
import { declaredDirectionOf, sortedByKey, versionKeyOf } from './file-names.ts';
import { decodeFileText, lenientTextOf } from './file-text.ts';
import { type FileReading, readMigrationFile } from './reading.ts';
import { optionWordsIn } from './script.ts';
import { isDoubtfulPair } from './sections.ts';
import { arePairedNames, nameVerdictOf } from './undo-names.ts';

export interface MigrationFile extends FileReading {
  readonly name: string;
  readonly file: string;
  readonly createdAtMs?: number;
}

export interface MigrationFolderLayout {
  readonly files: readonly MigrationFile[];
  readonly leftOut: readonly MigrationFile[];
  readonly warnings: readonly string[];
  /** Why no further file must be applied. */
  readonly refusal?: string | undefined;
  readonly hasJournal: boolean;
}

const runs = ({ script }: MigrationFile): boolean => script !== undefined;
const refusal = (text: string): HoldfastError => new HoldfastError('invalid_argument', text);
const isFolder = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
const isSql = (name: string): boolean => name.toLowerCase().endsWith('.sql');
const isNumbered = (name: string): boolean => versionKeyOf(name) !== undefined;

/** Throws `invalid_argument` for a file that has no place in the order. */
export function migrationFolderLayoutOf(folder: string): MigrationFolderLayout {
  if (!isFolder(folder)) throw refusal(`There is no folder of migrations at ${folder}.`);

  const [operations] = globSync('**/ops.json', { cwd: folder }).sort();
  if (operations !== undefined) {
    throw refusal(
      `${join(folder, operations)} is a migration of Prisma 8, which Holdfast does not read. ` +
        'Write its statements as an SQL file, and move it out of the folder.',
    );
  }

  const names = readdirSync(folder).filter((name) => !name.startsWith('.'));
  const journal = join(folder, 'meta', '_journal.json');
  if (existsSync(journal)) return drizzleLayout(folder, names, journal);

  const subfolders = names.filter((name) => isFolder(join(folder, name)));
  const scripts = names.filter((name) => isSql(name) && !subfolders.includes(name));
  const nested = subfolders.flatMap((name) => subfolderMigration(folder, name) ?? []);
  const loose = readLooseFiles(folder, scripts);
  const leftOut = [...nested, ...loose].filter((file) => !runs(file));

  const others = names.filter(
    (name) => !scripts.includes(name) && !nested.some((each) => each.name === name),
  );
  const unreadable = others.find(isNumbered);
  if (unreadable !== undefined) {
    throw refusal(`${join(folder, unreadable)} is neither an SQL file nor a folder with migration.sql.`);
  }

  const isPrisma = names.includes('migration_lock.toml') && nested.length > 0;
  if (isPrisma) return { ...prismaLayout(nested.filter(runs), loose.filter(runs)), leftOut };

  const seconds = loose.filter((file) => isLeftOutAsSecond(file, scripts));
  const paired = loose.filter(runs).map((file) => withDoubtOfPair(file, seconds));
  const files = inNumberedOrder([...nested.filter(runs), ...paired]);

  const warnings = subfolders.flatMap((name) => subfolderProblemOf(join(folder, name)) ?? []);
  // A folder's problems are reported with its migrations, so nobody would see those of an empty list.
  if (files.length === 0 && warnings[0] !== undefined) throw refusal(warnings[0]);
  return { files, leftOut, warnings, refusal: warnings[0], hasJournal: false };
}

const isLeftOutAsSecond = (second: MigrationFile, names: readonly string[]): boolean =>
  !runs(second) &&
  nameVerdictOf(basename(second.file), names) === 'second-of-pair' &&
  !optionWordsIn(textOf(second.file)).includes('never-run');

/**
 * The doubt about a pair's second file is attached to the first. The second gets no place in the order,
 * because it has none in the databases that have applied the first.
 */
function withDoubtOfPair(first: MigrationFile, seconds: readonly MigrationFile[]): MigrationFile {
  const doubtful = seconds.find(
    ({ file }) =>
      arePairedNames(basename(first.file), basename(file)) &&
      isDoubtfulPair(first.script ?? '', textOf(file)),
  );
  if (doubtful === undefined || first.refusal !== undefined) return first;

  const doubt =
    `is paired with ${basename(doubtful.file)}, which may or may not undo it. If it does, add the line ` +
    '"-- holdfast: never-run" to that file. If not, give it a new number and the line "-- holdfast: run"';
  return { ...first, refusal: doubt };
}

/** Flyway and others search subfolders at any depth. Holdfast does not, because they may be archives. */
function subfolderProblemOf(subfolder: string): string | undefined {
  const paths = globSync('**/*.[sS][qQ][lL]', { cwd: subfolder }).sort();
  const numbered = paths.find((path) => path.split(sep).some(isNumbered));
  if (numbered === undefined) return undefined;

  return (
    `The numbered files in ${subfolder}, such as ${numbered}, are not applied, because it is a subfolder. ` +
    'Move those that are migrations into the folder itself, and move the subfolder out of it.'
  );
}

/** An undo script is never applied, so it need not be valid text. */
const textOf = (file: string): string => lenientTextOf(readFileSync(file));

const readWholeFile = (file: string): FileReading =>
  readMigrationFile({ text: textOf(file), isWhole: true });

function subfolderMigration(folder: string, name: string): MigrationFile | undefined {
  const file = ['migration.sql', 'up.sql'].map((each) => join(folder, name, each)).find(existsSync);
  return file === undefined ? undefined : { name, file, ...readWholeFile(file) };
}

function readLooseFiles(folder: string, names: readonly string[]): MigrationFile[] {
  const earlierReadingsOf = earlierNameReaderOf(folder, names);

  return names.map((name) => {
    const file = join(folder, name);
    const reading = readMigrationFile({
      text: textOf(file),
      isWhole: declaredDirectionOf(name) === 'up',
      name: { verdict: nameVerdictOf(name, names), earlier: earlierReadingsOf(name) },
    });
    return { name: name.replace(/(\.up)?\.sql$/i, ''), file, ...reading };
  });
}

/** Prisma applies its subfolders in the order of their names as text, and no file beside them. */
function prismaLayout(
  nested: MigrationFile[],
  loose: MigrationFile[],
): Omit<MigrationFolderLayout, 'leftOut'> {
  const numbered = loose.filter(({ name }) => isNumbered(name));
  const warnings = loose.map(({ file }) => `Prisma does not apply ${file}, which is in no subfolder.`);
  const unplaced = numbered.map((each) => ({
    ...each,
    refusal: `is ignored by Prisma: move it to ${each.name}/migration.sql, or out of the folder`,
  }));

  return { files: sortedByKey([...nested, ...unplaced], ({ name }) => name), warnings, hasJournal: false };
}

function inNumberedOrder(files: readonly MigrationFile[]): MigrationFile[] {
  const unnumbered = files.find(({ name }) => !isNumbered(name));
  if (unnumbered !== undefined) {
    throw refusal(`${unnumbered.file} has no place among the migrations: begin its name with a number.`);
  }

  // Diesel has written its timestamps with and without dashes, and compares them as text without.
  const withoutDashes = ({ name }: MigrationFile): string => name.replaceAll('-', '').replace('_', ' ');
  const isOfDiesel = ({ name, file }: MigrationFile): boolean =>
    basename(file) === 'up.sql' && /^\d{4}-?\d\d-?\d\d/.test(name);
  if (files.every(isOfDiesel)) return sortedByKey(files, withoutDashes);

  // Prisma, drizzle-kit 1 and dbmate write timestamps and compare names as text, which places a name that
  // has only a date among them. The other tools compare numbers.
  const isOfTextTool = ({ file }: MigrationFile): boolean =>
    basename(file) === 'migration.sql' ||
    /^--\s*migrate:up\b/m.test(decodeFileText(readFileSync(file), file));
  const isTextOrder = files.some(({ name }) => /^\d{14}_/.test(name)) && files.every(isOfTextTool);
  return sortedByKey(files, ({ name }) => (isTextOrder ? name : `${versionKeyOf(name)} ${name}`));
}

/** drizzle-kit before 1.0 applies what its journal lists. */
function drizzleLayout(folder: string, names: readonly string[], journal: string): MigrationFolderLayout {
  const files = journalEntries(journal).map(({ tag, when }) => ({
    name: tag,
    file: join(folder, `${tag}.sql`),
    createdAtMs: when,
  }));

  const missing = files.find(({ file }) => !existsSync(file));
  if (missing !== undefined) throw refusal(`${journal} lists ${missing.name}.sql, which does not exist.`);

  const listed = files.map(({ name }) => `${name}.sql`);
  const unlisted = names.filter((name) => /^\d.*\.sql$/.test(name) && !listed.includes(name));

  // A merge leaves files among the listed ones. A file after all of them was added in order to run.
  const numberOf = (name: string): number => Number.parseInt(name, 10);
  const appended = unlisted.find((name) => listed.every((other) => numberOf(other) < numberOf(name)));
  if (appended !== undefined) {
    throw refusal(`${journal} does not list ${appended}: create it with drizzle-kit generate --custom.`);
  }

  const warnings = unlisted.map((name) => `${name} is not applied, because ${journal} does not list it.`);
  const read = files.map((entry) => ({ ...entry, ...readWholeFile(entry.file) }));
  return {
    files: read.filter(runs),
    leftOut: read.filter((file) => !runs(file)),
    warnings,
    hasJournal: true,
  };
}

function journalEntries(journal: string): { tag: string; when: number }[] {
  const text = decodeFileText(readFileSync(journal), journal);
  try {
    return [...JSON.parse(text).entries];
  } catch (error) {
    throw refusal(`${journal} is not a journal of drizzle-kit: ${(error as Error).message}`);
  }
}
