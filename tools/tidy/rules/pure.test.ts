import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles, testPackageJson } from '../small-tree.ts';
import { deterministicCoreRule } from './pure.ts';

/** Returns the findings for a core file with this text, each as `line what`. */
function inCore(text: string): string[] {
  return lintFindingsForFiles(deterministicCoreRule, { 'src/network/calls/core/a.ts': text }).map(
    (finding) => {
      return finding
        .replace('src/network/calls/core/a.ts:', '')
        .replace(' pure:', '')
        .replace(' is not for a pure file.', '');
    },
  );
}

describe('pure', () => {
  it.each([
    ['const now = Date.now();', '`Date`'],
    ['const date = new Date();', '`Date`'],
    ['const id = Math.random();', '`Math.random`'],
    ["const id = Math['random']();", '`Math.random`'],
    ['const { random } = globalThis.Math;', '`globalThis`'],
    ['setTimeout(() => {}, 10);', '`setTimeout`'],
    ['const later = setImmediate;', '`setImmediate`'],
    ['performance.now();', '`performance`'],
    ['const home = process.env.HOME;', '`process`'],
    ['console.log(1);', '`console`'],
    ['const made = { fetch };', '`fetch`'],
    ['Promise.resolve(1);', '`Promise`'],
    ['async function f() {}', '`async`'],
    ['class A { async m() {} }', '`async`'],
    ['await f();', '`await`'],
    ['for await (const a of b) c(a);', '`for await`'],
    ["import('./b.ts');", '`import()`'],
    ['const here = import.meta.url;', '`import.meta`'],
    ["import fs from 'node:fs';", 'Importing "node:fs" as more than a type'],
    ["import { z } from 'zod';", 'Importing "zod" as more than a type'],
    ["export { a } from '../driver/a.ts';", 'Importing "../driver/a.ts" as more than a type'],
    ["import { c } from '../../host/index.ts';", 'Importing "../../host/index.ts" as more than a type'],
  ])('finds %s', (text, what) => {
    expect(inCore(`// One line above.\n${text}`)).toEqual([`2 ${what}`]);
  });

  it('ignores comments, strings, members, types and local names', () => {
    const text = `
      // Date.now(), await, setTimeout
      /** Promise of a Date */
      import type { Clock } from '../../host/index.ts';
      import { assert } from '../../../foundation/std/index.ts';
      import { limits } from '../limits.ts';
      import { other } from './other.ts';
      const text = 'await setTimeout(Date)' + \`Math.random \${other.process.Date}\`;
      interface Waiting { readonly promise: Promise<Date>; fetch(): void }
      class A { #Date = 1; process() { return this.#Date; } fetch = Math.max(1, 2); }
      export function f(process: { console: string }) { return { Date: process.console }; }`;
    expect(inCore(text)).toEqual([]);
  });

  it('applies to all of std except its tests', () => {
    const files = {
      'src/foundation/std/a.ts': 'Date.now();',
      'src/foundation/std/a.test.ts': 'Date.now();',
    };
    expect(lintFindingsForFiles(deterministicCoreRule, files)).toEqual([
      'src/foundation/std/a.ts:1 pure: `Date` is not for a pure file.',
    ]);
  });

  it('applies to the modules that a core imports, in systems too', () => {
    const files = {
      'package.json': testPackageJson('foundation/std'),
      'systems/shop/core/a.ts': "import { b } from '../b.ts';\nimport { must } from 'holdfast/std';",
      'systems/shop/b.ts': "import { c } from './c.ts';\nimport type { D } from './d.ts';",
      'systems/shop/c.ts': 'export const c = Date.now();',
      'systems/shop/d.ts': 'export const d = Date.now();',
    };
    expect(lintFindingsForFiles(deterministicCoreRule, files)).toEqual([
      'systems/shop/c.ts:1 pure: `Date` is not for a pure file (imported by systems/shop/core/a.ts).',
    ]);
  });
});
