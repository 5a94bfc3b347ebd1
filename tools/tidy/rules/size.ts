import type { LintRule } from '../finding.ts';
import { isTestFile } from '../layout.ts';
import { limits } from '../limits.ts';

/** Limits the length of a file, so that each holds one concept. */
export const fileLengthRule: LintRule = {
  name: 'size',
  *check(tree) {
    for (const { path, lines } of tree.sources) {
      const linesMax = isTestFile(path) ? limits.testLinesMax : limits.codeLinesMax;
      if (lines.length <= linesMax) continue;
      const sentence = `${lines.length} lines, at most ${linesMax}: which two concepts are in here?`;
      yield { file: path, line: linesMax + 1, sentence };
    }
  },
};
