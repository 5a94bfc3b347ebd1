import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

const root = path.resolve(import.meta.dirname, '../..');
const work = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), 'holdfast-package-')));
const clone = path.join(work, 'clone');
const tools = path.join(work, 'tools');
const tarball = path.join(work, `holdfast-${readJson(root, 'package.json').version}.tgz`);
const gitUrl = `git+file://${clone}`;
const timeout = 600_000;

function readJson(...parts) {
  return JSON.parse(fs.readFileSync(path.join(...parts), 'utf8'));
}

/** A user's terminal in `folder`: the machine's Node or the given version, without this checkout's. */
function terminal(folder, version) {
  const cwd = path.join(work, folder);
  fs.mkdirSync(cwd, { recursive: true });
  const machine = process.env.PATH.split(path.delimiter).filter((each) => !each.includes('node_modules'));
  const node = version === undefined ? [] : [path.join(tools, 'node_modules', `node${version}`, 'bin')];
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(NODE_COMPILE_CACHE|NODE_ENV|npm_(?!config_(registry|cache)))/.test(name),
  );
  const env = {
    ...Object.fromEntries(inherited),
    PATH: [...node, ...machine, path.join(tools, 'node_modules/.bin')].join(path.delimiter),
    XDG_CACHE_HOME: path.join(work, 'cache'),
    XDG_DATA_HOME: path.join(work, 'data'),
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
  };
  const run = async (command) => {
    const { stdout, stderr } = await promisify(execFile)('sh', ['-c', command], { cwd, env }).catch(
      (error) => {
        throw new Error(`${error.message}\n${error.stdout}`);
      },
    );
    return stdout + stderr;
  };
  return { cwd, env, run };
}

/** Runs the project's topology on free ports. Resolves when all of it is ready. */
async function up({ cwd, env, run }, config = 'holdfast.config.ts') {
  fs.writeFileSync(
    path.join(cwd, 'free.mjs'),
    `import config from './${config}';
     const free = (names) => Object.fromEntries(names.map((name) => [name, { port: 0 }]));
     const names = (config.systems ?? []).flatMap(({ services }) => Object.keys(services));
     export default {
       ...config,
       services: { ...config.services, ...free(names) },
       ...free(['registry', 'gateway', 'collector', 'console']),
     };`,
  );
  const holdfast = (args) => run(`node_modules/.bin/holdfast --config free.mjs ${args}`);
  const child = spawn('node_modules/.bin/holdfast', ['up', '--config', 'free.mjs'], { cwd, env });
  const exit = once(child, 'exit');
  onTestFinished(() => child.kill() && exit);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
  await expect.poll(() => output, { timeout: 120_000 }).toMatch(/Ctrl-C stops everything/);
  expect(output).toMatch(/All \d+ are ready/);
  const { port } = JSON.parse(await holdfast('ps --json')).find(({ role }) => role === 'gateway');
  return {
    holdfast,
    console: /See it all: (\S+)/.exec(output)[1],
    get: (target) => fetch(`http://127.0.0.1:${port}${target}`).then((response) => response.text()),
    post: (target, body) =>
      fetch(`http://127.0.0.1:${port}${target}`, { method: 'POST', body }).then((response) =>
        response.text(),
      ),
    async stop() {
      const address = new URL(/See it all: (\S+)/.exec(output)[1]);
      const logs = new URL(`/api/telemetry/logs${address.search}&text=listening`, address);
      const collected = () => fetch(logs).then((response) => response.text());
      await expect.poll(collected, { timeout: 30_000 }).toContain('listening');
      await holdfast('down');
      expect(await exit).toEqual([0, null]);
    },
  };
}

async function expectAppToWork(user, config) {
  const app = await up(user, config);
  const order = '{"id":"o1","email":"ada@example.com","cents":250}';
  await expect.poll(() => app.post('/orders', order), { timeout: 20_000 }).toBe('{"payment":1}');
  await expect
    .poll(() => app.get('/mail/ada@example.com'), { timeout: 20_000 })
    .toBe('["Order o1 is paid."]');
  expect(Object.keys(JSON.parse(await app.holdfast('openapi')).paths)).toEqual([
    '/orders',
    '/mail/{email}',
  ]);
  const signIn = await fetch(app.console, { redirect: 'manual' });
  const headers = { cookie: signIn.headers.get('set-cookie').split(';')[0] };
  const page = await (await fetch(new URL('/', app.console), { headers })).text();
  const script = await fetch(new URL(/src="([^"]+\.js)"/.exec(page)[1], app.console), { headers });
  expect([script.status, script.headers.get('content-type')]).toEqual([
    200,
    expect.stringMatching(/javascript/),
  ]);
  await script.arrayBuffer();
  expect(await app.holdfast('drill kill')).toMatch(/passed .* no errors[\s\S]*invariant +kept/);
  await app.stop();
}

const entries = Object.keys(readJson(root, 'package.json').exports)
  .filter((entry) => !/package\.json|acceptance|browser/.test(entry))
  .map((entry) => `holdfast${entry.slice(1)}`);

/** Every entry point loads, and compiles under a plain strict config that also checks the declarations. */
async function expectLibraryToWork({ cwd, run }) {
  const lines = entries.map((entry, index) => `export * as entry${index} from '${entry}';\n`).join('');
  fs.writeFileSync(path.join(cwd, 'entries.mts'), lines);
  await run('node entries.mts');
  await run(`${root}/node_modules/.bin/tsc --ignoreConfig --noEmit --strict --module nodenext entries.mts`);
}

beforeAll(async () => {
  const { run } = terminal('clone');
  const files = await run(`git -C '${root}' ls-files --cached --others --exclude-standard`);
  for (const file of files
    .split('\n')
    .filter((each) => each !== '' && fs.existsSync(path.join(root, each)))) {
    fs.cpSync(path.join(root, file), path.join(clone, file));
  }
  await run(
    'git init -q && git add -A && git -c user.name=test -c user.email=test@example.com commit -qm test',
  );
  await run('npm pack --silent --pack-destination ..');
  expect(await run('git status --porcelain')).toBe('');
  const node = fs.readdirSync(path.join(clone, 'node_modules')).find((name) => /^node-.*64$/.test(name));
  const nodes = `node22@npm:${node}@22.19.0 node24@npm:${node}@24.15.0`;
  const npms = 'npm10@npm:npm@10 npm12@npm:npm@12';
  await terminal('tools').run(`npm init -y && npm install pnpm@10.26.0 ${nodes} ${npms} --force`);
}, timeout);

afterAll(() => fs.rmSync(work, { recursive: true, force: true }), timeout);

describe('the package', { timeout }, () => {
  it('holds no tests, and passes publint and attw', async () => {
    const { run } = terminal('.', 24);
    const names = (await run(`tar -tzf ${tarball}`)).split('\n');
    expect(names.filter((name) => /\.(test|soak)\.|^package\/src\/.*\.ts$/.test(name))).toEqual([]);
    expect(await run(`${root}/node_modules/.bin/publint --strict ${tarball}`)).toContain('All good');
    await run(`${root}/node_modules/.bin/attw ${tarball} --profile esm-only`);
  });

  it("works from a tarball on the machine's Node, which the user's scripts keep", async () => {
    const outside = terminal('.');
    const own = (await outside.run('node --version')).trim();
    const said = await outside.run(`npx --yes --package ${tarball} holdfast init first`);
    expect(said.includes('Fetching Node')).toBe(own.startsWith('v20.'));
    const user = terminal('first');
    await user.run('npm install && npm run check');
    expect((await user.run('npx -c "node --version"')).trim()).toBe(own);
    expect(fs.readdirSync(path.join(user.cwd, 'node_modules')).join()).not.toMatch(
      /node-linux|vitest|playwright/,
    );
    expect(await user.run('npm test')).toMatch(/pass 2/);
    await expectAppToWork(user);
  });

  it.each([10, 12])('creates and installs a project with npm %i', async (version) => {
    const npm = `node ${tools}/node_modules/npm${version}/bin/npm-cli.js`;
    await terminal('.', 24).run(`${npm} exec --yes --package ${tarball} -- holdfast init npm${version}`);
    const { run } = terminal(`npm${version}`, 24);
    expect(await run(`${npm} install && ${npm} test`)).toMatch(/pass 2/);
  });

  it.each(['npm', 'pnpm'])(
    "runs the Dockerfile's installation of a project that uses %s",
    async (manager) => {
      await terminal('.', 24).run(`npx --yes --package ${tarball} holdfast init by-${manager}`);
      const { run, cwd } = terminal(`by-${manager}`, 24);
      await run(`${manager} install && rm -r node_modules`);
      await run(/^RUN (if .*? fi)$/ms.exec(fs.readFileSync(path.join(cwd, 'Dockerfile'), 'utf8'))[1]);
      await run('node_modules/.bin/holdfast run --warm');
    },
  );

  it('works from a git URL with npm on Node 24', async () => {
    const user = terminal('second', 24);
    await user.run(`npm init -y && npm install ${gitUrl} zod && npx holdfast init`);
    await user.run(`${root}/node_modules/.bin/tsc`);
    await expectLibraryToWork(user);
    await expectAppToWork(user, 'holdfast.config.mts');
  });

  it('works from a git URL with pnpm on Node 22.19', async () => {
    const user = terminal('third', 22);
    await user.run(`pnpm init && pnpm add --allow-build=holdfast ${gitUrl} zod && pnpm exec holdfast init`);
    await expectLibraryToWork(user);
    expect(await user.run('pnpm exec holdfast node --test')).toMatch(/pass 2/);
  });

  // pnpm lets a project import only what it declares.
  it.each([
    ['echo', '/echo-b/call-echo?msg=hi', /"echo":"hi"/],
    ['kvs', '/kvs-service/view', /"view":\[/],
    ['toystore', '/toystore/products/Tux', /"name":"Tux"/],
    ['barbershop', '/authen/users/list/employee', /"first_name"/],
  ])('runs the example %s, installed with pnpm on Node 22.19', async (name, target, expected) => {
    await terminal('.', 22).run(`first/node_modules/.bin/holdfast init ${name} --example ${name}`);
    const user = terminal(name, 22);
    await user.run('pnpm install && pnpm run --if-present build && pnpm run check');
    // Its password hashes need a newer Node.
    if (name === 'barbershop') user.env.HOLDFAST_NODE = 'pinned';
    const example = await up(user);
    await expect.poll(() => example.get(target), { timeout: 60_000 }).toMatch(expected);
    if (name === 'barbershop') expect(await example.get('/barbershop/')).toContain('/barbershop/assets/');
    await example.stop();
  });
});
