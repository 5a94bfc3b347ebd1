import type { LintRule } from '../finding.ts';
import { srcFolderOf } from '../layout.ts';

/**
 * ARCHITECTURE.md must name each folder of src, and the README of a folder that groups other folders must
 * name each of them.
 */
export const architectureDocRule: LintRule = {
  name: 'architecture',
  *check(tree) {
    const missing = new Map<string, string>();
    const expect = (file: string, name: string): void => {
      if (!tree.files.get(file)?.text.includes(`\`${name}\``)) missing.set(name, file);
    };
    for (const file of tree.files.keys()) {
      const [top, inner] = srcFolderOf(file)?.split('/') ?? [];
      if (top !== undefined) expect('ARCHITECTURE.md', `src/${top}`);
      if (inner !== undefined) expect(`src/${top}/README.md`, inner);
    }
    for (const [name, file] of missing) yield { file, line: 1, sentence: `${name} is not named.` };
  },
};
