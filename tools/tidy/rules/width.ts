import type { LintRule } from '../finding.ts';
import { isGeneratedFile } from '../layout.ts';
import { limits } from '../limits.ts';

const held = /\.(ts|tsx|mjs|js|sh|proto|ya?ml|html|css)$|^\.ci\//;

/** Limits the line width. Markdown reflows, and a line with a URL cannot always be broken. */
export const lineWidthRule: LintRule = {
  name: 'width',
  *check(tree) {
    for (const { path, lines } of tree.files.values()) {
      if (!held.test(path) || isGeneratedFile(path)) continue;
      for (const [index, text] of lines.entries()) {
        if (text.length <= limits.columnsMax) continue;
        const columns = [...text].length;
        if (columns <= limits.columnsMax || text.includes('://')) continue;
        yield {
          file: path,
          line: index + 1,
          sentence: `${columns} columns, at most ${limits.columnsMax}.`,
        };
      }
    }
  },
};
