import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles, testPackageJson } from '../small-tree.ts';
import { publicApiRule } from './public-api.ts';

const findingsFor = (entry, list) =>
  lintFindingsForFiles(publicApiRule, {
    'package.json': testPackageJson('foundation/std'),
    'src/foundation/std/index.ts': entry,
    'docs/reference/imports.md': `# Imports\n${list}`,
  });

describe('public-api', () => {
  it('accepts a list that has every value and type', () => {
    const entry = [
      "export {\n  a,\n  type B,\n  inner as c,\n} from './a.ts';",
      "export type { D } from './d.ts';",
      'export async function e() {}',
    ].join('\n');
    expect(findingsFor(entry, '| `holdfast/std` | `a`, `c`, `e` | `B`, `D` |')).toEqual([]);
  });

  it('reports an export that is not listed, and a listed name that is gone', () => {
    expect(findingsFor("export { type Added } from './a.ts';", '| `holdfast/std` | `gone` |')).toEqual([
      'docs/reference/imports.md:2 public-api: holdfast/std exports Added: list it, or keep it private.',
      'docs/reference/imports.md:2 public-api: gone is listed, but holdfast/std does not export it.',
    ]);
  });

  it('reports a path without a row, and an export of everything', () => {
    expect(findingsFor("export * from './a.ts';", '')).toEqual([
      'docs/reference/imports.md:1 public-api: holdfast/std has no row.',
      'src/foundation/std/index.ts:1 public-api: Name each export of holdfast/std: "*" hides them.',
    ]);
  });
});
