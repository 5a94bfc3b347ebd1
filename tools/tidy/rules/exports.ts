import type { LintRule } from '../finding.ts';
import { lineNumberAtOffset } from '../walk.ts';

/** Every export of package.json exists and is a folder's `index.ts` or `public.ts`. */
export const packageExportsRule: LintRule = {
  name: 'exports',
  *check(tree) {
    const text = tree.files.get('package.json')?.text ?? '';
    const at = (value: string): { file: string; line: number } => {
      return {
        file: 'package.json',
        line: lineNumberAtOffset(text, Math.max(text.indexOf(`"${value}"`), 0)),
      };
    };
    const { exports, bin } = tree.manifest;
    for (const [name, target] of [...Object.entries(exports), ...Object.entries(bin)]) {
      const file = target.replace(/^\.\//, '');
      if (!tree.has(file)) {
        yield { ...at(target), sentence: `"${name}" leads to ${file}, which is not there.` };
      } else if (name in exports && file !== 'package.json' && !/\/(index|public)\.ts$/.test(file)) {
        yield { ...at(target), sentence: `"${name}" leads to ${file}, which is no index.ts or public.ts.` };
      }
    }
  },
};
