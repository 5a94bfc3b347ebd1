import path from 'node:path';
import type { AnyNode } from 'acorn';
import type { LintFinding, LintRule } from '../finding.ts';
import { declaredNames } from '../globals.ts';
import { isGeneratedFile } from '../layout.ts';
import type { ParsedSourceFile } from '../source.ts';
import { lineNumberAtOffset, lineNumberOfNode, walkAst } from '../walk.ts';

/** Vague words that do not say what something is. */
const empty = /^(utils?|utilit(y|ies)|helpers?|commons?|managers?|base|impls?|shared)$/;
/** Words that are vague as a prefix: BaseStore, CommonEvents, SharedClock. */
const emptyInFront = /^(Base|Common|Shared)$/;

/** Names must use the vocabulary of the domain. */
export const fileNamingRule: LintRule = {
  name: 'names',
  *check(tree) {
    for (const place of [...tree.folders, ...tree.files.keys()]) {
      if (isGeneratedFile(`${place}/`)) continue;
      const word = path.posix
        .basename(place)
        .split(/[-._]/)
        .find((part) => empty.test(part));
      if (word !== undefined)
        yield { file: place, line: 1, sentence: `"${word}" says nothing: name what is in it.` };
    }
    for (const source of tree.sources) yield* emptyExports(source);
  },
};

function* emptyExports(source: ParsedSourceFile): Iterable<LintFinding> {
  for (const { name, line } of exportsOf(source)) {
    const words = name.split(/(?<=[a-z0-9])(?=[A-Z])|_/);
    const last = words.at(-1)?.toLowerCase() ?? '';
    if (!empty.test(last) && !emptyInFront.test(words[0] ?? '')) continue;
    yield { file: source.path, line, sentence: `"${name}" says nothing: name what it does or holds.` };
  }
}

function exportsOf(source: ParsedSourceFile): { name: string; line: number }[] {
  const found: { name: string; line: number }[] = [];
  walkAst(source.program, (node) => {
    for (const name of exportedBy(node as AnyNode)) found.push({ name, line: lineNumberOfNode(node) });
  });
  for (const match of source.types.matchAll(/\bexport\s+(?:declare\s+)?(?:interface|type)\s+(\w+)/g)) {
    found.push({ name: match[1] ?? '', line: lineNumberAtOffset(source.types, match.index) });
  }
  return found;
}

function exportedBy(node: AnyNode): string[] {
  if (node.type !== 'ExportNamedDeclaration') return [];
  const { declaration } = node;
  // A re-export is checked where it is declared, unless it is renamed.
  if (!declaration) return node.specifiers.map(({ exported }) => ('name' in exported ? exported.name : ''));
  if (declaration.type === 'VariableDeclaration')
    return declaration.declarations.flatMap(({ id }) => declaredNames(id));
  return [declaration.id.name];
}
