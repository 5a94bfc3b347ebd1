import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getCallSites } from 'node:util';
import { nestedCommentRefusalOf, ternSeparator } from './comments.ts';
import { formerReadingOf } from './earlier-histories/former-reading.ts';
import { supersededChecksumsOf } from './earlier-histories/former-splitting.ts';
import { decodeFileText } from './file-text.ts';
import { isolationRefusalOf } from './isolation.ts';
import { migrationFolderLayoutOf } from './layout.ts';
import type {
  AnyTables,
  FormerMigration,
  MigrationFileIdentity,
  MigrationFolder,
  MigrationOptions,
  Migrations,
} from './list.ts';
import { runRemedyOf } from './refusals.ts';
import { migrationStatementsOf, parseMigrationScript } from './script.ts';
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
    refusal: layout.refusal,
    leftOut: layout.leftOut,
    formerReading: () => (former ??= formerReadingOf(path, layout)),
  };

  return layout.files.map(({ script = '', ...identity }): MigrationOptions => {
    const { file } = identity;
    const bytes = readFileSync(file);
    const text = decodeFileText(bytes, file);

    if (script !== text && !hasStatements(script) && hasStatements(text)) {
      warnings.push(`${file} runs nothing, because all its statements are in its down section.`);
    }

    const origin = {
      ...identity,
      ...fileHashesOf(bytes),
      refusal: identity.refusal ?? placeholderRefusalOf(identity, script, text),
      postgresRefusal: nestedCommentRefusalOf(script, text) ?? isolationRefusalOf(identity, script, text),
      folder: shared,
    };
    const { replaces = [], ...options } = parseMigrationScript({ script, text }, file);
    return { ...options, replaces: [...replaces, ...supersededChecksumsOf(script)], origin };
  });
}

/** `--watch` follows imports, and has no other way to learn of the folder. */
function reportToWatcher(migrationFolder: string): void {
  if (process.env.HOLDFAST_REPORT_MIGRATIONS !== 'on') return;

  const [, , migrationsInCaller] = getCallSites(3);
  process.send?.({ migrationFolder, caller: migrationsInCaller?.scriptName }, undefined, {}, () => {});
}

function placeholderRefusalOf(
  file: Omit<MigrationFileIdentity, 'sha256'>,
  script: string,
  text: string,
): string | undefined {
  const pattern = placeholderPatternOf(file.name, text);
  if (pattern === undefined || file.isMarkedToRun) return undefined;

  const placeholder = pattern.exec(migrationStatementsOf(script).join('\n'))?.[0];
  if (placeholder === undefined) return undefined;
  return (
    `has the placeholder ${placeholder}, which Holdfast does not fill in: write its value. ` +
    `To run it as it is, ${runRemedyOf(file)}`
  );
}

/** Flyway and tern fill in placeholders from their own settings, also inside strings. */
function placeholderPatternOf(name: string, text: string): RegExp | undefined {
  if (/^V\d/.test(name)) return /\$\{[\w.:-]+\}/;
  return text.includes(ternSeparator) ? /\{\{.+?\}\}/ : undefined;
}

/** Other tools record the hash of a file, which changes with a checkout's line ends and an added option. */
function fileHashesOf(bytes: Buffer): Pick<MigrationFileIdentity, 'sha256' | 'variantSha256s'> {
  const text = bytes.toString();
  const withoutOptions = text.replaceAll(/^--\s*holdfast:.*\r?\n?/gm, '');
  // A line that was appended may have brought the file's last line end with it.
  const texts =
    withoutOptions === text ? [text] : [text, withoutOptions, withoutOptions.replace(/\r?\n$/, '')];

  const variants = texts.flatMap((each) => [
    each,
    ...['\n', '\r\n'].map((end) => each.replaceAll(/\r?\n/g, end)),
  ]);
  return {
    sha256: hash('sha256', bytes),
    variantSha256s: [...new Set(variants)].map((each) => hash('sha256', each)),
  };
}
