import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles } from '../small-tree.ts';
import { fileLengthRule } from './size.ts';

describe('size', () => {
  it('limits source files to 400 lines, allows longer tests, and exempts generated code', () => {
    const files = {
      'src/foundation/std/fits.ts': '\n'.repeat(400),
      'src/foundation/std/long.ts': '\n'.repeat(401),
      'src/foundation/std/long.test.ts': '\n'.repeat(500),
      'src/network/grpc/gen/long.ts': '\n'.repeat(900),
    };
    expect(lintFindingsForFiles(fileLengthRule, files)).toEqual([
      'src/foundation/std/long.ts:401 size: 401 lines, at most 400: which two concepts are in here?',
    ]);
  });
});
