import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles } from '../small-tree.ts';
import { declaredDependenciesRule } from './dependencies.ts';

const packageJson = JSON.stringify({
  name: 'holdfast',
  dependencies: { zod: '4.0.0', '@scope/a': '1.0.0' },
});

describe('dependencies', () => {
  it('reports a runtime import in shipped code that is not a dependency', () => {
    const files = {
      'package.json': packageJson,
      'src/foundation/std/a.ts':
        "import 'zod';\nimport '@scope/a/deep';\nimport 'node:fs';\nimport 'fast-check';",
      'src/foundation/std/b.ts': "import type { A } from 'fast-check';",
      'src/foundation/std/a.test.ts': "import 'fast-check';",
      'tools/a.ts': "import 'fast-check';",
      'systems/shop/page/a.ts': "import 'fast-check';",
    };
    expect(lintFindingsForFiles(declaredDependenciesRule, files)).toEqual([
      'src/foundation/std/a.ts:4 dependencies: "fast-check" is not among the dependencies users get.',
    ]);
  });

  it('lets only the examples import what their manifest declares', () => {
    const files = {
      'package.json': packageJson,
      'systems/dependencies/package.json': JSON.stringify({ dependencies: { luxon: '3.0.0' } }),
      'systems/shop/a.ts': "import 'luxon';\nimport 'colord';",
      'src/foundation/std/a.ts': "import 'luxon';",
    };
    expect(lintFindingsForFiles(declaredDependenciesRule, files).sort()).toEqual([
      'src/foundation/std/a.ts:1 dependencies: "luxon" is not among the dependencies users get.',
      'systems/shop/a.ts:2 dependencies: "colord" is not among the dependencies users get.',
    ]);
  });

  it('reports an import of holdfast that package.json does not export', () => {
    const files = { 'package.json': packageJson, 'bench/a.ts': "import 'holdfast/nothing';" };
    expect(lintFindingsForFiles(declaredDependenciesRule, files)).toEqual([
      'bench/a.ts:1 dependencies: package.json exports no "holdfast/nothing".',
    ]);
  });
});
