import fs from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { TestFolder } from '../testing/harness.ts';

let folder: TestFolder;
beforeEach(() => {
  folder = new TestFolder();
});
afterEach(() => folder.close());

const read = (name) => fs.readFileSync(path.join(folder.path, name), 'utf8');
const files = () => fs.readdirSync(folder.path, { recursive: true }).toSorted();

it('init writes nothing when one of its files already exists', async () => {
  fs.mkdirSync(path.join(folder.path, 'app'));
  folder.write('app/orders.ts', 'mine');
  const { code, err } = await folder.run('init');
  expect(code).toBe(1);
  expect(err).toContain('already has app/orders.ts');
  expect(files()).toEqual(['app', 'app/orders.ts']);
  expect(read('app/orders.ts')).toBe('mine');
});

it('init writes a shop with a README and two dependencies', async () => {
  expect((await folder.run('init')).code).toBe(0);
  expect(read('README.md')).toContain('npm start');
  expect(JSON.parse(read('package.json')).scripts.dev).toBe('holdfast serve --watch');
  expect(Object.keys(JSON.parse(read('package.json')).dependencies)).toEqual(['holdfast', 'zod']);
  expect(JSON.parse(read('package.json')).scripts.test).toContain('simulate --explore --seeds 0 --budget');
});

it('keeps the package.json of a CommonJS project, and marks its own files as ES modules', async () => {
  folder.write('package.json', '{"dependencies":{"holdfast":"file:x.tgz"}}');
  const { code, out } = await folder.run('init');
  expect(code).toBe(0);
  expect(read('package.json')).toBe('{"dependencies":{"holdfast":"file:x.tgz"}}');
  expect(files()).toEqual(expect.arrayContaining(['holdfast.config.mts', 'app/package.json']));
  expect(out).toMatch(
    /npm install --save-dev "@electric-sql\/pglite@\S+" "@types\/node@\S+" "typescript@\S+"/,
  );
});

it('gives an example its own dependencies, no tests, and no holdfast from a registry', async () => {
  expect((await folder.run('init', 'My Shop', '--example', 'barbershop')).code).toBe(0);
  const { name, dependencies, devDependencies } = JSON.parse(read('My Shop/package.json'));
  expect(name).toBe('my-shop');
  expect(dependencies).toMatchObject({ holdfast: expect.stringMatching(/^file:/), ws: expect.any(String) });
  expect(Object.keys(devDependencies)).toEqual(expect.arrayContaining(['react', 'vite', '@types/ws']));
  expect(Object.keys(dependencies)).toEqual(expect.arrayContaining(['ical-generator', 'ical.js']));
  expect(Object.keys(devDependencies).filter((each) => each in dependencies)).toEqual([]);
  expect(files().filter((file) => /test|soak/.test(file))).toEqual([]);
});

it('suggests the nearest example', async () => {
  expect(await folder.run('init', '--example', 'kv')).toMatchObject({
    code: 2,
    err: 'There is no example kv. Did you mean kvs?\n',
  });
});

it('a system named init takes precedence, and the command becomes holdfast:init', async () => {
  const command =
    "{ name: 'hello', summary: 'greets', run: async ({ print }) => print('from the system') }";
  folder.write(
    'holdfast.config.mjs',
    `export default { systems: [{ name: 'init', services: {}, commands: [${command}] }] };`,
  );
  expect(await folder.run('init', 'hello')).toMatchObject({ code: 0, out: 'from the system\n' });
  expect((await folder.run('holdfast:init', 'new')).code).toBe(0);
  expect(files()).toContain('new/holdfast.config.ts');
});

it('holdfast node passes on arguments, .env and the exit code', async () => {
  folder.write('holdfast.config.mjs', 'export default { systems: [] };');
  folder.write('.env', 'TOY=Tux\nHOME=elsewhere');
  const script = 'console.log(process.env.TOY, process.env.HOME); process.exit(3)';
  expect(await folder.run('node', '-e', script)).toMatchObject({
    code: 3,
    out: `Tux ${process.env.HOME}\n`,
  });
  expect((await folder.run('node', '--version')).out).toBe(`${process.version}\n`);
  folder.write('.env', 'TOY: Tux');
  expect(await folder.run('up')).toMatchObject({
    code: 1,
    err: expect.stringMatching(/^\.env: line 1 must be/),
  });
});
