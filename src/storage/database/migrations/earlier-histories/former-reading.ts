/**
 * How Holdfast 0.4.0 read a folder. It ran some undo scripts, skipped some migrations, and ordered all by
 * number. The histories that it wrote depend on this, so it must not change.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { sortedByKey, versionKeyOf } from '../file-names.ts';
import { lenientTextOf } from '../file-text.ts';
import type { MigrationFolderLayout } from '../layout.ts';
import type { FormerMigration } from '../list.ts';
import { formerChecksumOf } from './former-splitting.ts';
import { formerDownMarker } from './sections.ts';

const leadingVersion = /^V?(\d+(?:[._]\d+(?=[._]))*)/;

/** Holdfast 0.4.0 took every such name for an undo script. */
export const wasFormerlySkipped = (name: string): boolean => /[._]down\.sql$/i.test(name);

export const formerScriptOf = (text: string): string => text.slice(0, formerDownMarker.exec(text)?.index);

export function formerReadingOf(folder: string, layout: MigrationFolderLayout): FormerMigration[] {
  const files = layout.hasJournal ? layout.files : numberedIn(folder);
  return files.map(({ file }) => {
    const text = lenientTextOf(readFileSync(file));
    return { file, checksum: formerChecksumOf(formerScriptOf(text)) };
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
