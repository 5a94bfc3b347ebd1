import { isBuiltin } from 'node:module';
import path from 'node:path';
import type { AnyNode, Program } from 'acorn';
import type { PackageManifest } from './files.ts';
import { lineNumberAtOffset, lineNumberOfNode, walkAst } from './walk.ts';

/** An import or re-export statement of a file. */
export interface ImportSite {
  readonly line: number;
  /** The module specifier, as written in the source. */
  readonly specifier: string;
  /** Nothing is loaded at run time: `import type`, `export type`, or `import('...')` within a type. */
  readonly typeOnly: boolean;
  readonly target: ImportTarget;
}

export type ImportTarget =
  | { readonly kind: 'file'; readonly path: string }
  /** The import uses this package's own name, but is not among its exports. */
  | { readonly kind: 'missing' }
  | { readonly kind: 'builtin' }
  | { readonly kind: 'package'; readonly name: string };

export function importsOf(
  program: Program,
  types: string,
  folder: string,
  manifest: PackageManifest,
): ImportSite[] {
  const sites: ImportSite[] = [];
  const add = (specifier: string, line: number, typeOnly: boolean): void => {
    sites.push({ specifier, line, typeOnly, target: resolve(specifier, folder, manifest) });
  };
  walkAst(program, (node) => {
    const source = sourceOf(node as AnyNode);
    if (typeof source === 'string') add(source, lineNumberOfNode(node), false);
  });
  const typeImports =
    /\b(?:import|export)\s+type\b[^'";]*?\bfrom\s*(['"])(.*?)\1|\bimport\(\s*(['"])(.*?)\3\s*\)/g;
  for (const match of types.matchAll(typeImports)) {
    add(match[2] ?? match[4] ?? '', lineNumberAtOffset(types, match.index), true);
  }
  return sites;
}

function sourceOf(node: AnyNode): unknown {
  switch (node.type) {
    case 'ImportDeclaration':
    case 'ExportAllDeclaration':
    case 'ExportNamedDeclaration':
      return node.source?.value;
    case 'ImportExpression':
      return node.source.type === 'Literal' ? node.source.value : undefined;
    default:
      return undefined;
  }
}

function resolve(specifier: string, folder: string, manifest: PackageManifest): ImportTarget {
  if (specifier.startsWith('.')) return { kind: 'file', path: path.posix.join(folder, specifier) };
  if (isBuiltin(specifier)) return { kind: 'builtin' };
  const own = specifier === manifest.name || specifier.startsWith(`${manifest.name}/`);
  if (own) {
    const exported = manifest.exports[`.${specifier.slice(manifest.name.length)}`];
    return exported === undefined
      ? { kind: 'missing' }
      : { kind: 'file', path: path.posix.normalize(exported) };
  }
  const name = specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
  return { kind: 'package', name };
}
