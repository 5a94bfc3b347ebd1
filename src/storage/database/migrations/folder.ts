import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ternSeparator } from './comments.ts';
import { decodeFileText } from './file-text.ts';
import { migrationFolderLayoutOf } from './layout.ts';
import { formerReadingOf } from './legacy/former-reading.ts';
import type {
  AnyTables,
  FormerMigration,
  MigrationFileIdentity,
  MigrationFolder,
  MigrationOptions,
  Migrations,
} from './list.ts';
import { parseMigrationScript } from './script.ts';
import { hasStatements } from './sections.ts';

/**
 * Reads migrations from a folder of SQL files, as drizzle-kit, Prisma and most other tools write them. A
 * relative path starts at the working folder. Throws `invalid_argument` if their order cannot be told.
 *
 * @example
 * const migrations = migrationsIn<Tables>(new URL('./drizzle', import.meta.url));
 */
export function migrationsIn<Tables = AnyTables>(folder: string | URL): Migrations<Tables> {
  const path = typeof folder === 'string' ? resolve(folder) : fileURLToPath(folder);
  reportToWatcher(path);
  const layout = migrationFolderLayoutOf(path);

  const warnings = [...layout.warnings];
  let former: FormerMigration[] | undefined;
  const shared: MigrationFolder = {
    warnings,
    leftOut: layout.leftOut,
    formerReading: () => (former ??= formerReadingOf(path, layout)),
  };

  return layout.files.map(({ script = '', ...identity }): MigrationOptions => {
    const { name, file } = identity;
    const bytes = readFileSync(file);
    const text = decodeFileText(bytes, file);

    const placeholder = placeholderPatternOf(name, text)?.exec(script)?.[0];
    if (placeholder !== undefined) {
      warnings.push(`${file} has the placeholder ${placeholder}, which Holdfast does not fill in.`);
    }
    if (script !== text && !hasStatements(script) && hasStatements(text)) {
      warnings.push(`${file} runs nothing, because all its statements are in its down section.`);
    }

    const origin = { ...identity, ...fileHashesOf(bytes), folder: shared };
    return { ...parseMigrationScript({ script, text }, file), origin };
  });
}

/** `holdfast up --watch` follows imports, and has no other way to learn of the folder. */
function reportToWatcher(migrationFolder: string): void {
  if (process.env.HOLDFAST_REPORT_MIGRATIONS !== 'on') return;
  process.send?.({ migrationFolder }, undefined, {}, () => {});
}

/** Flyway and tern fill in placeholders from their own settings, also inside strings. */
function placeholderPatternOf(name: string, text: string): RegExp | undefined {
  if (/^V\d/.test(name)) return /\$\{[\w.:-]+\}/;
  return text.includes(ternSeparator) ? /\{\{.+?\}\}/ : undefined;
}

/** Other tools record the hash of a file, which changes with the line ends of a checkout. */
function fileHashesOf(bytes: Buffer): Pick<MigrationFileIdentity, 'sha256' | 'lineEndSha256s'> {
  const lines = bytes.toString().split(/\r?\n/);
  const lineEndSha256s = ['\n', '\r\n'].map((end) => hash('sha256', lines.join(end)));
  return { sha256: hash('sha256', bytes), lineEndSha256s };
}
