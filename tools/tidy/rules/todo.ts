import type { LintRule } from '../finding.ts';

/** Deferred work must be tracked in an issue, which a comment may refer to. */
export const todoCommentRule: LintRule = {
  name: 'todo',
  *check(tree) {
    for (const source of tree.sources) {
      for (const { text, line } of source.asides) {
        const word = /\b(TODO|FIXME|XXX)\b(?!.*#\d)/.exec(text)?.[1];
        if (word !== undefined)
          yield { file: source.path, line, sentence: `${word} without an issue number.` };
      }
    }
  },
};
