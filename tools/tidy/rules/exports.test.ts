import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles } from '../small-tree.ts';
import { packageExportsRule } from './exports.ts';

describe('exports', () => {
  it('reports exports and binaries that are missing, or exports that are not an index', () => {
    const description = {
      exports: {
        './std': './src/foundation/std/index.ts',
        './a': './src/a/index.ts',
        './b': './src/foundation/std/heap.ts',
      },
      bin: { holdfast: 'src/cli/bin.mjs' },
    };
    const files = {
      'package.json': JSON.stringify({ ...description }, null, 1),
      'src/foundation/std/index.ts': '',
      'src/foundation/std/heap.ts': '',
    };
    expect(lintFindingsForFiles(packageExportsRule, files)).toEqual([
      'package.json:4 exports: "./a" leads to src/a/index.ts, which is not there.',
      'package.json:5 exports: "./b" leads to src/foundation/std/heap.ts, which is no index.ts or public.ts.',
      'package.json:8 exports: "holdfast" leads to src/cli/bin.mjs, which is not there.',
    ]);
  });
});
