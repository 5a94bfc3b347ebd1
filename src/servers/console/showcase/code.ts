import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { ExperimentCode } from '../../../operations/topology/index.ts';
import { holdfastFolder } from './holdfast-folder.ts';
import type { CodeView } from './wire.ts';

/** Reads the files that an experiment names, as they are on disk now. No request can name another file. */
export async function codeViewOf(code: ExperimentCode | undefined): Promise<CodeView> {
  if (code === undefined) throw new HoldfastError('not_found', 'This experiment shows no code.');

  const files = code.files.map(async ({ file, summary, marked }) => ({
    path: pathOf(file),
    summary,
    marked,
    text: await readFile(urlOf(file), 'utf8'),
  }));
  const { file, ...change } = code.change;
  return { files: await Promise.all(files), change: { ...change, path: pathOf(file) } };
}

/** The console runs in the project's folder. */
const pathOf = (file: URL | string): string => relative(process.cwd(), fileURLToPath(urlOf(file)));

/** The installed package has Holdfast's own files only in their compiled form. */
function urlOf(file: URL | string): URL {
  if (file instanceof URL) return file;

  const source = new URL(file, holdfastFolder);
  return existsSync(source)
    ? source
    : new URL(file.replace(/^src\/(.*)\.ts$/, 'dist/$1.js'), holdfastFolder);
}
