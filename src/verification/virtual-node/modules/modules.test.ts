import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { getGlobalDispatcher } from 'undici';
import { expect, it, onTestFinished } from 'vitest';
import { nodeOutput, TestFolder } from '../../../foundation/host/testing/index.ts';
import { simulate } from '../../../operations/scenario/index.ts';

/** A project whose service responds with the default export of `value.ts`, or with what that returns. */
function project(files, env = {}) {
  const testFolder = new TestFolder();
  onTestFinished(() => testFolder.close());
  testFolder.linkPackages('holdfast', 'undici');
  const folder = realpathSync(testFolder.path);
  const services = { a: { module: './service.ts', instances: 2, env } };
  const all = {
    'package.json': '{ "type": "module" }',
    'holdfast.config.ts': `export default ${JSON.stringify({ gateway: false, services })};`,
    'service.ts': `import value from './value.ts';
      const http = (app) => void app.get('/', async () => (value.call ? value() : value));
      export default { name: 'a', database: { migrations: ['CREATE TABLE t (n INTEGER)'] }, http };`,
    ...files,
  };
  for (const [name, text] of Object.entries(all)) testFolder.write(name, text);
  return folder;
}

/** Returns the response of each instance. */
async function responses(folder, options = {}) {
  const seen = [];
  await simulate({
    config: join(folder, 'holdfast.config.ts'),
    faults: [],
    seeds: 1,
    async workload({ address }) {
      for (const instance of ['a-1', 'a-2']) seen.push(await (await fetch(address(instance))).json());
    },
    invariant() {},
    ...options,
  });
  return seen;
}

it('evaluates the modules of a project as Node does', async () => {
  const folder = project({
    'value.ts': `import { early } from './parent.ts'
      import * as barrel from './barrel.ts'
      import data from './data.json' with { type: 'json' }
      import tight, { after } from './tight.js'
      import { place } from './windows.ts'
      const [left, right] = await Promise.all([import('./left.ts'), import('./right.ts')])
      barrel.add()
      export default [early, barrel.count, barrel.greeting, barrel.sep, data, tight(), after,
        place(), left.main, right.other()]`,
    'parent.ts': `import { basename } from 'node:path'; export { early } from './child.ts';
      export function short(file) { return basename(file); }`,
    'child.ts': "import { short } from './parent.ts'; export const early = short('/a/b');",
    'barrel.ts': "export * from './first.ts'; export * from './second.ts'; export * from 'node:path';",
    'first.ts': "import { name } from './barrel.ts'; export const greeting = 'hi ' + name();",
    'second.ts':
      "export let count = 0; export const add = () => count++; export function name() { return 'ada'; }",
    'data.json': '{ "n": 1 }',
    'tight.js': 'export default function f(){return f.name}export const after=2',
    'windows.ts':
      '\ufeffimport {\r\n  sep,\r\n} from "node:path"\r\ntype A = 1\r\n' +
      'export const place = (): string => /windows.ts:\\d+:\\d+/.exec(new Error().stack)[0]\r\n',
    'left.ts': "import './right.ts'; export const main = import.meta.main;",
    'right.ts': "import { main } from './left.ts'; export const other = () => main;",
    'print.ts': "import value from './value.ts'; console.log(JSON.stringify(value));",
  });
  const real = JSON.parse(await nodeOutput([join(folder, 'print.ts')], { plain: true }));
  expect(await responses(folder)).toEqual([real, real]);
});

it('gives the services the .env of the project, and never the database that the config names', async () => {
  const DATABASE_FILE = join(project({}), 'real.sqlite');
  const files = {
    '.env': 'BESIDE=config',
    'more.env': 'LOADED=later',
    'value.ts': `process.loadEnvFile(import.meta.dirname + '/more.env');
      export default [process.env.BESIDE, process.env.LOADED];`,
  };
  const folder = project(files, { DATABASE_FILE, DATABASE_URL: 'postgres://real.example.com/a' });
  expect(await responses(folder)).toEqual(Array(2).fill(['config', 'later']));
  expect([existsSync(DATABASE_FILE), process.env.LOADED]).toEqual([false, undefined]);
});

it("keeps undici's global dispatcher apart for each instance", async () => {
  const folder = project({
    'value.ts': `import { getGlobalDispatcher, setGlobalDispatcher } from 'undici';
      const path = '/' + process.env.HOLDFAST_INSTANCE;
      setGlobalDispatcher(getGlobalDispatcher().compose((next) => (options, handler) =>
        next({ ...options, path }, handler)));
      export default async () => (await fetch('https://echo.example.com')).json();`,
  });
  const before = getGlobalDispatcher();
  const externals = { 'https://echo.example.com': ({ url }) => Response.json([new URL(url).pathname]) };
  expect(await responses(folder, { externals })).toEqual([['/a-1'], ['/a-2']]);
  expect(getGlobalDispatcher()).toBe(before);
});

it('says that it cannot run import source', async () => {
  const folder = project({
    'value.ts': "import source empty from './empty.wasm'; export default String(empty);",
    'empty.wasm': '\0asm\x01\0\0\0',
  });
  await expect(responses(folder)).rejects.toThrow(/value\.ts.*cannot run `import source`/);
});
