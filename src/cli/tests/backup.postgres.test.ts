import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { askPostgres, newPostgres, startPgBouncer } from '../../storage/database/testing/postgres/index.ts';
import { findProgram } from '../../storage/private-servers/index.ts';
import { UsersProject } from '../serve/testing/users-project.ts';

const refuses = (pattern) => ({ code: 1, text: expect.stringMatching(pattern) });
const works = (pattern = /./) => ({ code: 0, text: expect.stringMatching(pattern) });

async function postgres() {
  const { env, remove } = await newPostgres();
  onTestFinished(remove);
  return env;
}

/** Returns the variables with which `script` runs before the real program. */
function before(project, name, script) {
  const real = findProgram(name, process.env.PATH);
  chmodSync(project.write(`bin/${name}`, `#!/bin/sh\n${script}\nexec ${real} "$@"\n`), 0o755);
  return { PATH: `${join(project.path, 'bin')}:${process.env.PATH}` };
}

it('dumps the moment of the files while the services of up run again, and shows no password', async () => {
  const project = new UsersProject();
  const url = new URL((await postgres()).DATABASE_URL);
  url.password = process.env.PGPASSWORD ?? 'hunter2';
  const env = { DATABASE_URL: `${url}?connection_limit=3` };
  const running = await project.launch('up', env);
  await running.add('staff', 'ada');

  const waits = `echo "$@" >> calls; for i in $(seq 1200); do [ -e go ] && break; sleep 0.1; done`;
  const backup = project.command('backup a.tgz', { ...env, ...before(project, 'pg_dump', waits) });
  await expect.poll(() => existsSync(join(project.path, 'calls'))).toBe(true);
  await expect
    .poll(async () => (await project.rows()).map(({ state }) => state))
    .toEqual(['ready', 'ready']);
  await running.add('staff', 'bob');
  project.write('go', '');
  const { code, text } = await backup;
  expect(code, text).toBe(0);
  await running.stop();

  const calls = readFileSync(join(project.path, 'calls'), 'utf8');
  const manifest = execFileSync('tar', ['xzOf', 'a.tgz', 'manifest.json'], { cwd: project.path });
  expect(calls.match(/--snapshot/g)).toHaveLength(1);
  expect(calls + manifest + text).not.toContain(`${url.password}`);

  const restored = await postgres();
  expect(await project.command('restore a.tgz --yes', restored)).toEqual(works(/^Restored/));
  expect(await (await project.launch('up', restored)).list('staff')).toEqual(['ada']);
});

it('writes no archive without the data, and names the cause and the way without it', async () => {
  const project = new UsersProject();
  const env = await postgres();
  const pooler = await startPgBouncer(env.DATABASE_URL, ['pool_mode = transaction']);
  onTestFinished(pooler.remove);
  await project.serveAndAdd(env, 'ada');
  const expectFailure = async (variables, cause) => {
    const { code, text } = await project.command('backup a.tgz', variables);
    expect(text).toMatch(new RegExp(`^No backup was written.*${cause}.*--without-postgresql`, 's'));
    expect([code, existsSync(join(project.path, 'a.tgz'))]).toEqual([1, false]);
  };

  await expectFailure({}, 'no DATABASE_URL');
  await expectFailure(await postgres(), 'but DATABASE_URL names');
  await expectFailure({ ...env, ...before(project, 'pg_dump', 'echo too old >&2; exit 1') }, 'too old');
  await expectFailure(pooler.env, 'pooler.*DIRECT_DATABASE_URL');
  const direct = { ...pooler.env, DIRECT_DATABASE_URL: env.DATABASE_URL };
  expect(await project.command('backup b.tgz', direct)).toEqual(works(/and the PostgreSQL database/));

  await askPostgres('DROP SCHEMA forum CASCADE', env.DATABASE_URL);
  await expectFailure(env, 'none of the tables of forum.*db accept forum');
});

it('replaces an archive only with the same data, although a DATA_DIR has no file of it', async () => {
  const project = new UsersProject();
  const env = { DATA_DIR: 'volume', ...(await postgres()) };
  for (const name of ['ada', 'bob']) {
    await project.serveAndAdd(env, name);
    expect(await project.command('backup a.tgz --yes', env)).toEqual(works());
  }
  expect(await project.command('backup a.tgz --yes --without-postgresql', env)).toEqual(
    refuses(/the PostgreSQL data of staff, forum.*leaves PostgreSQL out.*move that file away once/),
  );

  rmSync(join(project.path, 'volume'), { recursive: true });
  const empty = { ...env, ...(await postgres()) };
  await project.serveAndAdd(empty, 'cy');
  expect(await project.command('backup a.tgz --yes', empty)).toEqual(refuses(/a backup of other data/));

  const restored = { ...env, ...(await postgres()) };
  expect(await project.command('restore a.tgz --yes', restored)).toEqual(works());
  expect(await project.command('backup a.tgz --yes', restored)).toEqual(works());
  expect(await project.serveAndAdd(restored, 'di')).toEqual(['ada', 'bob', 'di']);
});

it('restores only into an empty database that it is given, and closes the former one', async () => {
  const project = new UsersProject();
  const former = await postgres();
  const extension = `CREATE SCHEMA extensions; CREATE EXTENSION citext SCHEMA extensions;
    CREATE TABLE extensions.own (); ALTER EXTENSION citext ADD TABLE extensions.own`;
  await askPostgres(extension, former.DATABASE_URL);
  await project.serveAndAdd(former, 'ada');
  await project.command('backup a.tgz', former);
  await project.serveAndAdd(former, 'bob');

  expect(await project.command('restore a.tgz --yes')).toEqual(
    refuses(/no DATABASE_URL.*--without-postgresql.*Nothing was changed/s),
  );
  expect(await project.command('restore a.tgz --yes', former)).toEqual(refuses(/is not empty/));
  expect(await project.command('restore a.tgz --yes --without-postgresql', former)).toEqual(
    works(/staff .PostgreSQL., forum .PostgreSQL. are kept elsewhere/),
  );

  const restored = await postgres();
  await askPostgres(extension, restored.DATABASE_URL);
  expect(await project.command('restore a.tgz --yes', restored)).toEqual(works(/^(?!.*not restored)/s));
  expect(await project.serveAndAdd(restored, 'cy')).toEqual(['ada', 'cy']);
  expect(await project.command('serve', former)).toEqual(refuses(/was restored into.*db accept staff/));

  await project.command('db accept', former);
  expect(await project.serveAndAdd(former, 'di')).toEqual(['ada', 'bob', 'di']);
});

it('starts no service on a half-restored database, and repeats the restore into it', async () => {
  const project = new UsersProject();
  const former = await postgres();
  const env = await postgres();
  await project.serveAndAdd(former, 'ada');
  await project.command('backup a.tgz', former);
  const expectClosed = async () =>
    expect(await project.command('serve --data other', env)).toEqual(refuses(/A restore .* has not ended/));

  const failing = before(project, 'pg_restore', '[ "$1" = --version ] || { echo no space >&2; exit 1; }');
  expect(await project.command('restore a.tgz --yes', { ...env, ...failing })).toEqual(
    refuses(/no space.*run the restore again/s),
  );
  await expectClosed();

  // This time the dump is loaded, and the command is killed before it has replaced the files.
  const real = findProgram('pg_restore', process.env.PATH);
  const loadAndKill = `[ "$1" = --version ] || { ${real} "$@"; kill -9 $PPID; exit; }`;
  const killing = before(project, 'pg_restore', loadAndKill);
  expect((await project.command('restore a.tgz --yes', { ...env, ...killing })).code).toBeNull();
  expect(await askPostgres('SELECT name FROM staff.users', env.DATABASE_URL)).toEqual([{ name: 'ada' }]);
  await expectClosed();

  expect(await project.command('restore a.tgz --yes', env)).toEqual(works());
  expect(await project.serveAndAdd(env, 'bob')).toEqual(['ada', 'bob']);
});

it('closes the former database after the restore of a backup from a folder without records', async () => {
  const project = new UsersProject();
  const former = await postgres();
  const env = await postgres();
  await project.serveAndAdd(former, 'ada');
  expect(await project.command('backup a.tgz --data elsewhere', former)).toEqual(works());
  expect(await project.command('backup a.tgz --data elsewhere --yes', former)).toEqual(
    refuses(/No service has started in this folder.*a name of its own/),
  );

  expect(await project.command('restore a.tgz --yes', env)).toEqual(works());
  expect(await project.command('serve', former)).toEqual(refuses(/was restored into.*db accept staff/));
  expect(await project.command('backup a.tgz --yes', env)).toEqual(works());
});

it('restores with a pg_restore that is newer than the server, all or nothing', async () => {
  const project = new UsersProject();
  const former = await postgres();
  const env = await postgres();
  await project.serveAndAdd(former, 'ada');
  await project.command('backup a.tgz', former);

  const real = findProgram('pg_restore', process.env.PATH);
  const [{ isOld }] = await askPostgres(`SELECT current_setting('server_version_num') < '17' AS "isOld"`);
  const version17 = (filter) => ({
    ...env,
    ...before(
      project,
      'pg_restore',
      `case "$*" in
        --version) echo 'pg_restore (PostgreSQL) 17.2'; exit;;
        *--file=-*) ${real} "$@" | sed '/^SET lock_timeout/a SET transaction_timeout = 0;' | ${filter};;
        *) ${isOld} && echo 'unrecognized configuration parameter' >&2 && exit 1;;
      esac`,
    ),
  });

  if (isOld) {
    const cutShort = version17("grep -v '^COMMIT;'; exit 1");
    expect(await project.command('restore a.tgz --yes', cutShort)).toEqual(refuses(/pg_restore failed/));
    expect(await askPostgres("SELECT FROM pg_tables WHERE tablename = 'users'", env.DATABASE_URL)).toEqual(
      [],
    );
  }
  expect(await project.command('restore a.tgz --yes', version17('cat; exit'))).toEqual(works());
  expect(await project.serveAndAdd(env, 'bob')).toEqual(['ada', 'bob']);
});

it('gives each of two databases its own dump, and shows the progress of a large one', async () => {
  const project = new UsersProject();
  const configure = async () => {
    const [staff, forum] = [await postgres(), await postgres()];
    const services = {
      staff: { module: './users.js', env: staff },
      forum: { module: './users.js', env: forum },
    };
    project.write('holdfast.config.ts', `export default ${JSON.stringify({ services })};`);
    return [staff.DATABASE_URL, forum.DATABASE_URL];
  };
  const former = await configure();
  const served = project.start(['serve'], { HOST: '127.0.0.1', PORT: '0' });
  await served.sees(/listening/);
  await served.kill();
  const fill = 'CREATE TABLE public.big AS SELECT md5(n::text) FROM generate_series(1, 100000) n';
  await askPostgres(fill, former[1]);

  expect(await project.command('backup a.tgz')).toEqual(works(/^Dumping .* MiB written\n/));
  const restored = await configure();
  expect(await project.command('restore a.tgz --yes')).toEqual(works(/100 % +Loading/));
  const counts = "SELECT count(*)::int FROM pg_tables WHERE tablename IN ('users', 'big')";
  expect(await Promise.all(restored.map((url) => askPostgres(counts, url)))).toEqual([
    [{ count: 1 }],
    [{ count: 2 }],
  ]);
});
