import { expect, it } from 'vitest';
import { lintFindingsForFiles } from '../small-tree.ts';
import { awaitedPropertiesRule } from './awaited-properties.ts';

it('reports each asynchronous call of fast-check that is not awaited', () => {
  const text = `import * as fc from 'fast-check';
import { sample as draw, nat } from 'fast-check';
import assert from 'node:assert';
fc.assert(fc.property(nat(), () => {}));
const [first] = draw(nat());
await fc.assert(fc.property(nat(), assert));
assert((await draw(nat())).length);`;

  expect(lintFindingsForFiles(awaitedPropertiesRule, { 'src/foundation/std/a.test.ts': text })).toEqual([
    'src/foundation/std/a.test.ts:4 await: Write await before fc.assert().',
    'src/foundation/std/a.test.ts:5 await: Write await before draw().',
  ]);
});
