import { once } from 'node:events';
import { readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { TestFolder, watchTimeoutMs } from '../testing/harness.ts';

const api = import.meta.resolve('holdfast/api');
const contracts = (more = '') => `
  import { defineApi } from '${api}';
  import { z } from '${import.meta.resolve('zod')}';
  const output = z.int();
  export const Front = defineApi('front', { count: { http: 'GET /count', output }, ${more} });
  export const Back = defineApi('back', { count: { output, idempotent: true } });`;
const front = (more = '') => `
  import { implement } from '${api}';
  import { Back, Front } from './contracts.ts';
  const handlers = { count: (_, { back }) => back.count(), ${more} };
  export default implement(Front, { uses: { back: Back }, handlers });`;

function project() {
  const folder = new TestFolder(`
    import { Back, Front } from './contracts.ts';
    export default {
      services: {
        front: { module: './front.ts', api: Front },
        back: { module: './back.ts', api: Back, instances: 2 },
      },
      registry: { port: 0 }, gateway: { port: 0 }, collector: false, console: false,
    };`);
  onTestFinished(() => folder.close());
  folder.write('package.json', '{"type":"module"}');
  folder.write('contracts.ts', contracts());
  folder.write('front.ts', front());
  folder.write(
    'back.ts',
    `import { implement } from '${api}';
    import { Back } from './contracts.ts';
    let runs = 0;
    export default implement(Back, {
      database: { migrations: ['CREATE TABLE runs (n INTEGER)'] },
      handlers: {
        count: (_, { database }) => database.transaction().execute(async (tx) => {
          await tx.insertInto('runs').values({ n: ++runs }).execute();
          debugger;
          await new Promise((resolve) => setTimeout(resolve, 5));
          await tx.insertInto('runs').values({ n: runs }).execute();
          return runs;
        }),
      },
    });`,
  );
  const get = async (path) => {
    const response = await fetch(`http://127.0.0.1:${(await folder.row('gateway')).port}${path}`);
    return `${response.status} ${await response.text()}`;
  };
  return { folder, get };
}

// The pause exceeds the deadlines, the registry's lease, and the idle timeout of its streams.
const pauseMs = 8_000;

it('a breakpoint in a transaction trips no deadline, retry or lease', async () => {
  const { folder, get } = project();
  expect((await folder.run('up', '--inspect', 'nope')).err).toContain('(front, back), not "nope"');
  const up = await folder.up(['--inspect', 'back']);
  await up.sees(/Attach a debugger to back-1 at 127\.0\.0\.1:\d+/);
  const socket = new WebSocket(/ws:\/\/\S+/.exec(up.out)[0]);
  const events = [];
  socket.onmessage = ({ data }) => events.push(JSON.parse(data));
  const pauses = () => events.filter(({ method }) => method === 'Debugger.paused').length;
  await once(socket, 'open');
  socket.send('{"id":1,"method":"Debugger.enable"}');
  await expect.poll(() => events.some(({ id }) => id === 1)).toBe(true);

  const before = up.out.length;
  const response = get('/count');
  await expect.poll(pauses).toBe(1);
  await setTimeout(pauseMs);
  socket.send('{"id":2,"method":"Debugger.resume"}');
  expect(await response).toBe('200 1');
  expect(up.out.slice(before)).not.toMatch(/WARN|ERROR|expired/);

  get('/count').catch(() => {});
  await expect.poll(pauses).toBe(2);
  up.child.kill('SIGINT');
  expect(await up.exit).toEqual({ code: 0, signal: null });
});

it('--watch routes a new operation, and keeps the routes of a broken config', async () => {
  const { folder, get } = project();
  const up = await folder.up(['--watch']);
  await up.sees(/Watching for changes/, watchTimeoutMs);
  expect(up.out.slice(0, up.out.indexOf('are ready'))).not.toMatch(/INFO (?!.*listening)/);
  expect(await get('/added')).toMatch(/^404/);
  folder.write('front.ts', front('added: () => 7'));
  folder.write('contracts.ts', contracts("added: { http: 'GET /added', output }"));
  await up.sees(/The gateway gets the new routes/, watchTimeoutMs);
  await expect.poll(() => get('/added')).toBe('200 7');
  folder.write('contracts.ts', 'export const = ;');
  await up.sees(/The gateway keeps its routes:\n.*contracts\.ts:1/, watchTimeoutMs);
  expect(await get('/added')).toBe('200 7');
  expect((await folder.row('gateway')).restarts).toBe(0);
}, 600_000);

it('--watch restarts services side by side, and refreshes all types that it can', async () => {
  const names = ['one', 'two', 'bad'];
  const services = Object.fromEntries(names.map((name) => [name, { module: `./${name}.ts` }]));
  const folder = new TestFolder(`export default { services: ${JSON.stringify(services)},
    registry: false, gateway: false, collector: false, console: false };`);
  onTestFinished(() => folder.close());
  folder.write('package.json', '{"type":"module"}');
  folder.write('shared.ts', 'export const later = async () => [];');
  for (const name of names) {
    folder.write(
      `${name}.ts`,
      `import { later } from './shared.ts';
      const migrations = ['CREATE TABLE ${name} (a TEXT)', ...(await later('${name}'))];
      export default { name: '${name}', database: { migrations } };`,
    );
  }
  await folder.run('db', 'types');
  const up = await folder.up(['--watch']);
  await up.sees(/Watching for changes/, watchTimeoutMs);

  // No service finishes loading until the new code of all has begun to load.
  folder.write(
    'shared.ts',
    `import { existsSync, writeFileSync } from 'node:fs';
    import { setTimeout } from 'node:timers/promises';
    export async function later(name) {
      writeFileSync(name + '.loading', '');
      while (!${JSON.stringify(names)}.every((each) => existsSync(each + '.loading'))) await setTimeout(20);
      return ['ALTER TABLE ' + name.replace('bad', 'absent') + ' ADD COLUMN added TEXT'];
    }`,
  );
  await up.sees(/Not all table types are refreshed:\n.*bad: /, watchTimeoutMs);

  for (const name of ['one', 'two']) {
    expect(up.out).toContain(`${name} runs the new code`);
    expect(readFileSync(join(folder.path, `${name}.tables.ts`), 'utf8')).toContain('added');
  }
});

it('--watch stops no service for code that was broken after its check', async () => {
  const folder = new TestFolder(`export default { services: { notes: { module: './notes.ts' } },
    registry: { port: 0, main: new URL('./registry.ts', import.meta.url) },
    gateway: false, collector: false, console: false };`);
  onTestFinished(() => folder.close());
  folder.write('package.json', '{"type":"module"}');
  folder.write('shared.ts', 'export {};');
  folder.write('notes.ts', "import './shared.ts'; export default { name: 'notes' };");
  const registryMain = import.meta.resolve('../../servers/registry/main.ts');
  folder.write('registry.ts', `import './shared.ts'; await import('${registryMain}');`);
  const up = await folder.up(['--watch']);
  await up.sees(/Watching for changes/, watchTimeoutMs);
  const { pid } = await folder.row('notes-1');

  // The service waits for the registry, whose new code breaks the file that both import.
  const breaksItself = `import { writeFileSync } from 'node:fs';
    writeFileSync(import.meta.filename, 'export const broken = ;');`;
  folder.write('shared.ts', breaksItself);
  await up.sees(/notes is not restarted/, watchTimeoutMs);
  expect(await folder.row('notes-1')).toMatchObject({ pid, state: 'ready' });
});

it('--watch applies an edit that was saved before it began to watch', async () => {
  const { folder, get } = project();
  const up = folder.start(['up', '--watch']);
  await up.sees(/front-1 .*listening/, watchTimeoutMs);
  folder.write('front.ts', front().replace('back.count()', '42'));

  await up.sees(/front runs the new code/, watchTimeoutMs);
  expect(await get('/count')).toBe('200 42');
  expect(up.out).not.toContain('restarting back');
});

it('--watch follows an import into a folder that is created later, or replaced', async () => {
  const { folder, get } = project();
  const up = await folder.up(['--watch']);
  await up.sees(/Watching for changes/, watchTimeoutMs);
  const served = () => expect.poll(() => get('/count'));

  folder.write('front.ts', `import { n } from './lib/parts/n.ts';${front().replace('back.count()', 'n')}`);
  await up.sees(/front is not restarted/, watchTimeoutMs);
  folder.write('lib/parts/n.ts', 'export const n = 41;');
  await served().toBe('200 41');

  folder.write('next/parts/n.ts', 'export const n = 42;');
  renameSync(join(folder.path, 'lib'), join(folder.path, 'former'));
  renameSync(join(folder.path, 'next'), join(folder.path, 'lib'));
  await served().toBe('200 42');

  folder.write('lib/parts/n.ts', 'export const n = 43;');
  await served().toBe('200 43');
});

it('--watch says how to apply a new SQL migration, and refreshes the types after that restart', async () => {
  const { folder } = project();
  const database = "database: { migrations: migrationsIn('sql') }";
  const imports = `import { migrationsIn } from '${import.meta.resolve('holdfast')}';`;
  folder.write('front.ts', imports + front().replace('uses:', `${database}, uses:`));
  folder.write('sql/001_first.sql', 'CREATE TABLE first (n INTEGER);');
  const up = await folder.up(['--watch']);
  const { pid } = await folder.row('front-1');

  folder.write('sql/002_second.sql', 'CREATE TABLE sec');

  await up.sees(/sql.002_second\.sql has changed\. .*holdfast restart front/);
  await up.sees(/Watching for changes/, watchTimeoutMs);
  expect((await folder.row('front-1')).pid).toBe(pid);

  rmSync(join(folder.path, 'sql/002_second.sql'));
  await up.sees(/sql.002_second\.sql has been removed/);

  folder.write('front.tables.ts', '// Written by `holdfast db types`.\n');
  folder.write('sql/002_second.sql', 'CREATE TABLE second (n INTEGER);');
  await folder.run('restart', 'front');
  await up.sees(/front\.tables\.ts has the new table types/, watchTimeoutMs);
  expect(readFileSync(join(folder.path, 'front.tables.ts'), 'utf8')).toContain('second');
});
