import path from 'node:path';
import type { RepositoryTree } from './tree.ts';

/** A name that a file imports or re-exports with `import { … } from` or `export { … } from`. */
export interface NamedBinding {
  /** The name in the other module. */
  readonly name: string;
  /** The name in this file, which differs after `as`. */
  readonly alias: string;
  readonly specifier: string;
  readonly offset: number;
}

// These patterns read the text, because types are absent from the syntax trees of tidy.
const namedClause = /^(?:import|export) (?:type )?\{([^}]*)\} from '([^']+)'/gm;
const starExport = /^export (?:type )?\* from '([^']+)'/gm;
const documentedExport = /\/\*\*((?:(?!\*\/).)*)\*\/\nexport (?:async |abstract )?\w+\*? (\w+)/gs;

export function* namedBindingsOf(text: string): Iterable<NamedBinding> {
  for (const match of text.matchAll(namedClause)) {
    const [, list = '', specifier = ''] = match;
    for (const [, name = '', alias = name] of list.matchAll(/(?:type )?(\w+)(?: as (\w+))?/g)) {
      yield { name, alias, specifier, offset: match.index };
    }
  }
}

/** Whether the declaration that `file` exports as `name`, directly or from another file, is `@internal`. */
export function isInternalExport(tree: RepositoryTree, file: string, name: string): boolean {
  const text = tree.files.get(file)?.text ?? '';
  const isInternalIn = (specifier: string, nameThere: string): boolean =>
    isInternalExport(tree, path.posix.join(path.posix.dirname(file), specifier), nameThere);

  for (const binding of namedBindingsOf(text)) {
    if (binding.alias === name) return isInternalIn(binding.specifier, binding.name);
  }
  for (const [, comment = '', declared] of text.matchAll(documentedExport)) {
    if (declared === name) return comment.includes('@internal');
  }
  return [...text.matchAll(starExport)].some(([, specifier = '']) => isInternalIn(specifier, name));
}
