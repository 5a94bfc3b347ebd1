/**
 * How Holdfast 0.4.0 read a folder. It ran some undo scripts, skipped some migrations, and ordered all by
 * number. Nothing is applied this way: it only explains the histories that it wrote, so it must not change.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { sortedByKey, versionKeyOf, wasFormerlySkipped } from './file-names.ts';
import { decodeFileText } from './file-text.ts';
import type { MigrationFolderLayout } from './layout.ts';
import { type FormerMigration, migrationChecksumOf } from './list.ts';
import { migrationStatementsOf } from './script.ts';
import { formerDownMarker } from './sections.ts';

const leadingVersion = /^V?(\d+(?:[._]\d+(?=[._]))*)/;

export function formerReadingOf(folder: string, layout: MigrationFolderLayout): FormerMigration[] {
  const files = layout.hasJournal ? layout.files : numberedIn(folder);
  return files.map(({ file }) => {
    const text = decodeFileText(readFileSync(file), file);
    const statements = migrationStatementsOf(text.slice(0, formerDownMarker.exec(text)?.index));
    return { file, checksum: migrationChecksumOf(statements) };
  });
}

function numberedIn(folder: string): { name: string; file: string }[] {
  const names = readdirSync(folder).filter(
    (name) => leadingVersion.test(name) && !wasFormerlySkipped(name),
  );
  const entries = names.flatMap((name) => {
    const candidates = ['', 'migration.sql', 'up.sql'].map((each) => join(folder, name, each));
    const file = candidates.find((each) => statSync(each, { throwIfNoEntry: false })?.isFile());
    return file === undefined ? [] : [{ name: name.replace(/(\.up)?\.sql$/i, ''), file }];
  });
  return sortedByKey(entries, ({ name }) => `${versionKeyOf(name, leadingVersion)} ${name}`);
}
