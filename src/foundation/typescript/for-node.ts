import { statSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { resolveThroughModuleHooks } from './hook-chain.ts';
import type { ModuleImportsAndExports } from './shape.ts';

// Node and `tsc` treat unused imports, class fields and `paths` differently. A program that Node can run by
// itself must behave the same with the loader, so a file gets `tsc`'s semantics only if it was evidently
// written for `tsc`.

/** Matches the files that Node does not run: declaration files, and TypeScript in an installed package. */
const notRunByNode = /\.d\.[cm]?ts$|[\\/]node_modules[\\/].*\.[cm]?tsx?$/;

const searchedFiles = new Set<string>();
const verdicts = new WeakMap<ModuleImportsAndExports, boolean>();

let isAsking = false;

/** While this is true, the loader must leave resolution to Node. */
export const isNativeResolutionActive = (): boolean => isAsking;

/** Records that an import of this file would have failed without the loader. */
export function markNeedsLoader(file: string): void {
  searchedFiles.add(file);
}

/**
 * Whether Node can resolve the file and all its imports without the loader. The caller checks the file's
 * syntax.
 */
export function resolvesWithoutLoader(file: string, shape: ModuleImportsAndExports): boolean {
  const { specifiers } = shape;
  const verdict =
    verdicts.get(shape) ?? (!searchedFiles.has(file) && specifiers.every((each) => nodeFinds(each, file)));

  verdicts.set(shape, verdict);
  return verdict;
}

function nodeFinds(specifier: string, parent: string): boolean {
  isAsking = true;
  try {
    const id = resolveThroughModuleHooks(specifier, parent);
    return !isAbsolute(id) || (statSync(id).isFile() && !notRunByNode.test(id));
  } catch {
    return false;
  } finally {
    isAsking = false;
  }
}
