import { existsSync, readFileSync, realpathSync } from 'node:fs';
import Module, { createRequire } from 'node:module';
import { join, sep } from 'node:path';
import { markNeedsLoader } from './for-node.ts';
import {
  isPath,
  isSourceFile,
  resolveFileOrIndex,
  resolvePathAlias,
  resolveSourceFile,
} from './resolve.ts';

/**
 * Returns the source file that a `require` in a source file means by a path without its extension. Node would
 * complete that path with `.js` or `.json`, and so prefer an old build or a data file of the same name.
 */
export function requiredSourceFile(specifier: string, parent: string): string | undefined {
  if (!isSourceFile(parent) || isSourceFile(specifier)) return undefined;

  const file = isPath(specifier)
    ? resolveSourceFile(specifier, parent)
    : fileInWorkspacePackage(specifier, parent);
  if (file === undefined || !isSourceFile(file)) return undefined;

  markNeedsLoader(file);
  return file;
}

/** A path into a package is completed only if the package has no `exports`. */
function fileInWorkspacePackage(specifier: string, parent: string): string | undefined {
  const [, name, path] = /^((?:@[^/]+\/)?[^@#/][^/]*)\/(.+)$/.exec(specifier) ?? [];
  if (name === undefined || path === undefined) return undefined;
  if (resolvePathAlias(specifier, parent) !== undefined) return undefined;

  const searched = createRequire(parent).resolve.paths(specifier) ?? [];
  const manifest = searched.map((folder) => join(folder, name, 'package.json')).find(existsSync);
  if (manifest === undefined || realpathSync(manifest).split(sep).includes('node_modules'))
    return undefined;

  const hasExports = 'exports' in JSON.parse(readFileSync(manifest, 'utf8'));
  return hasExports ? undefined : resolveFileOrIndex(join(manifest, '..', path));
}

/**
 * Node remembers what a specifier means for a whole folder, and then calls no hook. A JavaScript file and a
 * TypeScript file in one folder can mean different files, so the latter asks for its file by the full path.
 */
export function requireSourceFilesByFullPath(): void {
  const { require } = Module.prototype;
  Module.prototype.require = function (this: Module, specifier: string) {
    const isFromFile = typeof specifier === 'string' && typeof this?.filename === 'string';
    const file = isFromFile ? requiredSourceFile(specifier, this.filename) : undefined;
    return require.call(this, file ?? specifier);
  };
}
