import { describe, expect, it } from 'vitest';
import { createTestProject } from './testing/index.ts';

const exporting = (value: string) => `export default '${value}';`;

describe('imports', () => {
  it('finds files without an extension, with .js, as a folder, through paths and through a package', () => {
    const specifiers = [
      './a',
      './b.js',
      './c',
      './d.service',
      './e.mjs',
      '@/f',
      'lib/g',
      '#own/h',
      'old/i',
    ];
    const { run } = createTestProject({
      'package.json': { type: 'module', imports: { '#own/*': './src/*' } },
      'tsconfig.json': '{ "files": [], /* Vite */ "references": [{ "path": "./tsconfig.app.json" }], }',
      'tsconfig.app.json': { extends: './config/paths.json', include: ['**/*'] },
      'config/paths.json': { compilerOptions: { baseUrl: '..', paths: { '@/*': ['gone/*', 'src/*'] } } },
      'a.ts': exporting('a'),
      'a/index.ts': exporting('the folder'),
      'b.ts': exporting('b'),
      'c/index.tsx': exporting('c'),
      'd.service.ts': exporting('d'),
      'e.mts': exporting('e'),
      'src/f.ts': exporting('f'),
      'lib/g.ts': exporting('g'),
      'node_modules/lib/g.js': "module.exports = 'a package of the same name';",
      'src/h.ts': exporting('h'),
      'node_modules/old/i.js': "module.exports = 'i';",
      'main.ts': `${specifiers.map((each, index) => `import m${index} from '${each}';`).join('\n')}
        console.log(${specifiers.map((_, index) => `m${index}`).join('+')}, (await import('./a')).default);`,
    });
    expect(run()).toBe('abcdefghi a');
  });

  it('drops types that are imported or passed on without `type`', () => {
    const { run } = createTestProject({
      'order.ts': `export interface Order {} export type Id = string; export const count = 1;
        interface Local {} export { Local }; export default interface Whole {}`,
      'ambient.d.ts': 'export interface Ambient {}',
      'all.ts': `export * from './order'; export { Ambient } from './ambient';`,
      'index.ts': `import { Id } from './all';
        export { Order, Ambient, count as total } from './all'; export { Id };`,
      'main.ts': `import { Order, /* a comment, */ total, Id } from './index'
        import Whole from './order.ts'
        import { Request } from 'not-installed'
        [1].length
        const order: Order & Whole & Request = { Order: total as Id }; // an Order
        console.log(order.Order, Object.keys(await import('./index')));`,
    });
    expect(run()).toBe("1 [ 'total' ]");
  });

  it('drops ambient declarations that are passed on without `type`', () => {
    const { run } = createTestProject({
      'brand.ts': 'export declare const brand: unique symbol;',
      'ambient.ts': `export declare function gc(): void; export declare abstract class Base {}
        export declare const enum Tier { Free } export const count = 1;`,
      'all.ts': "export * from './brand'; export * from './ambient';",
      'index.ts': `export { brand } from './brand'; export { gc, Base, Tier, count } from './all';
        import { brand as mark } from './all'; export { mark };`,
      'main.ts': `import { brand, count } from './index'; type Id = { [brand]: true };
        console.log(count, Object.keys(await import('./index')));`,
    });
    expect(run()).toBe("1 [ 'count' ]");
  });

  it('does not take a file of types for CommonJS because of a word in a comment', () => {
    const { run } = createTestProject({
      'a.ts': '/** This module exports types. */ export interface A {}',
      'b.ts': 'export interface B {}',
      'all.ts': "export * from './a'; export * from './b';",
      'index.ts': "export { B } from './all'; export const count = 1;",
      'main.ts': "console.log(Object.keys(await import('./index')));",
    });
    expect(run()).toBe("[ 'count' ]");
  });

  it('still runs a module that is imported as Node requires, and no other that gives only types', () => {
    const { run } = createTestProject({
      'kept.ts': "console.log('kept'); export class A {}",
      'bare.ts': "console.log('bare');",
      'dropped.ts': "console.log('dropped'); export class B {}",
      'main.ts':
        "import { A } from './kept.ts'; import './bare'; import { B } from './dropped'; let x: A | B;",
    });
    expect(run()).toBe('kept\nbare');
  });

  it("does not run a workspace's package from which a file takes a type without `type`", () => {
    const { run, write } = createTestProject({
      'package.json': { type: 'module', imports: { '#orders': './orders.ts', '#rows': './rows.d.ts' } },
      'orders.ts': "console.log('ran'); export interface Order {}",
      'rows.d.ts': "export * from './other-declarations';",
      'main.ts': "import { Order } from '#orders'; let order: Order;",
    });
    expect(run()).toBe('');

    write('main.ts', "import { Row } from '#rows'; let row: Row;");
    expect(run()).toBe('');
  });

  it('reads JSON, and names that Node cannot find in a CommonJS package', () => {
    const { run, write } = createTestProject({
      'data.json': '\uFEFF{ "version": 2, "not a name": 3 }',
      'same.ts': "export { default } from './data.json' with { type: 'json' };",
      'node_modules/dash/index.js':
        'module.exports = Object.assign(() => 5, { map: 4, cache: !!require.cache });',
      'main.ts': `import data, { version } from './data.json'; import dash, { map, cache } from 'dash';
        import same from './same';
        console.log(version, data['not a name'], map, dash(), same.version, cache);`,
    });
    expect(run()).toBe('2 3 4 5 2 true');

    write('main.ts', "import * as all from 'dash'; console.log(all.map, all.mop, all.default());");
    expect(run()).toBe('4 undefined 5');

    write('main.ts', "import { mop } from 'dash'; mop();");
    expect(run()).toMatch(/SyntaxError: The module .*dash\/index.js has no export named "mop"/);
  });

  it('runs files that were written to be compiled to CommonJS', () => {
    const { run, folder } = createTestProject({
      'package.json': { type: 'commonjs' },
      'script.ts': 'enum Kind { A = 7 }\nmodule.exports = Kind.A;',
      'main.ts': `import path = require('node:path'); import kind from './script';
        console.log(path.relative(__dirname, __filename), __dirname, kind, require('./script'));`,
    });
    expect(run()).toBe(`main.ts ${folder} 7 7`);
  });

  it('runs a CommonJS program as the main module', () => {
    const { run } = createTestProject({
      'main.cjs': 'console.log(require.main === module, !!require.extensions);',
    });
    expect(run('main.cjs')).toBe('true true');
  });

  it('reports a missing file and a misspelt name as Node does', () => {
    const { run, write } = createTestProject({
      'a.ts': 'export const b = 1;',
      'main.ts': "import './gone';",
    });
    expect(run()).toMatch(/Cannot find module '.*gone' imported from .*main.ts/);

    write('main.ts', "export { c } from './a';");
    expect(run()).toContain("does not provide an export named 'c'");
  });
});

describe('a program that Node can run by itself', () => {
  const printing = (name: string) => `console.log('${name}'); export const unused = 1; export default 2;`;

  it('behaves the same with the loader, whatever its tsconfig says', () => {
    const { run } = createTestProject({
      'package.json': { imports: { '#own': './own.ts' } },
      'tsconfig.json': { compilerOptions: { target: 'ES2020', baseUrl: '.' } },
      'node_modules/plugin/package.json': { type: 'module', main: 'index.js' },
      'node_modules/plugin/index.js': printing('plugin'),
      'node_modules/client/index.js': "Object.defineProperty(exports, 'origin', { value: 'package' });",
      'client.ts': "export const origin = 'project';",
      'own.ts': printing('own'),
      'script.mjs': printing('script'),
      'data.json': {},
      'user.ts': 'export const User = 3; export type User = number;',
      'all.ts': "import type { User } from './user.ts'; export * from './user.ts';",
      'index.ts': "export { User } from './all.ts';",
      'main.ts': `import { unused } from 'plugin'; import { type Own } from '#own';
        import script from './script.mjs'; import data from './data.json' with { type: 'json' };
        import { origin } from 'client'; import { User } from './index.ts';
        import { createRequire } from 'node:module';
        class Row { note?: typeof script | typeof data; }
        const required = createRequire(import.meta.url)('client');
        console.log(origin, User, Object.keys(new Row()), 'default' in required, typeof require);`,
    });
    const expected = "plugin\nown\nscript\npackage 3 [ 'note' ] false undefined";

    expect(run('main.ts', ['--no-warnings'])).toBe(expected);
    expect(run()).toBe(expected);
  });

  it('follows the tsconfig in a file that only the loader finds, and in the cache too', () => {
    const { run, write } = createTestProject({
      'tsconfig.json': { compilerOptions: { target: 'ES2020' } },
      'row.ts': 'class Row { note?: string; } console.log(Object.keys(new Row()));',
      'main.ts': "import './row';",
    });
    expect(run()).toBe('[]');

    write('main.ts', "import './row.ts';");
    expect(run()).toBe("[ 'note' ]");
  });
});

describe('syntax', () => {
  it('runs enums, namespaces, parameter properties, standard decorators and JSX', () => {
    const { run } = createTestProject({
      'tsconfig.json': { compilerOptions: { jsx: 'preserve', jsxImportSource: 'markup' } },
      'node_modules/markup/jsx-runtime.js': 'exports.jsx = (tag, { children }) => tag + children;',
      'view.tsx': 'export const view = (text: string) => <b>{text}</b>;',
      'main.ts': `import { view } from './view';
        const enum Tier { Free, Paid }
        namespace Limits { export const seats = 3; }
        const twice = (method: any, _: unknown) => function (this: unknown) { return 2 * method.call(this); };
        class Plan { constructor(private readonly tier: Tier) {}
          @twice seats() { return this.tier * Limits.seats; } }
        console.log(view(String(new Plan(Tier.Paid).seats())));`,
    });
    expect(run()).toBe('b6');
  });

  it("emits the metadata of experimental decorators, and follows a change of the tsconfig's settings", () => {
    const compilerOptions = { experimentalDecorators: true, emitDecoratorMetadata: true };
    const { run, write } = createTestProject({
      'tsconfig.json': { compilerOptions },
      'node_modules/web/package.json': { type: 'module', main: 'index.js' },
      'node_modules/web/index.js': 'export class Server {}',
      'parts.ts': 'export class Store {} export interface Settings {}',
      'main.ts': `import { Store, Settings } from './parts'; import { Request, Server } from 'web';
        Reflect.metadata = (key, types) => () =>
          key === 'design:paramtypes' && console.log(types.map(({ name }) => name).join());
        const injectable = () => {};
        @injectable class Shop { constructor(a: Store, b: Settings, c: Request, d: Server) {} }`,
    });
    expect(run()).toBe('Store,Object,Object,Server');

    write('tsconfig.json', { compilerOptions: { experimentalDecorators: true } });
    expect(run()).toBe('');
  });

  it('takes a field without a value for a type under an old target, and a default export of a type', () => {
    const { run, write } = createTestProject({
      'tsconfig.json': { compilerOptions: { target: 'ES2022' } },
      'row.ts': 'interface Row {}\nexport default Row;',
      'main.ts': `export { default } from './row';
        class Model { get id() { return 7; } }
        class User extends Model { id!: number; }
        console.log(new User().id);`,
    });
    expect(run()).toBe('undefined');

    write('tsconfig.json', { compilerOptions: { target: 'ES2021' } });
    expect(run()).toBe('7');
  });

  it('refuses a file whose tsconfig extends a missing package, unless Node can run the file', () => {
    const main = `class Model { get id() { return 7; } }
      class User extends Model { id!: number; }
      console.log(new User().id);`;
    const { run, write } = createTestProject({
      'package.json': { type: 'module' },
      'tsconfig.json': { extends: 'base/tsconfig.json', compilerOptions: { target: 'ES2021' } },
      'row.ts': 'export {};',
      'main.ts': `import './row.ts';\n${main}`,
    });
    expect(run()).toBe('undefined');

    write('main.ts', `import './row';\n${main}`);
    expect(run()).toContain('main.ts needs the settings of its tsconfig');

    write('node_modules/base/tsconfig.json', {});
    expect(run()).toBe('7');
  });

  describe('while the base of a tsconfig is missing', () => {
    const tsconfig = { extends: '@tsconfig/node24/tsconfig.json' };
    const runWith = (files) =>
      createTestProject({
        'package.json': { type: 'module' },
        'tsconfig.json': tsconfig,
        'row.ts': 'export {};',
        ...files,
      }).run();

    it('runs the files that no setting changes, and installed packages', () => {
      const output = runWith({
        'node_modules/till/package.json': { exports: './index.ts' },
        'node_modules/till/tsconfig.json': { extends: '../../tsconfig.base.json' },
        'node_modules/till/index.ts': 'export class Till { sum = 3; }',
        'model.ts': 'export enum Kind {} export class Model { id!: number; } export type Id = number;',
        'tier.ts': "export enum Tier { Free, Paid } export { Id } from './model';",
        'main.ts': `import './row'; import { Tier } from './tier.js'; import { Till } from 'till';
          console.log(Tier.Paid + new Till().sum);`,
      });
      expect(output).toBe('4');
    });

    it.each([
      ['for its decorators', { 'main.ts': 'const log = () => {}; class A { @log run() {} }' }],
      ['The reason may be', { 'main.ts': 'const id = () => {}; class A { run(@id a) {} }' }],
      ['for JSX', { 'main.ts': "import './page';", 'page.tsx': 'export default <p />;' }],
      ['for its imports', { 'package.json': {}, 'main.ts': "process.env.A = '1'; import './row';" }],
      ['The reason may be', { 'main.ts': "import '@/row';" }],
    ])('refuses a file and says "%s": %j', (message, files) => {
      expect(runWith(files)).toContain(message);
    });
  });

  it('gives the lines of the source in a stack trace and in a syntax error', () => {
    const { run, write, folder } = createTestProject({
      'main.ts': "enum A { b, c }\n\ninterface D {}\nthrow new Error('here');",
    });
    expect(run()).toMatch(/Error: here\n +at .*main\.ts:4:7/);

    write('main.ts', 'enum A { b }\nconst c = ;');
    expect(run()).toContain(
      `${folder}/main.ts:2\nconst c = ;\n          ^\n\nSyntaxError: Expression expected`,
    );
  });
});

it('loads the transformer only for a file that needs it and is not cached', () => {
  const { run, write } = createTestProject({
    'tsconfig.json': { compilerOptions: { strict: true } },
    'kind.ts': 'export const kind: number = 0;',
    'main.ts': `import { createRequire } from 'node:module'; import './kind.ts';
      const loaded = Object.keys(createRequire(import.meta.url).cache).join();
      console.log(['swc', 'get-tsconfig'].filter((name) => loaded.includes(name)).join());`,
  });
  expect(run()).toBe('');

  write('kind.ts', 'export enum Kind { A }');
  expect(run()).toBe('swc,get-tsconfig');
  expect(run()).toBe('get-tsconfig');
});
