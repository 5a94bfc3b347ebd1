import { mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { TestProcess } from '../../foundation/host/testing/index.ts';
import { ownBinFile } from '../own-command.ts';
import { TestFolder } from '../testing/harness.ts';
import { requireRunningSupervisor } from '../up/not-running.ts';

const api = import.meta.resolve('holdfast/api');

const notes = (...operations) => `
  import { defineApi, implement } from '${api}';
  import './part.ts';
  export const Notes = defineApi('notes', {
    ${operations.map((name) => `${name}: { http: 'GET /${name}' }`)}
  });
  export default implement(Notes, { handlers: { ${operations.map((name) => `${name}() {}`)} } });`;

const config = (gateway, more = '') => `
  import { Notes } from './notes.ts';
  export default {
    services: { notes: { module: './notes.ts', api: Notes }, ${more} },
    registry: { port: 0 }, gateway: ${gateway}, collector: false, console: false,
  };`;

describe('a running project', () => {
  const withGateway = config('{ port: 0 }');
  let folder: TestFolder;
  let port: number;
  const statusOf = async (path) => (await fetch(`http://127.0.0.1:${port}${path}`)).status;

  beforeAll(async () => {
    folder = new TestFolder(withGateway);
    folder.write('package.json', { type: 'module' });
    folder.write('part.ts', 'export const part = 1;');
    folder.write('notes.ts', notes('first'));
    await folder.up();
    ({ port } = await folder.row('gateway'));
  });
  afterAll(() => folder.close());

  it("takes the current routes at an operator's restart of the gateway, and at no other start", async () => {
    folder.write('notes.ts', notes('first', 'second'));
    await folder.output('stop', 'notes');
    await folder.output('start', 'notes');

    await folder.output('kill', 'gateway');
    await expect.poll(() => statusOf('/first').catch(() => 0)).toBe(204);
    expect(await statusOf('/second')).toBe(404);

    const { client } = await requireRunningSupervisor(folder.data);
    await client.drills.hold({ drill: 'rolling-restart', system: 'app' });
    await client.drills.act({ action: 'restart', names: ['gateway'] });
    await client.drills.stop();
    expect(await statusOf('/second')).toBe(404);

    expect(await folder.run('restart', 'gateway')).toMatchObject({
      code: 0,
      err: expect.not.stringContaining('config'),
    });
    expect(await statusOf('/second')).toBe(204);
  });

  it('restarts the gateway with its routes, and fails, if the config does not load', async () => {
    folder.write('holdfast.config.ts', 'export default {');
    onTestFinished(() => void folder.write('holdfast.config.ts', withGateway));

    const { code, out, err } = await folder.run('restart', 'gateway');

    expect([code, out]).toEqual([1, expect.stringContaining('gateway runs again')]);
    expect(err).toMatch(/The gateway keeps its routes, because .*\n.*holdfast\.config\.ts:1/);
    expect(await statusOf('/first')).toBe(204);
  });

  it("restarts the gateway with its routes, and fails, if a new route's module is missing", async () => {
    const routes = "routes: [{ path: '/buy', methods: ['POST'], transaction: './buy.ts' }], collector:";
    folder.write('holdfast.config.ts', withGateway.replace('collector:', routes));
    onTestFinished(() => void folder.write('holdfast.config.ts', withGateway));

    const { code, err } = await folder.run('restart', 'gateway');

    expect(err).toMatch(/The gateway keeps its routes, because .*\n.*buy\.ts does not exist\./);
    expect([code, await statusOf('/first')]).toEqual([1, 204]);
  });

  it("says that a service's main file is missing", async () => {
    const main = join(folder.path, 'notes.ts');
    const renamed = join(folder.path, 'renamed.ts');
    renameSync(main, renamed);
    onTestFinished(() => renameSync(renamed, main));

    const { code, err } = await folder.run('restart', 'notes');
    expect([code, err]).toEqual([1, expect.stringMatching(/start again\. \S*notes\.ts does not exist\./)]);
  });

  it('says that a new service needs a new up', async () => {
    folder.write('holdfast.config.ts', config('{ port: 0 }', "more: { module: './notes.ts' }"));
    onTestFinished(() => void folder.write('holdfast.config.ts', withGateway));

    const { code, err } = await folder.run('restart', 'notes');
    expect(err).toContain('The processes of the config have changed: restart holdfast up');
    expect(code).toBe(1);
  });

  it.each([
    ['a syntax error', '\nexport const = ;', 'part.ts:2:'],
    ['a missing brace', 'export function f() {\n  return 1;\n', 'part.ts:2:'],
    ['a name that is declared twice', 'let a: number;\nlet a;', 'part.ts:2:5 '],
    ['a missing file', "\nimport './absent.ts';", "part.ts:2:8 import './absent.ts'"],
    ['a missing export', "\nimport { absent } from 'node:fs'; absent();", 'part.ts:2:10 '],
    ['a syntax error in JavaScript', "import './plain.js';", 'plain.js:3:14 '],
  ])('names the file and line of %s in the new code', async (_, text, place) => {
    folder.write('plain.js', '\n\nexport const = ;');
    folder.write('part.ts', text);

    const { code, err } = await folder.run('restart', 'notes');
    expect([code, err]).toEqual([1, expect.stringContaining(`could not start again. ${place}`)]);
  });
});

describe('two services with two instances', () => {
  const service = (name, path) => `
    import { defineApi, implement } from '${api}';
    export const Api = defineApi('${name}', { show: { http: 'GET /${path}' } });
    export default implement(Api, { handlers: { show() {} }, http(app) {
      app.get('/variables', () => [process.env.PASSWORD, process.env.GONE, process.env.FROM_SHELL].join());
    } });`;
  const both = `
    import { Api as One } from './one.ts';
    import { Api as Two } from './two.ts';
    export default {
      services: {
        one: { module: './one.ts', api: One, instances: 2 },
        two: { module: './two.ts', api: Two },
      },
      registry: { port: 0 }, gateway: { port: 0 }, collector: false, console: false,
    };`;
  let folder: TestFolder;
  const get = async (instance, path) =>
    fetch(`http://127.0.0.1:${(await folder.row(instance)).port}${path}`);
  const statusOf = async (path) => (await get('gateway', path)).status;
  const variablesOf = async (instance) => (await get(instance, '/variables')).text();

  beforeAll(async () => {
    folder = new TestFolder(both);
    folder.write('package.json', { type: 'module' });
    folder.write('one.ts', service('one', 'a'));
    folder.write('two.ts', service('two', 'b'));
    folder.write('.env', 'PASSWORD=leaked\nGONE=here\nFROM_SHELL=file\n');
    await folder.up([], { FROM_SHELL: 'shell' });
  });
  afterAll(() => folder.close());

  it('gives the restarted process the new .env, also after a crash, and no other process', async () => {
    folder.write('.env', 'PASSWORD=fresh\nFROM_SHELL=changed\n');
    await folder.output('restart', 'one-1');
    expect(await variablesOf('one-1')).toBe('fresh,,shell');

    folder.write('.env', 'PASSWORD=later\n');
    await folder.output('kill', 'one');
    await expect.poll(() => variablesOf('one-1').catch(String)).toBe('fresh,,shell');
    await expect.poll(() => variablesOf('one-2').catch(String)).toBe('leaked,here,shell');
  });

  it.each([
    ['production', 'collector:', 'production: true, collector:'],
    ["the gateway's host", 'gateway: {', "gateway: { host: '127.0.0.2',"],
  ])('fails for a change of %s in the config', async (_setting, before, after) => {
    folder.write('holdfast.config.ts', both.replace(before, after));
    onTestFinished(() => void folder.write('holdfast.config.ts', both));

    const { code, err } = await folder.run('restart', 'two');
    expect([code, err]).toEqual([1, expect.stringContaining('settings have changed: restart holdfast up')]);
  });

  it("takes the gateway's new defaults at its restart", async () => {
    folder.write(
      'holdfast.config.ts',
      both.replace('gateway: {', 'gateway: { defaults: { attemptsMax: 2 },'),
    );
    expect((await folder.run('restart', 'gateway')).code).toBe(0);

    folder.write('holdfast.config.ts', both);
    await folder.output('restart', 'gateway');
  });

  it('fails for a new cluster key, and goes on with the former one', async () => {
    folder.write('.env', `CLUSTER_KEY=${'k'.repeat(43)}\n`);
    onTestFinished(() => void folder.write('.env', ''));

    const { code, err } = await folder.run('restart', 'two');
    expect([code, err]).toEqual([1, expect.stringContaining('CLUSTER_KEY has changed in .env')]);
    await expect.poll(() => statusOf('/b')).toBe(204);
  });

  it("takes a service's routes when all its instances have restarted, and no other's", async () => {
    folder.write('one.ts', service('one', 'a2'));
    folder.write('two.ts', service('two', 'b2'));

    await folder.output('restart', 'one-1');
    expect(await statusOf('/a2')).toBe(404);

    await folder.output('restart', 'one-2');
    const statuses = await Promise.all(['/a', '/a2', '/b', '/b2'].map(statusOf));
    expect(statuses).toEqual([404, 204, 204, 404]);
  });

  it("fails if a new route still belongs to another service's former code", async () => {
    folder.write('one.ts', service('one', 'b'));

    const { code, err } = await folder.run('restart', 'one');
    expect([code, err]).toEqual([1, expect.stringContaining('has not taken the new routes of one')]);

    await folder.output('restart', 'one', 'two');
    expect(await Promise.all(['/b', '/b2'].map(statusOf))).toEqual([204, 204]);
  });
});

describe('a link that has moved', () => {
  function releases() {
    const folder = new TestFolder();
    onTestFinished(() => folder.close());
    for (const release of ['one', 'two']) {
      folder.write(`${release}/package.json`, { name: 'notes', type: 'module' });
      folder.write(`${release}/holdfast.config.ts`, config(false));
      folder.write(`${release}/part.ts`, '');
      folder.write(`${release}/notes.ts`, notes('first'));
    }

    const pathOf = (name) => join(folder.path, name);
    const link = (name, target) => {
      rmSync(pathOf(name), { force: true });
      symlinkSync(pathOf(target), pathOf(name));
    };
    const run = (cwd, env, ...args) =>
      new TestProcess([ownBinFile, '--data', folder.data, ...args], { cwd: pathOf(cwd), env });
    const up = async (cwd, env) => {
      const command = run(cwd, env, 'up');
      onTestFinished(() => command.kill());
      await command.line(/Ctrl-C stops/, 0, 120_000);
    };
    const restart = (cwd) => run(cwd, {}, 'restart', 'notes').result();
    return { folder, pathOf, link, up, restart };
  }

  const failsWith = (text) => ({
    code: 1,
    out: expect.stringContaining('notes-1 runs again'),
    err: expect.stringMatching(new RegExp(`${text}.*restart holdfast up`)),
  });

  it('is reported for the working folder and for the installed package', async () => {
    const { pathOf, link, up, restart } = releases();
    link('current', 'one');
    mkdirSync(pathOf('one/node_modules'));
    link('one/node_modules/holdfast', 'one');
    await up('current', { PWD: pathOf('current') });
    expect((await restart('current')).code).toBe(0);

    link('current', 'two');
    expect(await restart('one')).toMatchObject(failsWith('current now leads to .*two'));

    link('current', 'one');
    link('one/node_modules/holdfast', 'two');
    expect(await restart('one')).toMatchObject(failsWith('holdfast now leads to .*two'));
  });

  it('is found by the command if up has never seen it, but not assumed for another project', async () => {
    const { folder, up, restart } = releases();
    await up('one', {});
    expect(await restart('two')).toMatchObject(failsWith('was started in .*one, not in .*two'));

    folder.write('two/package.json', { name: 'another', type: 'module' });
    expect((await restart('two')).code).toBe(0);
  });
});
