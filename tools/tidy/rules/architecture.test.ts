import { expect, it } from 'vitest';
import { lintFindingsForFiles } from '../small-tree.ts';
import { architectureDocRule } from './architecture.ts';

const sources = { 'src/foundation/std/index.ts': '', 'src/cli/main.ts': '' };

it('accepts an ARCHITECTURE.md that names every folder', () => {
  const pages = {
    'ARCHITECTURE.md': '`src/foundation` and `src/cli`',
    'src/foundation/README.md': '`std`',
  };
  expect(lintFindingsForFiles(architectureDocRule, { ...sources, ...pages })).toEqual([]);
});

it('reports a folder that is missing from ARCHITECTURE.md or from the README of its group', () => {
  expect(
    lintFindingsForFiles(architectureDocRule, { ...sources, 'ARCHITECTURE.md': '`src/foundation`' }).sort(),
  ).toEqual([
    expect.stringMatching(/^ARCHITECTURE\.md:1.*src\/cli is not named/),
    expect.stringMatching(/^src\/foundation\/README\.md:1.* std is not named/),
  ]);
});
