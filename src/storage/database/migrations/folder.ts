import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { AnyTables, MigrationOptions, Migrations } from './list.ts';
import { parseMigrationScript } from './script.ts';

interface Entry {
  readonly name: string;
  readonly file: string;
  readonly createdAtMs?: number;
}

const leadingVersion = /^V?(\d+(?:[._]\d+(?=[._]))*)/;

/**
 * Reads migrations from a folder of SQL files, as drizzle-kit, Prisma and most other tools write them. A
 * relative path starts at the working folder. Throws `invalid_argument` if their order cannot be told.
 *
 * @example
 * const migrations = migrationsIn<Tables>(new URL('./drizzle', import.meta.url));
 */
export function migrationsIn<Tables = AnyTables>(folder: string | URL): Migrations<Tables> {
  const path = typeof folder === 'string' ? resolve(folder) : fileURLToPath(folder);
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) {
    throw refusal(`There is no folder of migrations at ${path}.`);
  }

  const journal = join(path, 'meta', '_journal.json');
  const entries = existsSync(journal) ? listedIn(journal, path) : numberedIn(path);
  return entries.map(({ name, file, createdAtMs }): MigrationOptions => {
    const bytes = readFileSync(file);
    const sha256 = createHash('sha256').update(bytes).digest('hex');
    return { ...parseMigrationScript(decode(bytes, file), file), origin: { name, sha256, createdAtMs } };
  });
}

const refusal = (text: string): HoldfastError => new HoldfastError('invalid_argument', text);

/** drizzle-kit before 1.0 keeps the order in a journal. */
function listedIn(journal: string, folder: string): Entry[] {
  const entries = journalEntries(journal).map(({ tag, when }) => ({
    name: tag,
    file: join(folder, `${tag}.sql`),
    createdAtMs: when,
  }));

  const missing = entries.find(({ file }) => !existsSync(file));
  if (missing !== undefined) throw refusal(`${journal} lists ${missing.name}.sql, which does not exist.`);

  const isListed = (name: string): boolean => entries.some((entry) => `${entry.name}.sql` === name);
  const unlisted = readdirSync(folder).find((name) => /^\d.*\.sql$/.test(name) && !isListed(name));
  if (unlisted === undefined) return entries;
  throw refusal(`${journal} does not list ${unlisted}: create it with drizzle-kit generate --custom.`);
}

function journalEntries(journal: string): { tag: string; when: number }[] {
  const text = decode(readFileSync(journal), journal);
  try {
    return [...JSON.parse(text).entries];
  } catch (error) {
    throw refusal(`${journal} is not a journal of drizzle-kit: ${(error as Error).message}`);
  }
}

/** `0001_users.sql`, `0001_users.up.sql`, `V1__users.sql`, or `20260101120000_users/migration.sql`. */
function numberedIn(folder: string): Entry[] {
  const entries = readdirSync(folder).flatMap((name): Entry[] => {
    if (name.startsWith('.') || /[._]down\.sql$/i.test(name)) return [];
    if (/\.sql$/i.test(name))
      return [{ name: name.replace(/(\.up)?\.sql$/i, ''), file: join(folder, name) }];

    const file = ['migration.sql', 'up.sql'].map((each) => join(folder, name, each)).find(existsSync);
    if (file !== undefined) return [{ name, file }];
    if (!leadingVersion.test(name)) return [];
    throw refusal(`${join(folder, name)} is neither an SQL file nor a folder with migration.sql.`);
  });

  const unnumbered = entries.find(({ name }) => !leadingVersion.test(name));
  if (unnumbered !== undefined) {
    throw refusal(`${unnumbered.file} has no place among the migrations: begin its name with a number.`);
  }
  return entries.sort(byVersion);
}

/** The order must not depend on the machine's locale. */
function byVersion(a: Entry, b: Entry): number {
  const keyOf = ({ name }: Entry): string => {
    const numbers = (leadingVersion.exec(name)?.[1] ?? '').split(/[._]/);
    return `${numbers.map((each) => each.padStart(24, '0')).join('.')} ${name}`;
  };
  return keyOf(a) < keyOf(b) ? -1 : 1;
}

/** PowerShell's `>` writes UTF-16, with a byte order mark. */
function decode(bytes: Buffer, file: string): string {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)] ?? 'utf-8';
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    if (!text.includes('\0')) return text.replaceAll(/\r\n?/g, '\n');
  } catch {
    // The decoding error is ignored, because a clearer one is thrown below.
  }
  throw refusal(`${file} is not UTF-8 text: save it in that encoding.`);
}
