import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles, testPackageJson } from '../small-tree.ts';
import { internalImportsRule } from './internal.ts';

const platform = {
  'package.json': testPackageJson('network/calls', 'storage/cache'),
  'src/network/calls/index.ts':
    "export { open, pick as choose, jsonOrUndefined } from './a.ts';\nexport * from './b.ts';",
  'src/network/calls/a.ts': [
    '/** @internal */\nexport function pick() {}',
    '/** Opens it. */\nexport function open() {}',
    '/** @internal */\nexport function jsonOrUndefined() {}',
  ].join('\n'),
  'src/network/calls/b.ts': '/**\n * A pool.\n * @internal\n */\nexport interface Pool {}',
  'src/storage/cache/index.ts': 'export interface Pool {}',
};
const findingsFor = (files) => lintFindingsForFiles(internalImportsRule, { ...platform, ...files });

describe('internal', () => {
  it('reports an internal value or type that a system imports, under any name', () => {
    const text =
      "import { choose as take } from 'holdfast/calls';\nimport type { Pool } from 'holdfast/calls';";
    expect(findingsFor({ 'systems/echo/a.ts': text })).toEqual([
      expect.stringContaining('systems/echo/a.ts:1 internal: choose of holdfast/calls is internal.'),
      expect.stringContaining('systems/echo/a.ts:2 internal: Pool of holdfast/calls is internal.'),
    ]);
  });

  it('allows a public name, a tolerated one, and a namesake of another entry', () => {
    const text =
      "import { jsonOrUndefined, open } from 'holdfast/calls';\nimport { type Pool } from 'holdfast/cache';";
    expect(findingsFor({ 'systems/echo/a.ts': text })).toEqual([]);
  });

  it("allows internal names in a system's tests", () => {
    expect(findingsFor({ 'systems/echo/a.test.ts': "import { choose } from 'holdfast/calls';" })).toEqual(
      [],
    );
  });
});
