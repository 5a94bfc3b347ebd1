import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { AnyNode, ImportDeclaration, Property } from 'acorn';
import { resolveSourceFile } from '../../foundation/typescript/index.ts';
import { limits } from './limits.ts';
import type { ConfigPath } from './problem.ts';
import { parseSourceFile, type SourceFile, type SourcePosition, startPositionOf } from './syntax-tree.ts';

/**
 * Maps a path in a config's data to its location in the source. The value is followed through
 * `defineConfig({...})`, constants, spreads, and imports into the files of the systems. If the data is
 * computed at run time, the location of its nearest ancestor is returned.
 */
export interface ConfigSourceLocation {
  readonly file: string;
  /** Undefined if no part of the path was found, so that only the file is known. */
  readonly position?: SourcePosition | undefined;
  /** The path within `file`. Following an import removes the part of the path that led to it. */
  readonly path: ConfigPath;
}

export function locateConfigPathInSource(
  file: string,
  path: ConfigPath,
  atKey = false,
): ConfigSourceLocation {
  let spot = defaultExport(parseSourceFile(file));
  if (spot === undefined) return { file, path };
  const resolver = new Resolver();
  let fileFrom = 0;
  for (const [index, key] of path.entries()) {
    const container: Spot = resolver.resolve(spot);
    if (container.source.file !== spot.source.file) fileFrom = index;
    const found = resolver.child(container, key, atKey && index === path.length - 1);
    spot = found ?? container;
    if (found === undefined) break;
  }
  return { file: spot.source.file, position: startPositionOf(spot.node), path: path.slice(fileFrom) };
}

/** Returns the imports of a file and their locations. */
export function importsOf(
  file: string,
): { readonly specifier: string; readonly position: SourcePosition }[] {
  return (parseSourceFile(file)?.program.body ?? [])
    .flatMap((node) => ('source' in node && node.source) || [])
    .map((literal) => ({ specifier: String(literal.value), position: startPositionOf(literal) }));
}

interface Spot {
  readonly source: SourceFile;
  readonly node: AnyNode;
}

/** Follows expressions to the literals that they stand for, in a bounded number of steps. */
class Resolver {
  #steps = 0;

  /** Resolves an expression through pass-through calls, constants and imports. */
  resolve(spot: Spot): Spot {
    const { source, node } = spot;
    if (++this.#steps > limits.filesFollowedMax * 10) return spot;
    if (node.type === 'CallExpression') {
      const inner = node.arguments[0] && this.resolve({ source, node: node.arguments[0] });
      return inner?.node.type === 'ObjectExpression' ? inner : spot;
    }
    const meant = node.type === 'Identifier' ? meaningOf(source, node.name) : undefined;
    return meant === undefined ? spot : this.resolve(meant);
  }

  /** Returns an element or a property's value, or with `atKey` the property's key. */
  child({ source, node }: Spot, key: string | number, atKey: boolean): Spot | undefined {
    if (node.type === 'ArrayExpression' && typeof key === 'number') {
      const elements = node.elements.slice(0, key + 1);
      if (elements.some((element) => element?.type === 'SpreadElement')) return undefined;
      return elements[key] ? { source, node: elements[key] } : undefined;
    }
    if (node.type !== 'ObjectExpression') return undefined;
    // The last property wins, as at run time.
    for (const property of node.properties.toReversed()) {
      if (property.type === 'SpreadElement') {
        const found = this.child(this.resolve({ source, node: property.argument }), key, atKey);
        if (found !== undefined) return found;
      } else if (nameOf(property) === String(key)) {
        return { source, node: atKey ? property.key : property.value };
      }
    }
    return undefined;
  }
}

function nameOf({ computed, key }: Property): string | undefined {
  if (key.type === 'Identifier' && !computed) return key.name;
  return key.type === 'Literal' ? String(key.value) : undefined;
}

function defaultExport(source: SourceFile | undefined): Spot | undefined {
  const exported = source?.program.body.find((node) => node.type === 'ExportDefaultDeclaration');
  return source && exported && { source, node: exported.declaration };
}

/** Resolves a name in a file to a constant's value or an import. */
function meaningOf(source: SourceFile, name: string): Spot | undefined {
  for (const node of source.program.body) {
    if (node.type === 'ImportDeclaration') {
      const found = imported(source, node, name);
      if (found !== undefined) return found;
    }
    const declaration = node.type === 'ExportNamedDeclaration' ? node.declaration : node;
    if (declaration?.type !== 'VariableDeclaration' || declaration.kind !== 'const') continue;
    for (const { id, init } of declaration.declarations) {
      if (id.type === 'Identifier' && id.name === name && init) return { source, node: init };
    }
  }
  return undefined;
}

function imported(source: SourceFile, node: ImportDeclaration, name: string): Spot | undefined {
  const specifier = node.specifiers.find(({ local }) => local.name === name);
  if (specifier === undefined || specifier.type === 'ImportNamespaceSpecifier') return undefined;
  const target = parseSourceFile(fileOf(source.file, String(node.source.value)) ?? '');
  if (target === undefined) return undefined;
  const wanted =
    specifier.type === 'ImportSpecifier' && specifier.imported.type === 'Identifier'
      ? specifier.imported.name
      : 'default';
  return wanted === 'default' ? defaultExport(target) : meaningOf(target, wanted);
}

function fileOf(from: string, specifier: string): string | undefined {
  const source = resolveSourceFile(specifier, from);
  if (source !== undefined) return source;
  if (specifier.startsWith('file:')) return fileURLToPath(specifier);
  try {
    return createRequire(from).resolve(specifier);
  } catch {
    return undefined;
  }
}
