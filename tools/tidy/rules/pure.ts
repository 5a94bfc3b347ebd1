import type { Node } from 'acorn';
import type { LintRule } from '../finding.ts';
import { findGlobalVariableUses } from '../globals.ts';
import type { ImportSite } from '../imports.ts';
import { isPathInFolder, isProtocolCoreFile, isTestFile, owningFolderOf } from '../layout.ts';
import type { ParsedSourceFile } from '../source.ts';
import type { RepositoryTree } from '../tree.ts';
import { lineNumberOfNode, walkAst } from '../walk.ts';

/** Globals that introduce time, randomness, asynchrony or I/O. */
const impure = new Set([
  ...['Date', 'performance', 'setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask', 'Promise'],
  ...['process', 'console', 'fetch', 'WebSocket', 'EventSource', 'Worker', 'MessageChannel', 'crypto'],
  ...['globalThis', 'require', 'WeakRef', 'FinalizationRegistry'],
]);

const stdEntries = ['src/foundation/std/index.ts', 'src/foundation/std/public.ts'];

/**
 * Protocol cores (state machines), `foundation/std`, and the modules that a core imports from its own folder
 * must be deterministic.
 */
export const deterministicCoreRule: LintRule = {
  name: 'pure',
  *check(tree) {
    for (const [source, reachedFrom] of pureSources(tree)) {
      const suffix = reachedFrom === undefined ? '' : ` (imported by ${reachedFrom})`;
      for (const { line, what } of [...impureNodes(source), ...impureImports(source)]) {
        yield { file: source.path, line, sentence: `${what} is not for a pure file${suffix}.` };
      }
    }
  },
};

/** Returns the files that must be pure, each with the core that imports it unless it is a core itself. */
function pureSources(tree: RepositoryTree): Map<ParsedSourceFile, string | undefined> {
  const byPath = new Map(tree.sources.map((source) => [source.path, source]));
  const found = new Map<ParsedSourceFile, string | undefined>();
  for (const source of tree.sources) {
    const isStd = isPathInFolder(source.path, 'src/foundation/std') && !isTestFile(source.path);
    if (isStd || isProtocolCoreFile(source.path)) found.set(source, undefined);
  }
  // Iterating a Map also visits entries added during the iteration, so this loop follows imports
  // transitively.
  for (const [source, reachedFrom] of found) {
    for (const site of source.imports) {
      if (site.target.kind !== 'file' || !isOwn(source, site)) continue;
      const target = byPath.get(site.target.path);
      if (target !== undefined && !found.has(target)) found.set(target, reachedFrom ?? source.path);
    }
  }
  return found;
}

function impureNodes(source: ParsedSourceFile): { line: number; what: string }[] {
  const found: { line: number; what: string }[] = [];
  const add = (node: Node, what: string): void => {
    found.push({ line: lineNumberOfNode(node), what });
  };
  for (const { name, member, node } of findGlobalVariableUses(source.program)) {
    const readsNoClock = name === 'Date' && member === 'parse';
    if (impure.has(name) && !readsNoClock) add(node, `\`${name}\``);
    if (name === 'Math' && member === 'random') add(node, '`Math.random`');
  }
  walkAst(source.program, (node) => {
    if (node.type === 'AwaitExpression') add(node, '`await`');
    if (node.type === 'ImportExpression') add(node, '`import()`');
    if (node.type === 'MetaProperty' && 'meta' in node && isNamed(node.meta, 'import'))
      add(node, '`import.meta`');
    if ('async' in node && node.async === true) add(node, '`async`');
    if ('await' in node && node.await === true) add(node, '`for await`');
  });
  return found;
}

function isNamed(node: unknown, name: string): boolean {
  return typeof node === 'object' && node !== null && 'name' in node && node.name === name;
}

function impureImports(source: ParsedSourceFile): { line: number; what: string }[] {
  return source.imports
    .filter((site) => !site.typeOnly && !isAllowed(source, site))
    .map(({ line, specifier }) => ({ line, what: `Importing "${specifier}" as more than a type` }));
}

function isAllowed(source: ParsedSourceFile, site: ImportSite): boolean {
  if (site.target.kind !== 'file') return false;
  return isOwn(source, site) || stdEntries.includes(site.target.path);
}

/**
 * Whether the import is loaded at run time and stays within the same folder of src, or the same example
 * system. An import from a `driver/` folder, which holds the I/O code, never counts.
 */
function isOwn(source: ParsedSourceFile, { target, typeOnly }: ImportSite): boolean {
  if (target.kind !== 'file' || typeOnly || target.path.includes('/driver/')) return false;
  return owningFolderOf(source.path) === owningFolderOf(target.path);
}
