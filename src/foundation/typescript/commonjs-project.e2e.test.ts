import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createTestProject } from './testing/index.ts';

function commonJsProject(files, options = {}) {
  const decorators = { experimentalDecorators: true, emitDecoratorMetadata: true };
  return createTestProject({
    'package.json': {},
    'tsconfig.json': {
      compilerOptions: { module: 'CommonJS', target: 'ES2021', ...decorators, ...options },
    },
    'node_modules/plain/index.js': "module.exports = () => 'called';",
    'node_modules/compiled/index.js': "exports.__esModule = true; exports.default = 'default';",
    'empty.ts': '',
    ...files,
  });
}

it('runs imports in place, with cycles, callable namespaces and the globals of CommonJS', () => {
  const half = (own, other) => `import { ${other} } from './${other}'; const mark = () => {};
    @mark export class ${own} { constructor(other: ${other}) {} }`;
  const { run } = commonJsProject({
    'A.ts': half('A', 'B'),
    'B.ts': half('B', 'A'),
    'mode.ts': 'export const mode = process.env.MODE;',
    'whole.ts': "import './empty'; export = 'whole';",
    'main.ts': `process.env.MODE = 'set'; import { mode } from './mode'; import { A } from './A';
      import * as plain from 'plain'; import compiled from 'compiled'; import whole = require('./whole');
      console.log(mode, A.name, plain(), compiled, whole, require.main === module, !!require.cache);
      interface Unused {}
      throw new Error('here');`,
  });
  expect(run()).toMatch(/^set A called default whole true true\n.*Error: here\n +at [^\n]*main\.ts:5:13/s);
});

it.each([
  [{}, 'String'],
  [{ strict: true }, 'Object'],
])('with %j, the metadata of a nullable string is %s', (options, name) => {
  const main = `Reflect.metadata = (_key, type) => () => console.log(type.name);
    const column = () => {}; class Row { @column note: string | null; }`;
  expect(commonJsProject({ 'main.ts': main }, options).run()).toBe(name);
});

it('keeps running what only an ES module could, and lets one import the rest', () => {
  const { run } = commonJsProject({
    'node_modules/modern/package.json': { type: 'module', exports: { import: './index.js' } },
    'node_modules/modern/index.js': "export const modern = 'modern';",
    'parts.ts': "export { modern } from 'modern'; export interface Part {}",
    'service.ts': "import plain from 'plain'; export * from './parts'; export default plain();",
    'late.ts': "export const late = await 'late';",
    'middle.ts': "export { late } from './late';",
    'main.ts': `import service, { modern, Part } from './service'; import { late } from './middle';
      import('./service').then((again) => console.log(service, modern, late, again.default));`,
  });
  expect(run()).toBe('called modern late called');
});

it.each([
  ["import './plain.js'; import './typed';", 'json old\nts new index json old ts'],
  ["import './typed'; import './plain.js';", 'ts new index json old ts\njson old'],
])('completes a path with TypeScript first, except in JavaScript: %s', (main, printed) => {
  const { run } = commonJsProject({
    'limits.json': { from: 'json' },
    'limits.ts': "export const from = 'ts';",
    'rates.js': "exports.from = 'old';",
    'rates.ts': "export const from = 'new';",
    'parts/index.js': "exports.from = 'old';",
    'parts/index.ts': "export const from = 'index';",
    'plain.js': "console.log(require('./limits').from, require('./rates').from);",
    'typed.ts': `import * as a from './limits'; import * as b from './rates'; import * as c from './parts';
      import * as d from './limits.json'; import * as e from './rates.js';
      console.log(a.from, b.from, c.from, d.from, e.from, require.resolve('./rates').slice(-2));`,
    'main.ts': main,
  });
  expect(run()).toBe(printed);
});

it('completes a path into a workspace package with TypeScript first', () => {
  const { folder, run } = commonJsProject({
    'mail/package.json': {},
    'mail/rates.js': "exports.from = 'old';",
    'mail/rates.ts': "export const from = 'new';",
    'main.ts': "import './empty'; import { from } from 'mail/rates'; console.log(from);",
  });
  symlinkSync(join(folder, 'mail'), join(folder, 'node_modules/mail'));
  expect(run()).toBe('new');
});

it.each(['', 'enum Compiled {}'])('imports the source of a WebAssembly file %s', (more) => {
  const { run } = commonJsProject({
    'empty.wasm': '\0asm\x01\0\0\0',
    'source.ts': "export default 'default';",
    'main.ts': `import source empty from './empty.wasm'; import source from './source'; ${more}
      import.source('./empty.wasm').then((again) => console.log(empty, again === empty, source));`,
  });
  expect(run()).toMatch(/WebAssembly.Module.* true default$/);
});
