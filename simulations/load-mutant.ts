import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';

/** A text replacement in one file. */
export interface SourceTextReplacement {
  /** The path within the folder. `from` must occur exactly once in this file. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** A mistake planted in the source of a folder. */
export interface SourceMutant extends SourceTextReplacement {
  readonly name: string;
  /** Describes the deliberate bug. */
  readonly bug: string;
  /** Further changes, for a bug that other code would otherwise compensate for. */
  readonly besides?: readonly SourceTextReplacement[] | undefined;
}

/** The folder that is copied and loaded. */
export interface MutationTargetFolder {
  /** src by default. */
  readonly within?: 'src' | 'systems' | undefined;
  readonly folder: string;
  /** The file in it that is loaded. */
  readonly entry: string;
}

const root = path.resolve(import.meta.dirname, '..');
const leftOut = /\.test\.ts$|\/(testing|testdata)$/;

/** Loads a modified copy of a source folder. The copy's modules have their own state. */
export function loadMutant(
  { within = 'src', folder, entry }: MutationTargetFolder,
  mutant: SourceMutant,
): unknown {
  const parent = path.join(root, '.holdfast', 'mutants');
  mkdirSync(parent, { recursive: true });
  const top = mkdtempSync(path.join(parent, `${mutant.name}-`));
  try {
    const copy = path.join(top, within, folder);
    const filter = (file: string): boolean => !leftOut.test(file);
    cpSync(path.join(root, within, folder), copy, { recursive: true, filter });
    linkSiblings(path.join(within, folder), top);
    for (const each of [mutant, ...(mutant.besides ?? [])]) change(mutant.name, copy, each);
    // Avoid `import()`, because scenarios are created synchronously.
    const load = createRequire(import.meta.url);
    return load(path.join(copy, entry));
  } finally {
    rmSync(top, { recursive: true, force: true });
  }
}

/** Links the folders around the copy to the originals, so that the copy imports the very same modules. */
function linkSiblings(folder: string, top: string): void {
  const parent = path.dirname(folder);
  if (parent === '.') return;
  for (const entry of readdirSync(path.join(root, parent), { withFileTypes: true })) {
    const sibling = path.join(parent, entry.name);
    if (entry.isDirectory() && sibling !== folder)
      symlinkSync(path.join(root, sibling), path.join(top, sibling), 'junction');
  }
  linkSiblings(parent, top);
}

function change(name: string, folder: string, { file: inFolder, from, to }: SourceTextReplacement): void {
  const file = path.join(folder, inFolder);
  const source = readFileSync(file, 'utf8');
  const count = source.split(from).length - 1;
  if (count !== 1)
    throw new Error(`The mutant ${name} changes a text that occurs ${count} times in ${file}.`);
  writeFileSync(
    file,
    source.replace(from, () => to),
  );
}
