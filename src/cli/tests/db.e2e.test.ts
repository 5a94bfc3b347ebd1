import { existsSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { systemConfigText, TestFolder } from '../testing/harness.ts';

const urlOf = (folder: string) => import.meta.resolve(`holdfast/${folder}`);

function project() {
  const folder = new TestFolder(`
    import { defineConfig } from '${urlOf('topology')}';
    const services = { notes: { module: './notes.ts' }, plain: { module: './plain.ts' } };
    export default defineConfig({ services });`);
  onTestFinished(() => folder.close());
  const write = (name: string, rest: string) =>
    folder.write(`${name}.ts`, `export default { name: '${name}', ${rest} };`);
  write('plain', '');
  const declare = (...migrations: string[]) =>
    write('notes', `database: ${JSON.stringify({ migrations })}`);
  return { folder, declare };
}

const [first, second] = ['CREATE TABLE a (id {id})', 'CREATE TABLE b (id {id})'];

it('gives each service its own variables, and goes on after one that exits', async () => {
  const folder = new TestFolder(`export default { services: {
    a: { module: './a.ts', env: { DATABASE_FILE: 'own.sqlite' } },
    broken: { module: './broken.ts' },
    b: { module: './b.ts' },
    c: { module: './c.ts', env: { COUNT: '3' } },
    d: { module: './d.ts' },
  } };`);
  onTestFinished(() => folder.close());
  folder.write('broken.ts', "throw new Error('not today');");
  folder.write('shared.ts', 'export const count = Number(process.env.COUNT ?? 1);');
  for (const name of ['a', 'b', 'c', 'd']) {
    const migrations = "Array.from({ length: count }, (_, at) => 'CREATE TABLE t' + at + ' (id {id})')";
    const service = `export default { name: '${name}', database: { migrations: ${migrations} } };`;
    folder.write(`${name}.ts`, `import { count } from './shared.ts'; ${service}`);
  }

  await folder.run('db', 'migrate');
  const { code, out, err } = await folder.run('db', 'status', '--json');

  expect([code, err]).toEqual([1, expect.stringMatching(/^broken: .*not today/s)]);
  expect(JSON.parse(out).map(({ version, servers }) => `${servers[0].name} ${version}`)).toEqual([
    'own.sqlite 1',
    'b.sqlite 1',
    'c.sqlite 3',
    'd.sqlite 1',
  ]);
});

it("lets a shared module read each service's own database variables", async () => {
  const folder = new TestFolder(`export default { services: {
    a: { module: './a.ts' },
    b: { module: './b.ts', env: { DATABASE_FILE: 'own.sqlite' } },
  } };`);
  onTestFinished(() => folder.close());
  const both = JSON.stringify([first, second]);
  folder.write(
    'shared.ts',
    `export const migrations = process.env.DATABASE_FILE ? ${both} : ['${first}'];`,
  );
  for (const name of ['a', 'b']) {
    const service = `export default { name: '${name}', database: { migrations } };`;
    folder.write(`${name}.ts`, `import { migrations } from './shared.ts'; ${service}`);
  }

  expect(await folder.output('db', 'migrate')).toContain('b was migrated from version 0 to 2.');
});

it('loads a shared module again only if it has read the variables of one service', async () => {
  const names = ['a', 'b', 'c', 'd'];
  const services = Object.fromEntries(names.map((name) => [name, { module: `./${name}.ts` }]));
  const folder = new TestFolder(`export default ${JSON.stringify({ services })};`);
  onTestFinished(() => folder.close());
  const both = JSON.stringify([first, second]);
  folder.write(
    'named.ts',
    `import { env } from 'node:process';
    export const migrations = ${both}.slice(0, env.HOLDFAST_SERVICE === 'a' ? 1 : 2);`,
  );
  // It gains a migration each time that a service imports it in the same process.
  folder.write('counted.ts', 'export const migrations = [];');
  for (const name of names) {
    const isNamed = name < 'c';
    const addition = isNamed ? '' : `migrations.push('CREATE TABLE ${name} (id {id})');`;
    const service = `export default { name: '${name}', database: { migrations: [...migrations] } };`;
    const shared = isNamed ? 'named' : 'counted';
    folder.write(`${name}.ts`, `import { migrations } from './${shared}.ts'; ${addition} ${service}`);
  }

  const status = JSON.parse(await folder.output('db', 'status', '--json'));
  expect(status.map(({ latest }) => latest)).toEqual([1, 2, 1, 2]);
});

it('keeps a variable that a module sets from the next service', async () => {
  const folder = new TestFolder(
    "export default { services: { a: { module: './a.ts' }, b: { module: './b.ts' } } };",
  );
  onTestFinished(() => folder.close());
  const service = (name) => `export default { name: '${name}', database: { migrations: ['${first}'] } };`;
  folder.write('a.ts', `process.env.DATABASE_FILE = 'own.sqlite'; ${service('a')}`);
  folder.write('b.ts', service('b'));

  await folder.output('db', 'migrate');
  const status = JSON.parse(await folder.output('db', 'status', '--json'));
  expect(status.map(({ servers }) => servers[0].name)).toEqual(['own.sqlite', 'b.sqlite']);
});

it('status changes nothing, and migrate applies what is pending', async () => {
  const { folder, declare } = project();
  declare(first, second);
  expect((await folder.run('db', 'status')).out).toMatch(
    /\nnotes +sqlite +0 \(2 pending\) +- +not created\n$/,
  );
  expect(existsSync(`${folder.data}/data`)).toBe(false);
  expect(await folder.run('db', 'migrate', 'notes')).toMatchObject({
    code: 0,
    out: 'notes was migrated from version 0 to 2.\n',
  });
  expect(existsSync(`${folder.data}/data/notes/notes.sqlite`)).toBe(true);
  expect(JSON.parse((await folder.run('db', 'status', 'notes', '--json')).out)).toMatchObject([
    { service: 'notes', version: 2, latest: 2, servers: [{ name: 'notes.sqlite', role: 'primary' }] },
  ]);

  declare(first, second, 'CREATE TABEL c');
  expect(await folder.run('db', 'migrate', 'notes')).toMatchObject({
    code: 1,
    err: expect.stringMatching(/^notes: Migration 3 of notes failed/),
  });
  declare(first);
  expect(await folder.run('db', 'status', 'notes')).toMatchObject({
    code: 0,
    out: expect.stringContaining("2 (newer than this program's 1)"),
  });
  declare(second, first);
  expect(await folder.run('db', 'status', 'notes')).toMatchObject({
    code: 1,
    err: expect.stringContaining('The migrations of notes were reordered'),
  });
});

it('db explains an unknown command, an unknown service or a missing database', async () => {
  const { folder } = project();
  folder.write('notes.ts', 'export default 1;');
  const failures = [
    [['drop'], 2, '"drop" is not a database command'],
    [['status', 'nots'], 2, 'There is no service nots'],
    [['status', 'plain'], 1, 'plain declares no database'],
    [['status', 'notes'], 1, 'exports no service'],
  ] as const;
  for (const [args, code, text] of failures) {
    expect(await folder.run('db', ...args)).toEqual({ code, out: '', err: expect.stringContaining(text) });
  }
});

it('db migrate finds every example service that has a database', async () => {
  const folder = new TestFolder(systemConfigText(['echo', 'kvs', 'toystore', 'barbershop']));
  onTestFinished(() => folder.close());
  const { code, out, err } = await folder.run('db', 'migrate');
  expect([code, err]).toEqual([0, '']);
  expect(out.replace(/ was migrated from version 0 .*/g, '')).toBe(
    'authen\nchat\nbooking\nanalytics is up to date, at version 0.\n',
  );
});

it('types writes the tables, and --check fails until they match the migrations', async () => {
  const { folder, declare } = project();
  const check = () => folder.run('db', 'types', 'notes', '--check');
  declare(first);
  expect(await check()).toMatchObject({ code: 1, err: expect.stringContaining('is missing') });
  expect(await folder.run('db', 'types')).toMatchObject({ code: 0, out: 'Wrote notes.tables.ts.\n' });
  expect((await check()).code).toBe(0);
  declare(first, second);
  expect(await check()).toMatchObject({ code: 1, err: expect.stringContaining('is stale') });
  expect(existsSync(`${folder.data}/data`)).toBe(false);
  folder.write('notes.tables.ts', 'mine');
  expect((await folder.run('db', 'types', 'notes')).err).toContain('was not written by holdfast db types');
});
