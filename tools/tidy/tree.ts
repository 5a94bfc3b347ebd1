import fs from 'node:fs';
import path from 'node:path';
import type { PackageManifest, TextFile } from './files.ts';
import { isGeneratedFile } from './layout.ts';
import { type ParsedSourceFile, parseSource } from './source.ts';

/** The input of a rule: every file of the repository, read once. Paths are relative, with `/`. */
export interface RepositoryTree {
  readonly files: ReadonlyMap<string, TextFile>;
  /** Code that was written by hand. It is parsed on first use, which takes seconds. */
  readonly sources: readonly ParsedSourceFile[];
  readonly manifest: PackageManifest;
  /** True for any file or folder of the repository, also one whose text is not read. */
  has(path: string): boolean;
  /** The paths of all folders. */
  readonly folders: ReadonlySet<string>;
}

const ignored = new Set(['node_modules', '.git', '.holdfast', '.cache', 'coverage', 'dist']);
/** This sample project is written as a user would write it, so the lint rules do not apply to it. */
const userProject = 'tools/product/workspace';
const textual = /\.(ts|tsx|mjs|js|json|md|sh|proto|ya?ml|html|css)$/;

export function readRepositoryTree(root: string): RepositoryTree {
  const files = new Map<string, TextFile>();
  const others = new Set<string>();
  const folders = new Set<string>();
  const visit = (folder: string): void => {
    for (const entry of fs.readdirSync(path.join(root, folder), { withFileTypes: true })) {
      if (ignored.has(entry.name)) continue;
      const name = folder === '' ? entry.name : `${folder}/${entry.name}`;
      if (name === userProject) others.add(name);
      else if (entry.isDirectory()) {
        folders.add(name);
        visit(name);
      } else if (textual.test(name) || name.startsWith('.ci/')) {
        const text = fs.readFileSync(path.join(root, name), 'utf8');
        files.set(name, { path: name, text, lines: text.replace(/\n$/, '').split(/\r?\n/) });
      } else {
        others.add(name);
      }
    }
  };
  visit('');
  const manifest = readManifest(files.get('package.json')?.text);
  const code = [...files.values()].filter(
    (file) => /\.(ts|mjs|js)$/.test(file.path) && !isGeneratedFile(file.path),
  );
  let sources: ParsedSourceFile[] | undefined;
  return {
    files,
    folders,
    manifest,
    get sources() {
      sources ??= code.map((file) => parseSource(file, manifest));
      return sources;
    },
    has: (name) => files.has(name) || others.has(name) || folders.has(name),
  };
}

function readManifest(text: string | undefined): PackageManifest {
  const empty: PackageManifest = { name: '', exports: {}, bin: {}, scripts: {}, dependencies: {} };
  const manifest =
    text === undefined ? empty : { ...empty, ...(JSON.parse(text) as Partial<PackageManifest>) };
  // For a conditional export, only the `default` target is considered.
  const exports = Object.entries(manifest.exports).map(([name, target]) => [
    name,
    Object(target).default ?? target,
  ]);
  return { ...manifest, exports: Object.fromEntries(exports) };
}
