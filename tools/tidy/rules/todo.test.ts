import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles } from '../small-tree.ts';
import { todoCommentRule } from './todo.ts';

describe('todo', () => {
  it('reports a TODO or FIXME comment without an issue number', () => {
    const text = `
// TODO: faster
/* fine
   FIXME later */
interface A {
  a: string; // TODO better
}
// TODO(#12): faster
const text = 'TODO';
const TODO = 1;`;
    expect(lintFindingsForFiles(todoCommentRule, { 'src/foundation/std/a.ts': text })).toEqual([
      'src/foundation/std/a.ts:2 todo: TODO without an issue number.',
      'src/foundation/std/a.ts:4 todo: FIXME without an issue number.',
      'src/foundation/std/a.ts:6 todo: TODO without an issue number.',
    ]);
  });
});
