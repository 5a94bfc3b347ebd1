import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, it, onTestFinished } from 'vitest';
import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { UsersProject } from './testing/users-project.ts';

const works = (pattern) => ({ code: 0, text: expect.stringMatching(pattern) });
const refuses = (pattern) => ({ code: 1, text: expect.stringMatching(pattern) });

/** What each command does beside each way of running. */
function expectations(way, database) {
  const attaches = (pattern) =>
    way === 'run' ? refuses(/holdfast run .* runs here.*HOLDFAST_REGISTRY/) : works(pattern);
  const backup =
    database === 'SQLite'
      ? /^Wrote and verified.*a backup of \S+\n$/
      : /^a.tgz is incomplete.* staff .PostgreSQL., forum.*Wrote and verified.*the other files/;
  return {
    ps: attaches(/forum.*ready/),
    'jobs ls': attaches(/No service has jobs/),
    'events ls': attaches(/No service publishes/),
    'transactions ls': attaches(/no such transactions/),
    console: way === 'up' ? refuses(/has no console/) : attaches(/^http:..localhost:\d+.\?token=/),
    'db status forum': works(/1 \(up to date\)/),
    'db migrate forum': works(/forum is up to date/),
    'backup a.tgz --without-postgresql': works(backup),
    'backup whole.tgz':
      database === 'SQLite' ? works(backup) : works(/^Wrote.* and the PostgreSQL database \S+\n$/),
    'restore a.tgz --yes': refuses(/holdfast (up|serve|run) .* is using .*\nNothing was changed/),
  };
}

async function variablesOf(database) {
  if (database === 'SQLite') return {};
  const { env, remove } = await newPostgres();
  onTestFinished(remove);
  return env;
}

describe.each(['SQLite', 'PostgreSQL'])('on %s', (database) => {
  it.each(['up', 'serve', 'run', 'embedded'])('every command works or refuses beside %s', async (way) => {
    const env = await variablesOf(database);
    const project = new UsersProject();
    const running = await project.launch(way, env);
    await running.add('forum', 'ada');
    mkdirSync(join(project.data, 'data'), { recursive: true });
    writeFileSync(join(project.data, 'data', 'upload'), 'a file of a service');

    for (const [line, expected] of Object.entries(expectations(way, database))) {
      // Only the commands that connect to the database get its URL.
      const connects = line.startsWith('db') || line === 'backup whole.tgz';
      expect(await project.command(line, connects ? env : {}), line).toEqual(expected);
    }

    await running.add('forum', 'bob');
    await running.stop(way === 'up' ? 'SIGTERM' : 'SIGKILL');
    const isRestored = database === 'SQLite';
    expect(await project.command('restore a.tgz --yes')).toEqual(
      works(isRestored ? /^Restored/ : /were not restored/),
    );
    expect(await (await project.launch('serve', env)).list('forum')).toEqual(
      isRestored ? ['ada'] : ['ada', 'bob'],
    );
  });
});

it('backs up one moment of a busy serve in its DATA_DIR', async () => {
  const project = new UsersProject();
  const env = { DATA_DIR: 'volume' };
  expect(await project.command('db migrate', env)).toEqual(works(/was migrated/));
  expect(existsSync(join(project.path, 'volume/staff.sqlite'))).toBe(true);
  const running = await project.launch('serve', env);

  let isDone = false;
  const load = (async () => {
    for (let n = 0; !isDone && n < 100_000; n++) await running.add(n % 2 === 0 ? 'staff' : 'forum', n);
  })();
  const backup = await project.command('backup a.tgz');
  isDone = true;
  await load;
  expect(backup).toEqual(works(/a backup of .*volume/));

  const page = new URL((await project.command('console')).text.trim());
  page.pathname = '/api/jobs';
  expect((await fetch(page)).status).toBe(200);
  expect(await project.command('down')).toEqual(refuses(/holdfast serve .* runs here/));
  await running.stop();

  const script = new DatabaseSync(join(project.path, 'volume/staff.sqlite'));
  script.exec('SELECT * FROM users');
  expect(await project.command('restore a.tgz --yes', env)).toEqual(refuses(/Another program is using/));
  script.close();
  expect(await project.command('restore a.tgz --yes')).toEqual(refuses(/made with DATA_DIR/));
  expect(await project.command('restore a.tgz', { DATA_DIR: 'other' })).toEqual(works(/^Restored/));

  const restored = await project.launch('serve', { DATA_DIR: 'other' });
  const staff = await restored.list('staff');
  const forum = await restored.list('forum');
  expect(forum.length).toBeGreaterThan(0);
  expect([0, 1]).toContain(staff.length - forum.length);
});

it('starts nothing on half-restored data, and serves PostgreSQL without a data folder', async () => {
  const env = await variablesOf('PostgreSQL');
  const interrupted = new UsersProject();
  mkdirSync(interrupted.data);
  interrupted.write('.holdfast/restoring', '');
  for (const line of ['serve', 'run staff', 'db migrate']) {
    expect(await interrupted.command(line), line).toEqual(refuses(/was interrupted/));
  }

  const unwritable = new UsersProject();
  unwritable.write('.holdfast', 'a file, in which not even root can create a folder');
  expect(await (await unwritable.launch('serve', env)).list('staff')).toEqual([]);
});
