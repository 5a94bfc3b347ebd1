import path from 'node:path';
import type { LintRule } from '../finding.ts';

const listFile = 'docs/reference/imports.md';

// These patterns read the text, because types are absent from the syntax trees of tidy.
const exportClause = /^export (?:type )?\{([^}]*)\}/gm;
const exportedDeclaration = /^export (?:async |abstract )?\w+\*? (\w+)/gm;
const starExport = /^export (?:type )?\*/m;

/** Each path of the package exports exactly the names that the manual lists as the public API. */
export const publicApiRule: LintRule = {
  name: 'public-api',
  *check(tree) {
    const rows = tree.files.get(listFile)?.lines ?? [];

    for (const [subpath, target] of Object.entries(tree.manifest.exports)) {
      const entry = tree.files.get(path.posix.normalize(target));
      if (entry === undefined || !entry.path.endsWith('.ts')) continue;

      const specifier = path.posix.join(tree.manifest.name, subpath);
      const rowIndex = rows.findIndex((row) => row.startsWith(`| \`${specifier}\` |`));
      const atRow = { file: listFile, line: Math.max(rowIndex + 1, 1) };
      if (rowIndex < 0) yield { ...atRow, sentence: `${specifier} has no row.` };
      if (starExport.test(entry.text)) {
        yield { file: entry.path, line: 1, sentence: `Name each export of ${specifier}: "*" hides them.` };
      }

      const listed = namesInRow(rows[rowIndex] ?? '');
      const exported = namesExportedBy(entry.text);
      for (const name of exported.filter((each) => !listed.includes(each))) {
        yield { ...atRow, sentence: `${specifier} exports ${name}: list it, or keep it private.` };
      }
      for (const name of listed.filter((each) => !exported.includes(each))) {
        yield { ...atRow, sentence: `${name} is listed, but ${specifier} does not export it.` };
      }
    }
  },
};

function namesInRow(row: string): string[] {
  const [, _specifier, ...cells] = row.split('|');
  return [...cells.join().matchAll(/`(\w+)`/g)].map(([, name = '']) => name);
}

function namesExportedBy(text: string): string[] {
  const bindings = [...text.matchAll(exportClause)].flatMap(([, list = '']) => list.split(','));
  // The exported name comes last in `a`, `type a` and `b as a`.
  const named = bindings.flatMap((binding) => binding.match(/\w+/g)?.at(-1) ?? []);
  const declared = [...text.matchAll(exportedDeclaration)].map(([, name = '']) => name);
  return [...named, ...declared];
}
