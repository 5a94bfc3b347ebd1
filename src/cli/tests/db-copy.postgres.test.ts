import { execSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import pg from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../foundation/ports/index.ts';
import { askPostgres, newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { UsersProject } from '../serve/testing/users-project.ts';
import { TestFolder } from '../testing/harness.ts';

const root = join(import.meta.dirname, '../../..');
const refuses = (pattern) => ({ code: 1, text: expect.stringMatching(pattern) });

async function postgres() {
  const { env, remove } = await newPostgres();
  onTestFinished(remove);
  return env;
}

/** The shop of `holdfast init`, with a job. While HOLD is set, work on an order with that id never ends. */
function templateShop() {
  const folder = new TestFolder();
  onTestFinished(() => folder.close());
  cpSync(join(root, 'templates'), folder.path, { recursive: true });
  folder.write('package.json', { type: 'module' });
  folder.linkPackages('holdfast', 'zod');

  const hold = `const hold = (step, id) => process.env.HOLD && id === step
    ? new Promise(() => console.log('holding', step)) : undefined;\n`;
  const edit = (name, ...replacements) => {
    let text = readFileSync(join(folder.path, name), 'utf8');
    for (const [before, after] of replacements) {
      expect(text).toContain(before);
      text = text.replace(before, after);
    }
    folder.write(name, hold + text);
  };
  edit('app/checkout.ts', [
    '=> payments.charge(input)',
    "=> payments.charge(input).then(async (receipt) => (await hold('saga', input.id), receipt))",
  ]);
  edit(
    'app/mail.ts',
    ['import { implement,', 'import { defineJob, implement,'],
    ['const migrations', "const Thank = defineJob('thank', Order);\nconst migrations"],
    ['{ Mail,', '{ Mail, Order,'],
    ["(email, number)',", "(email, number)', 'CREATE TABLE thanks (id TEXT)',"],
    [
      "handle: ({ payload }, { tx }) => tx.insertInto('mails').values(payload).execute(),",
      `async handle({ payload }, { tx }) {
        await hold('event', payload.id);
        await tx.insertInto('mails').values(payload).execute();
        await tx.enqueue(Thank, payload);
      },`,
    ],
    [
      '  handlers: {',
      `jobs: { thank: { on: Thank, async handle({ payload: { id } }, { tx }) {
        await hold('job', id);
        await tx.insertInto('thanks').values({ id }).execute();
      } } },
      handlers: {`,
    ],
  );
  return folder;
}

it.each(['', '?schema=public'])('gives the work of a killed shop one effect each %s', async (option) => {
  const shop = templateShop();
  const port = String(await freePort());
  const serve = async (env) => {
    const served = shop.start(['serve'], { HOST: '127.0.0.1', PORT: port, ...env });
    await served.sees(/listening/);
    return served;
  };
  const order = async (id) => {
    const body = JSON.stringify({ id, email: 'ada@example.com', cents: 250 });
    return (await fetch(`http://127.0.0.1:${port}/orders`, { method: 'POST', body })).json();
  };

  const before = await serve({ HOLD: 'on' });
  const receipt = await order('done');
  for (const step of ['job', 'event', 'saga']) {
    order(step).catch(() => {});
    await before.sees(new RegExp(`holding ${step}`));
  }
  await before.kill();

  const env = { DATABASE_URL: (await postgres()).DATABASE_URL + option };
  expect((await shop.start(['serve'], { PORT: port, ...env }).result()).code).toBe(1);
  const copy = await shop.start(['db', 'copy'], env).result();
  expect(copy).toMatchObject({
    code: 0,
    err: '',
    out: expect.stringMatching(/100 %.*payments +charges +4\n/s),
  });

  await serve(env);
  expect(await order('done')).toEqual(receipt);
  expect(await order('new')).toEqual({ payment: 5 });
  for (const own of ['payments.charges', 'orders.orders', 'mail.mails', 'mail.thanks']) {
    const table = option === '' ? own : own.split('.')[1];
    const ids = async () =>
      (await askPostgres(`SELECT id FROM ${table} ORDER BY id`, env.DATABASE_URL)).map(({ id }) => id);
    await expect.poll(ids).toEqual(['done', 'event', 'job', 'new', 'saga']);
  }
});

it('moves the revocations of a gateway under up', async () => {
  const project = new TestFolder(`export default {
    services: { accounts: { module: './accounts.mjs' } }, gateway: { port: 0, auth: { service: 'accounts' } },
    registry: { port: 0 }, collector: false, console: false };`);
  onTestFinished(() => project.close());
  project.write('accounts.mjs', "export default { name: 'accounts', http() {} };");
  const up = await project.up();
  await expect.poll(() => existsSync(join(project.data, 'places/gateway'))).toBe(true);
  await project.output('down');
  await up.exit;
  {
    using sqlite = new DatabaseSync(join(project.data, 'data/gateway/gateway.sqlite'));
    sqlite.exec("INSERT INTO gateway_revocations VALUES (1, 'ada', 4000000000000)");
  }

  const env = await postgres();
  expect(await project.start(['db', 'copy'], env).result()).toMatchObject({ code: 0 });
  await project.up([], env);
  const select = 'SELECT user_id FROM gateway.gateway_revocations';
  expect(await askPostgres(select, env.DATABASE_URL)).toEqual([{ user_id: 'ada' }]);
});

it('leaves the services on SQLite when it is killed, and can be repeated', async () => {
  const project = new UsersProject();
  const env = await postgres();
  await project.serveAndAdd({}, 'ada');
  const inForum = (sql) => {
    using forum = new DatabaseSync(join(project.data, 'data/forum/forum.sqlite'));
    forum.exec(sql);
  };

  inForum("INSERT INTO users VALUES (x'00')");
  expect(await project.command('db copy', env)).toEqual(
    refuses(/forum: .*users\.name.*rowid = 1.*still in SQLite/s),
  );
  inForum('DELETE FROM users');

  // The copy of the second service waits for this lock, after the first service has been copied.
  const blocker = new pg.Client(env.DATABASE_URL);
  await blocker.connect();
  await blocker.query('BEGIN; LOCK forum.users');
  const copy = project.start(['db', 'copy'], env);
  const waiting = "SELECT FROM pg_locks WHERE NOT granted AND relation = 'forum.users'::regclass";
  await expect.poll(async () => (await blocker.query(waiting)).rowCount).toBe(1);
  await copy.kill();
  await blocker.end();

  expect(await project.command('serve --data elsewhere', env)).toEqual(refuses(/unfinished copy of staff/));
  expect(await project.serveAndAdd({}, 'bob')).toEqual(['ada', 'bob']);
  expect((await project.command('db copy', env)).code).toBe(0);
  expect(await project.serveAndAdd(env, 'cy')).toEqual(['ada', 'bob', 'cy']);
});

it.each([{}, { DATA_DIR: 'volume' }])(
  'keeps the files out of backups, and leads back, with %o',
  async (local) => {
    const project = new UsersProject();
    const env = { ...local, ...(await postgres()) };
    const folder = local.DATA_DIR ? join(project.path, 'volume') : join(project.data, 'data/staff');
    await project.serveAndAdd(local, 'ada');
    await project.command('backup before.tgz', local);
    cpSync(join(folder, 'staff.sqlite'), join(project.path, 'stale'));

    expect(await project.command('db copy', local)).toEqual(refuses(/Set DATABASE_URL/));
    const { text } = await project.command('db copy', env);
    expect(existsSync(join(folder, 'staff.sqlite'))).toBe(false);
    expect(await project.command('db copy', env)).toEqual(
      refuses(/staff, forum moved to PostgreSQL already/),
    );
    expect(await project.command('backup before.tgz --yes --without-postgresql', env)).toEqual(
      refuses(/before the move to PostgreSQL.*leaves PostgreSQL out.*move that file away once/),
    );
    for (const _ of [1, 2]) {
      const backup = await project.command('backup after.tgz --yes --without-postgresql', env);
      expect(backup).toEqual({ code: 0, text: expect.stringMatching(/^after.tgz holds none of.*pg_dump/) });
    }
    expect((await project.command('backup before.tgz --yes', env)).code).toBe(0);
    expect(execSync('tar tzf after.tgz', { cwd: project.path, encoding: 'utf8' })).not.toContain('sqlite');

    cpSync(join(project.path, 'stale'), join(folder, 'staff.sqlite'));
    const other = { ...local, ...(await postgres()) };
    expect(await project.command('db copy', other)).toEqual(
      refuses(/staff has its data in the PostgreSQL/),
    );
    rmSync(join(folder, 'staff.sqlite'));

    const back = await project.command(/^ {2}npx holdfast (.*)$/m.exec(text)[1], local);
    expect(back.text).toMatch(/with the rows that it had.*move such a file away once/s);
    expect(await project.serveAndAdd(local, 'bob')).toEqual(['ada', 'bob']);
    expect(await project.command('db copy', env)).toEqual(refuses(/has changed since/));
    expect(await project.command('backup before.tgz --yes', local)).toEqual(
      refuses(/the PostgreSQL data of staff, forum.*no longer in use.*move that file away once/),
    );
  },
);

async function interruptLastStep(project, env) {
  const obstacle = project.write('.holdfast/data/.copied', 'a file in place of the folder');
  expect(await project.command('db copy', env)).toEqual(refuses(/Repeat the command/));
  rmSync(obstacle);
}

it('ends a move that was interrupted after all rows were copied, but not in an older copy', async () => {
  const project = new UsersProject();
  const env = await postgres();
  const rehearsal = await postgres();
  await project.serveAndAdd({}, 'ada');
  cpSync(project.data, join(project.path, 'rehearsal'), { recursive: true });
  expect((await project.command('db copy --data rehearsal', rehearsal)).code).toBe(0);
  await project.serveAndAdd({}, 'bob');

  await interruptLastStep(project, env);
  for (const variables of [{}, env])
    expect(await project.command('serve', variables)).toEqual(refuses(/was interrupted.*db copy again/));
  expect(await project.command('db copy', rehearsal)).toEqual(refuses(/has an earlier copy/));

  expect((await project.command('db copy', env)).code).toBe(0);
  expect(await project.serveAndAdd(env, 'cy')).toEqual(['ada', 'bob', 'cy']);
});

it('goes on with SQLite after an interrupted move and db accept', async () => {
  const project = new UsersProject();
  await project.serveAndAdd({}, 'ada');
  await interruptLastStep(project, await postgres());

  await project.command('db accept');
  expect(await project.serveAndAdd({}, 'bob')).toEqual(['ada', 'bob']);
});

it('starts empty once the copied files are deleted, and says so', async () => {
  const project = new UsersProject();
  await project.serveAndAdd({}, 'ada');
  await project.command('db copy', await postgres());
  rmSync(join(project.data, 'data/.copied'), { recursive: true });

  expect((await project.command('db accept')).text).toMatch(/staff will use \S+, and starts empty there/);
  expect(await project.serveAndAdd({}, 'bob')).toEqual(['bob']);
});

it('asks about a key that only SQLite generates, and prints commands with its own options', async () => {
  const project = new UsersProject();
  const env = await postgres();
  const service = readFileSync(join(project.path, 'users.js'), 'utf8');
  project.write('users.js', service.replace('(name TEXT)', '(id INTEGER PRIMARY KEY, name TEXT)'));
  const given = '--config holdfast.config.ts --data own';
  const printed = `npx holdfast --config ${project.path}/holdfast.config.ts --data ${project.path}/own db`;
  await project.command(`db migrate ${given}`);

  const asked = await project.command(`db copy ${given}`, env);
  expect(asked).toEqual(refuses(/staff: users.id\n.*forum: users.id\n.*\{id\}.*--yes.*Nothing has moved/s));
  expect((await project.command(`db copy --yes ${given}`, env)).text).toContain(`\n  ${printed} accept\n`);
  const refused = await project.command(`run staff ${given}`, { HOLDFAST_REGISTRY: 'none' });
  expect(refused.text).toContain(`${printed} accept staff`);
});

it("judges a TIMESTAMP in the service's time zone", async () => {
  const project = new UsersProject();
  const migration =
    "['CREATE TABLE times (at TIMESTAMP)', `INSERT INTO times VALUES ('2030-07-01 10:00')`]";
  project.write(
    'times.js',
    `export default { name: 'times', database: { migrations: ${migration} }, http() {} }`,
  );
  const copyIn = async (own, shell) => {
    const services = { times: { module: './times.js', env: { TZ: own } } };
    project.write('holdfast.config.ts', `export default ${JSON.stringify({ services })}`);
    await project.command('db migrate');
    return project.command('db copy', { ...(await postgres()), TZ: shell });
  };

  expect(await copyIn('Europe/Berlin', 'UTC')).toEqual(refuses(/another instant/));
  expect(await copyIn('UTC', 'Europe/Berlin')).toMatchObject({ code: 0 });
});

it('does not take the real files in a rehearsal that has kept DATA_DIR', async () => {
  const project = new UsersProject();
  const local = { DATA_DIR: 'volume' };
  await project.serveAndAdd(local, 'ada');

  const copy = await project.command('db copy --data rehearsal', { ...local, ...(await postgres()) });
  expect(copy).toEqual(refuses(/staff.sqlite without --data too/));
  expect(await project.serveAndAdd(local, 'bob')).toEqual(['ada', 'bob']);
});

it('moves a DATABASE_FILE that has the tables of one service and of serve', async () => {
  const project = new UsersProject();
  project.write('plain.js', "export default { name: 'plain', http() {} };");
  project.write(
    'holdfast.config.ts',
    `export default { services: { staff: { module: './users.js' }, plain: { module: './plain.js' } },
      gateway: { auth: { service: 'plain' } } };`,
  );
  const local = { DATABASE_FILE: join(project.path, 'app.db') };
  const served = project.start(['serve'], { ...local, HOST: '127.0.0.1', PORT: String(await freePort()) });
  await served.sees(/listening/);
  await served.kill();
  {
    using sqlite = new DatabaseSync(local.DATABASE_FILE);
    sqlite.exec("INSERT INTO users VALUES ('ada'); INSERT INTO holdfast_revocations VALUES (1, 'bob', 9)");
  }

  const env = await postgres();
  const copy = await project.command('db copy', { ...local, ...env });
  expect(copy.code, copy.text).toBe(0);
  const select = 'SELECT name, user_id FROM staff.users, holdfast.holdfast_revocations';
  expect(await askPostgres(select, env.DATABASE_URL)).toEqual([{ name: 'ada', user_id: 'bob' }]);

  expect(existsSync(local.DATABASE_FILE)).toBe(false);
  expect((await project.command('db accept', local)).code).toBe(0);
  using sqlite = new DatabaseSync(local.DATABASE_FILE);
  expect(sqlite.prepare('SELECT name FROM users').all()).toEqual([{ name: 'ada' }]);
});

it('refuses a file that two services share', async () => {
  const project = new UsersProject();
  const local = { DATABASE_FILE: join(project.path, 'app.db') };
  await project.serveAndAdd(local, 'ada');

  const copy = await project.command('db copy', { ...local, ...(await postgres()) });
  expect(copy).toEqual(refuses(/staff, forum share .*app.db/));
});

it('runs the commands of the guide as written', async () => {
  const guide = readFileSync(join(root, 'docs/guides/database.md'), 'utf8');
  const parent = new TestFolder();
  const folder = new TestFolder();
  onTestFinished(() => folder.close().then(() => parent.close()));
  folder.linkPackages('holdfast', 'zod');
  folder.write('package.json', { type: 'module' });
  const freePorts = 'registry: { port: 0 }, gateway: { port: 0 }, collector: false, console: false,';
  for (const [, name, code] of guide.matchAll(/```ts\n\/\/ (\S+)\n(.*?)```/gs))
    folder.write(name, code.replace('defineConfig({', `$& ${freePorts}`));
  const withdraw = async () => {
    const url = `http://127.0.0.1:${(await folder.row('gateway')).port}/accounts/ada/withdraw`;
    return (await fetch(url, { method: 'POST' })).json();
  };

  await folder.up();
  expect(await withdraw()).toEqual({ balance: 70 });

  const urls = { rehearsal: (await postgres()).DATABASE_URL, shop: (await postgres()).DATABASE_URL };
  const commands = [
    ...guide
      .slice(guide.indexOf('## Moving'))
      .matchAll(/^(?:DATABASE_URL=\S+\/(\w+) )?npx holdfast (.*)$/gm),
  ];
  expect(commands).toHaveLength(6);
  for (const [, database, line] of commands) {
    const args = line.replaceAll('../', `${parent.path}/`).split(' ');
    const env = database ? { DATABASE_URL: urls[database] } : {};
    if (line === 'up') await folder.up([], env);
    else expect(await folder.start(args, env).result(), line).toMatchObject({ code: 0 });
  }

  expect(await withdraw()).toEqual({ balance: 40 });
  expect(await askPostgres('SELECT balance FROM bank.accounts', urls.rehearsal)).toEqual([{ balance: 70 }]);
});
