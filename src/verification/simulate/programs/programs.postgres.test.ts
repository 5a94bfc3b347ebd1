import fs, { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import sqlite from 'node:sqlite';
import { expect, it, onTestFinished, vi } from 'vitest';
import { simulate } from '../../../operations/scenario/index.ts';
import { postgresUrl as postgres } from '../../../storage/database/testing/postgres/index.ts';
import { currentVirtualProcess } from '../../virtual-node/index.ts';
import { harDocumentOf, harEntry } from './testing/har.ts';
import {
  httpServerSourceFromBody,
  simulateAndCollectResponses,
  temporaryProject,
} from './testing/project.ts';

it('gives each instance behind the address its own packages, globals and handlers', async () => {
  const folder = temporaryProject({
    'node_modules/counter/index.js': 'let count = 0; module.exports = () => ++count;',
    'lib/aliased.custom': "module.exports = require('../esm.mjs');",
    'esm.mjs': 'export let count = 0; export const add = () => ++count;',
    'main.js': httpServerSourceFromBody(`
      global.visits = (global.visits ?? 0) + 1;
      Reflect.visits = (Reflect.visits ?? 0) + 1;
      require('fs').visits = (require('fs').visits ?? 0) + 1;
      require.extensions['.custom'] = require.extensions['.js'];
      require('aliased').add();
      const hidden = await new Function('file', 'return import(file)')('./esm.mjs');
      Promise.reject(visits);
      const handled = await new Promise((resolve) => process.once('unhandledRejection', resolve));
      return [require('counter')(), visits, Reflect.visits, require('fs').visits, hidden.count, handled];`),
  });
  const seen = await simulateAndCollectResponses(folder, { postgres, count: 3, env: { NODE_PATH: 'lib' } });
  expect(seen.slice(0, 3).map((each) => each.join(''))).toEqual(['111111', '111111', '222222']);
  expect([globalThis.visits, Reflect.visits]).toEqual([undefined, undefined]);
});

it('sends what a program writes to a scratch folder, which each seed finds empty', async () => {
  const folder = temporaryProject({
    'data/kept': 'real',
    'data/removed': 'real',
    'main.js': httpServerSourceFromBody(`
      const fs = require('fs');
      fs.appendFileSync('data/kept', ' and more');
      await fs.promises.unlink(__dirname + '/data/removed');
      await fs.promises.mkdir('data/a/b', { recursive: true });
      await require('stream').promises
        .pipeline(fs.createReadStream('data/kept'), fs.createWriteStream('copy'));
      fs.renameSync('copy', 'data/a/b/moved');
      const handle = await fs.promises.open('data/a/b/moved');
      return [await handle.readFile('utf8'), fs.readdirSync('data')];`),
  });
  const seen = await simulateAndCollectResponses(folder, { postgres, seeds: 2 });
  expect(seen.slice(-2)).toEqual(Array(2).fill(['real and more', ['a', 'kept']]));
  expect(['kept', 'removed'].map((name) => readFileSync(join(folder, 'data', name), 'utf8'))).toEqual([
    'real',
    'real',
  ]);
  expect(existsSync(join(folder, 'data/a'))).toBe(false);
});

it('reaches the scratch folder through the streams and blobs of node:fs', async () => {
  const folder = temporaryProject({
    'main.js': httpServerSourceFromBody(`
      const fs = require('fs');
      const stream = new fs.Utf8Stream({ dest: 'log' });
      stream.write('written');
      stream.end();
      await require('events').once(stream, 'close');
      const blob = fs.openAsBlobSync?.('log') ?? (await fs.openAsBlob('log'));
      return [await blob.text(), fs.statSync('log') instanceof fs.Stats];`),
  });

  expect((await simulateAndCollectResponses(folder, { postgres })).at(-1)).toEqual(['written', true]);
  expect(existsSync(join(folder, 'log'))).toBe(false);
});

it.each(Object.keys(sqlite).filter((name) => /^(Database|backup)/.test(name)))(
  'refuses %s of node:sqlite',
  async (name) => {
    const folder = temporaryProject({
      'main.js': httpServerSourceFromBody(
        `new (require('node:sqlite').${name})(__dirname + '/real.sqlite');`,
      ),
    });

    await expect(simulateAndCollectResponses(folder, { postgres })).rejects.toThrow(
      'opened a SQLite database',
    );
    expect(existsSync(join(folder, 'real.sqlite'))).toBe(false);
  },
);

it.each([
  ['fs', fs],
  ['fs/promises', fs.promises],
])('refuses a function that a later Node adds to node:%s', async (name, module) => {
  module.shred = vi.fn();
  onTestFinished(() => delete module.shred);
  const { shred } = module;
  const folder = temporaryProject({
    'main.js': httpServerSourceFromBody(`require('${name}').shred('a');`),
  });

  await expect(simulateAndCollectResponses(folder, { postgres })).rejects.toThrow('it used fs.shred');
  expect(shred).not.toHaveBeenCalled();
});

it('virtualizes time and UUIDs in the defaults and triggers of a dump, and notifies', async () => {
  const folder = temporaryProject({
    'dump.sql': String.raw`\restrict abc
      CREATE TABLE t (id uuid DEFAULT gen_random_uuid(), at timestamptz DEFAULT CURRENT_TIMESTAMP, note text);
      ALTER TABLE t OWNER TO production;
      COPY t (note) FROM stdin;
      now(); it's text
      \.
      CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$
        BEGIN PERFORM pg_notify('news', extract(year FROM now() + '1 day')::text); RETURN NEW; END $$;
      CREATE TRIGGER tell AFTER INSERT ON t EXECUTE FUNCTION tell();`.replaceAll(/^ +/gm, ''),
    'main.js': httpServerSourceFromBody(`
      const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL });
      const first = async (sql) => (await pool.query(sql)).rows[0];
      const listener = await pool.connect();
      await listener.query('LISTEN news');
      const notified = require('events').once(listener, 'notification');
      await new Promise((resolve) => setTimeout(resolve, 5_000));
      const { id, at } = await first('INSERT INTO t DEFAULT VALUES RETURNING *');
      return { id, ageS: Math.round((Date.now() - at) / 1_000), year: (await notified)[0].payload,
        ...await first("SELECT note FROM t WHERE note LIKE 'now()%'"),
        ...await first("SELECT column_default FROM information_schema.columns WHERE column_name = 'at'") };`),
  });
  const options = { postgres, program: { schema: 'dump.sql' } };
  const [first, second] = (await simulateAndCollectResponses(folder, { ...options, seeds: 2 })).slice(-2);
  expect(first).toMatchObject({
    ageS: 0,
    year: '2030',
    note: "now(); it's text",
    column_default: 'CURRENT_TIMESTAMP',
  });
  expect(second.id).not.toBe(first.id);
  expect((await simulateAndCollectResponses(folder, { ...options, seed: 2 }))[0]).toEqual(second);
});

it("simulates a config's command that starts Node, which others find in the registry", async () => {
  const folder = temporaryProject({
    'package.json': { scripts: { start: 'GREETING=hi node -r ./first.js main loud' } },
    'first.js': "global.name = 'Ada';",
    'main.js': httpServerSourceFromBody('return [process.env.GREETING, name, process.argv[2]];'),
    'holdfast.config.mts':
      "export default { gateway: false, services: { legacy: { command: 'npm start' } } };",
  });
  await simulate({
    config: join(folder, 'holdfast.config.mts'),
    postgres,
    seeds: 1,
    faults: [],
    workload: async ({ request }) => (await request('legacy', { path: '/' })).json(),
    invariant: ({ result }) => expect(result).toEqual(['hi', 'Ada', 'loud']),
  });
});

it('warns of a run that does not repeat, with the first difference', async () => {
  let runs = 0;
  const { warnings } = await simulate({
    programs: {
      app: { main: 'main.js', cwd: temporaryProject({ 'main.js': httpServerSourceFromBody('return 1;') }) },
    },
    postgres,
    seeds: 1,
    faults: [],
    workload: ({ address }) => fetch(`${address('app')}/run/${++runs}`),
    invariant() {},
  });
  expect(warnings).toEqual([
    expect.stringMatching(/^Seed 1 did not repeat.*\n.*GET .run.1 .*\n.*GET .run.2 /),
  ]);
});

it('only warns when a call from OpenAPI needs an outside API', async () => {
  const cwd = temporaryProject({
    'main.js': httpServerSourceFromBody("return fetch('https://pay.invalid').catch(() => 'refused');"),
    'api.json': { openapi: '3.1.0', paths: { '/': { get: {} } } },
  });
  const programs = { app: { main: 'main.js', openapi: 'api.json', cwd } };
  const { warnings } = await simulate({ programs, postgres, seeds: 0 });
  expect(warnings).toContainEqual(expect.stringMatching(/main.js:1:\d+: it connected to pay.invalid:443/));
});

it('lists folders, and reports a network and an idle event loop, as libraries expect', async () => {
  const folder = temporaryProject({
    'routes/a.js': '',
    'main.js': httpServerSourceFromBody(`
      const fs = require('fs');
      const delays = require('perf_hooks').monitorEventLoopDelay();
      delays.reset();
      return {
        interfaces: Object.keys(require('os').networkInterfaces()),
        globbed: await Array.fromAsync(fs.promises.glob('routes/*.js')),
        opened: await Array.fromAsync(await fs.promises.opendir('routes'), ({ name }) => name),
        isPrompt: delays.mean < 1e6,
        utilization: performance.eventLoopUtilization().utilization,
      };`),
  });

  expect((await simulateAndCollectResponses(folder, { postgres }))[0]).toEqual({
    interfaces: ['lo', 'eth0'],
    globbed: ['routes/a.js'],
    opened: ['a.js'],
    isPrompt: true,
    utilization: 0,
  });
});

it('applies the up sections of an SQL file, and a function with semicolons in its body', async () => {
  const folder = temporaryProject({
    'schema.sql': [
      '-- migrate:up',
      'CREATE TABLE t (n int);',
      '-- migrate:down',
      'DROP TABLE t;',
      '',
      '-- migrate:up',
      'CREATE FUNCTION f() RETURNS int BEGIN ATOMIC INSERT INTO t VALUES (7); TABLE t; END;',
      '-- migrate:down',
      'DROP FUNCTION f;',
    ].join('\r\n'),
    'main.js': httpServerSourceFromBody(`
      const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL });
      return (await pool.query('SELECT f()')).rows;`),
  });

  const [rows] = await simulateAndCollectResponses(folder, { postgres, program: { schema: 'schema.sql' } });
  expect(rows).toEqual([{ f: 7 }]);
});

it('finds a race in a recorded program that checks the origin, and refuses with 500', async () => {
  const headers = { Origin: 'https://api.shop.invalid' };
  const cwd = temporaryProject({
    'schema.sql': 'CREATE TABLE names (name text)',
    'names.har': harDocumentOf(harEntry('POST /names', { headers })),
    'main.js': `const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL });
      require('express')().enable('trust proxy').post('/names', async ({ protocol, headers }, response) => {
        if (headers.origin !== protocol + '://' + headers.host) return response.sendStatus(403);
        if ((await pool.query('SELECT FROM names')).rowCount > 0) throw new Error('The name is taken.');
        await pool.query("INSERT INTO names VALUES ('ada')");
        response.end();
      }).listen(3000);`,
  });

  const programs = { app: { main: 'main.js', schema: 'schema.sql', requests: 'names.har', cwd } };
  // Express logs no error in a test.
  const env = { NODE_ENV: 'development' };
  const options = { programs, env, postgres, seeds: 0, faults: [], reportFolder: cwd };
  const { message } = await simulate(options).catch((error) => error);
  expect(message).toMatch(/Warning: .* responded with 500.*\n +Logged: app-\d: Error: The name is taken/);
  expect(message).toMatch(
    /1 finding:\n\n 1\. .*`names` has a row more.*\n +Id: +race:POST-.names-names:names\n/,
  );
});

it('runs none of a program after the simulation has ended', async () => {
  const folder = temporaryProject({
    'main.js':
      httpServerSourceFromBody(`const spin = () => setImmediate(spin, (Math.spins = (Math.spins ?? 0) + 1));
      require('net').connect(25, 'mail.invalid').on('close', spin);
      return 1;`),
  });
  await simulateAndCollectResponses(folder, { postgres });
  expect(Math.spins).toBeGreaterThan(0);

  delete Math.spins;
  await new Promise((resolve) => setImmediate(resolve));
  expect(Math.spins).toBeUndefined();
});

it.each([
  [
    "console.error('SECRET is not set'); process.exit(3);",
    /cannot start: it exited with code 3.*\n.*SECRET is not/,
  ],
  ["\nrequire('net').connect(3306, 'mysql.invalid');", /main.js:2:\d+: it connected to mysql.invalid:3306/],
  ["console.log('No config');", /app-1 listens on no port.*\n.*No config/],
  ["require('child_process').exec('true');", /main.js:1:\d+: it started a process/],
  ["require('./driver.node');", /main.js:1:\d+: it loaded driver.node, an addon that opens connections/],
])('says why %j cannot be simulated', async (code, message) => {
  const folder = temporaryProject({ 'main.js': code, 'driver.node': '\0connect\0' });
  await expect(simulateAndCollectResponses(folder, { postgres })).rejects.toThrow(message);
});

it('fails the commands of a start as absent, but ends the run at those of a request', async () => {
  const probes = `const { execSync, execFileSync, spawnSync } = require('child_process');
    const codes = [spawnSync('uname').error.code];
    try { execSync('git rev-parse HEAD'); } catch ({ code }) { codes.push(code); }
    try { execFileSync('tput', ['cols']); } catch ({ code }) { codes.push(code); }`;
  const run = (body) =>
    simulateAndCollectResponses(temporaryProject({ 'main.js': probes + httpServerSourceFromBody(body) }), {
      postgres,
    });

  expect((await run('return codes;'))[0]).toEqual(['ENOENT', 'ENOENT', 'ENOENT']);
  await expect(run("execSync('true');")).rejects.toThrow('it started a process');
});

it('keeps the keys of .env out of the names of operations and outcomes', async () => {
  const cwd = temporaryProject({
    '.env': 'HOOK_SECRET=correct-horse-battery',
    'use.har': harDocumentOf(harEntry('POST /hooks/correct-horse-battery')),
    'main.js': httpServerSourceFromBody(
      "return { errors: [{ message: 'Not ' + process.env.HOOK_SECRET }] };",
    ),
  });
  const programs = { app: { main: 'main.js', requests: 'use.har', cwd } };
  const summary = await simulate({ programs, postgres, seeds: 1, faults: [], allowOnlyErrors: true });

  expect(summary.exploration.unreached).toMatchObject([
    { operation: 'POST /hooks/:secret', refusal: 'Not [hidden]' },
  ]);
  expect(JSON.stringify(summary)).not.toContain('horse');
});

it('recognizes Redis on an unusual port when a pause holds back the first bytes', async () => {
  // A program shares `Math` with the test.
  Math.pauseCaller = () => {
    const process = currentVirtualProcess();
    process.pausedUntilMs = process.universe.scheduler.nowMs + 1_000;
  };
  onTestFinished(() => void delete Math.pauseCaller);
  const folder = temporaryProject({
    'main.js': httpServerSourceFromBody(`
      const { once } = require('events');
      const socket = require('net').connect(7000, 'cache.invalid');
      await once(socket, 'connect');
      await require('timers/promises').setTimeout(15);
      socket.write('*1\\r\\n$4\\r\\nPING\\r\\n');
      Math.pauseCaller();
      return String(await once(socket, 'data'));`),
  });

  expect(await simulateAndCollectResponses(folder, { postgres })).toContain('+PONG\r\n');
});

it('starts a program that looks for a daemon, runs Node children and finds a REDIS_URL', async () => {
  const cwd = temporaryProject({
    'main.js': `const { exec, fork, spawn } = require('child_process');
      const { once } = require('events');
      const { connect } = require('net');
      (async () => {
        const [{ code }] = await once(connect(__dirname + '/daemon.sock'), 'error');
        require('assert').equal(code, 'ENOENT');
        await require('util').promisify(exec)('node build.js');
        await once(spawn(process.execPath, ['prepare.js']), 'exit');
        fork('worker.js').on('exit', process.exit).send('start');
        connect(6379, new URL(process.env.REDIS_URL).hostname);
        require('http').createServer().listen(3000);
      })();`,
  });
  vi.stubEnv('REDIS_URL', undefined);
  onTestFinished(() => void vi.unstubAllEnvs());

  const scenario = { workload: ({ sleep }) => sleep(5_000), invariant() {} };
  const summary = await simulate({
    ...scenario,
    programs: { app: { main: 'main.js', cwd } },
    postgres,
    seeds: 1,
    faults: [],
  });
  expect(summary.result).toBe('incomplete');
  expect(summary.untested.map(({ subject }) => subject)).toEqual([
    'node build.js',
    'node prepare.js',
    'node worker.js',
  ]);
  expect(summary.warnings[0]).toContain('`redis: false`');
});

it.each([
  [{}, true],
  [{ REDIS_HOST: 'localhost' }, false],
])('with the variables %o, warns of a connection to the default Redis host: %s', async (env, warns) => {
  const cwd = temporaryProject({
    'main.js': "require('net').connect(6379); require('http').createServer().listen(3000);",
  });
  for (const name of Object.keys(process.env)) if (name.includes('REDIS')) vi.stubEnv(name, undefined);
  onTestFinished(() => void vi.unstubAllEnvs());

  const scenario = { workload() {}, invariant() {}, seeds: 1, faults: [] };
  const programs = { app: { main: 'main.js', cwd, env } };
  const { warnings } = await simulate({ ...scenario, programs, postgres });
  expect(warnings.join().includes('`redis: false`')).toBe(warns);
});
