import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles } from '../small-tree.ts';
import { importDirectionRule } from './direction.ts';

describe('direction', () => {
  it('allows imports from a lower layer', () => {
    const text = "import { a } from '../../foundation/std/index.ts';\nimport { b } from './b.ts';";
    expect(lintFindingsForFiles(importDirectionRule, { 'src/network/calls/a.ts': text })).toEqual([]);
  });

  it('finds imports that point up or sideways, types and re-exports too', () => {
    const files = {
      'src/foundation/std/up.ts': "import type { Host } from '../host/index.ts';",
      'src/network/link/side.ts': "\nexport * from '../grpc/index.ts';",
      'src/foundation/host/inline.ts':
        "export function f(a: import('../../network/calls/index.ts').Call): void {}",
      'src/network/calls/late.ts':
        "export const load = () => import('../../application/service/index.ts');",
    };
    expect(lintFindingsForFiles(importDirectionRule, files).sort()).toEqual([
      'src/foundation/host/inline.ts:1 direction: ' +
        'src/foundation/host imports from src/network/calls, which stands above it.',
      'src/foundation/std/up.ts:1 direction: ' +
        'src/foundation/std imports from src/foundation/host, which stands above it.',
      'src/network/calls/late.ts:1 direction: ' +
        'src/network/calls imports from src/application/service, which stands above it.',
      'src/network/link/side.ts:2 direction: ' +
        'src/network/link imports from src/network/grpc, which stands beside it.',
    ]);
  });

  it('ignores imports inside comments and strings', () => {
    const text = `
      // import { a } from '../cli/index.ts';
      /* import type { B } from '../cli/index.ts'; */
      const text = "import { c } from '../cli/index.ts'";
      const more = \`import type { D } from '../cli/index.ts'\`;`;
    expect(lintFindingsForFiles(importDirectionRule, { 'src/foundation/std/a.ts': text })).toEqual([]);
  });

  it('lets tests, and only tests, use the simulator from below it', () => {
    const text = "import { simulate } from '../../verification/simulator/index.ts';";
    expect(lintFindingsForFiles(importDirectionRule, { 'src/foundation/host/a.test.ts': text })).toEqual(
      [],
    );
    expect(lintFindingsForFiles(importDirectionRule, { 'src/foundation/host/a.ts': text })).toHaveLength(1);
  });

  it('reports an import from outside src into the platform', () => {
    expect(
      lintFindingsForFiles(importDirectionRule, {
        'src/cli/a.ts': "import '../../systems/echo/system.ts';",
      }),
    ).toEqual([
      'src/cli/a.ts:1 direction: The platform does not import from outside src (systems/echo/system.ts).',
    ]);
  });

  it('reports a folder that is missing from the layer order', () => {
    expect(
      lintFindingsForFiles(importDirectionRule, { 'src/new/a.ts': "import '../foundation/std/index.ts';" }),
    ).toEqual([
      'src/new/a.ts:1 direction: src/new has no place in the order of folders in tools/tidy/layout.ts.',
    ]);
  });
});
