import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles } from '../small-tree.ts';
import { lineWidthRule } from './width.ts';

describe('width', () => {
  it('limits code lines to 110 characters, except URLs, Markdown and generated code', () => {
    const files = {
      'src/foundation/std/a.ts': `${'a'.repeat(110)}\n${'a'.repeat(111)}\n${'😀'.repeat(110)}\n`,
      'src/foundation/std/b.ts': `// ${'a'.repeat(80)} https://example.org/${'a'.repeat(80)}`,
      'README.md': 'a'.repeat(300),
      'src/network/grpc/gen/a.ts': 'a'.repeat(300),
    };
    expect(lintFindingsForFiles(lineWidthRule, files)).toEqual([
      'src/foundation/std/a.ts:2 width: 111 columns, at most 110.',
    ]);
  });
});
