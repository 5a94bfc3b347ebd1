import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { UsersProject } from './testing/users-project.ts';

const refuses = (pattern) => ({ code: 1, text: expect.stringMatching(pattern) });

async function postgres() {
  const { env, remove } = await newPostgres();
  onTestFinished(remove);
  return env;
}

it('refuses SQLite after PostgreSQL in every command, with the record in DATA_DIR alone', async () => {
  const project = new UsersProject();
  project.write('.holdfast', 'a file, in which not even root can create a folder');
  const { DATABASE_URL: url } = await postgres();
  const env = { DATA_DIR: 'volume', DATABASE_URL: url.replace(/\/\/(\w+)@/, '//$1:hunter2@') };
  await project.serveAndAdd(env, 'ada');
  const record = readFileSync(join(project.path, 'volume/.places/staff'), 'utf8');

  for (const line of ['serve', 'db status staff', 'db migrate staff']) {
    const result = await project.command(line, { DATA_DIR: 'volume' });
    expect(result, line).toEqual(refuses(/its data in the PostgreSQL database.*holdfast db accept staff/));
    expect(result.text + record).not.toContain('hunter2');
  }
  expect(existsSync(join(project.path, 'volume/staff.sqlite'))).toBe(false);
  expect(readFileSync(join(project.path, 'volume/.places/staff'), 'utf8')).toBe(record);
  expect(await project.serveAndAdd(env, 'bob')).toEqual(['ada', 'bob']);
});

it('moves to an empty database once that is accepted, and back to one with its tables', async () => {
  const project = new UsersProject();
  const first = await postgres();
  const second = await postgres();
  await project.serveAndAdd({}, 'ada');

  for (const env of [first, second]) {
    const problem = env === first ? /holdfast db copy/ : /^(?!.*db copy).*has none of its tables/s;
    expect(await project.command('serve', env)).toEqual(refuses(problem));
    expect(await project.command('db status', env)).toEqual(refuses(/has none of its tables/));
    expect((await project.command('db accept', env)).text).toMatch(/staff will use the PostgreSQL/);
    expect(await project.serveAndAdd(env, 'bob')).toEqual(['bob']);
  }
  expect(await project.serveAndAdd(first, 'cy')).toEqual(['bob', 'cy']);

  const tenant = { DATABASE_URL: `${first.DATABASE_URL}?schema=second` };
  expect(await project.command('serve', tenant)).toEqual(refuses(/second.users belongs to/));

  const service = readFileSync(join(project.path, 'users.js'), 'utf8');
  project.write('users.js', service.replace('CREATE TABLE', '-- holdfast: run\\nCREATE TABLE'));
  expect(await project.serveAndAdd(tenant, 'di')).toEqual(['di']);
  expect(await project.serveAndAdd(first, 'ed')).toEqual(['bob', 'cy', 'ed']);
});

it('follows a moved folder, and refuses a start and a backup once a recorded file is gone', async () => {
  const project = new UsersProject();
  await project.serveAndAdd({ DATA_DIR: 'before' }, 'ada');
  expect((await project.command('backup a.tgz', { DATA_DIR: 'before' })).code).toBe(0);

  const env = { DATA_DIR: 'after' };
  renameSync(join(project.path, 'before'), join(project.path, 'after'));
  expect(await project.serveAndAdd(env, 'bob')).toEqual(['ada', 'bob']);
  expect((await project.command('backup a.tgz --yes', env)).code).toBe(0);

  rmSync(join(project.path, 'after/staff.sqlite'));
  expect(await project.command('serve', env)).toEqual(refuses(/staff.sqlite, but that file is gone/));
  expect(await project.command('backup b.tgz', env)).toEqual(refuses(/staff.sqlite, is gone/));
  expect(existsSync(join(project.path, 'b.tgz'))).toBe(false);

  await project.command('db accept staff', env);
  expect(await project.serveAndAdd(env, 'cy')).toEqual(['cy']);
  expect(await project.command('backup a.tgz --yes', env)).toEqual(refuses(/a backup of other data/));

  await project.command('restore a.tgz --yes', env);
  expect(await project.serveAndAdd(env, 'di')).toEqual(['ada', 'bob', 'di']);
  expect((await project.command('backup a.tgz --yes', env)).code).toBe(0);
});

it('replaces no earlier backup after db reset, and gets its records back by a restore', async () => {
  const project = new UsersProject();
  await project.serveAndAdd({}, 'ada');
  await project.command('backup a.tgz');

  await project.command('db reset staff');
  expect(await project.serveAndAdd({}, 'bob')).toEqual(['bob']);
  expect(await project.command('backup a.tgz --yes')).toEqual(refuses(/move that file away/));

  const env = await postgres();
  await project.command('db accept', env);
  await project.serveAndAdd(env, 'cy');
  await project.command('restore a.tgz --yes');
  expect(await project.serveAndAdd({}, 'di')).toEqual(['ada', 'di']);
});

it("migrates another installation's database without recording it, and writes types anywhere", async () => {
  const project = new UsersProject();
  const production = await postgres();
  await project.serveAndAdd({}, 'ada');

  expect(await project.command('db migrate', production)).toEqual(refuses(/^(?!.*db copy).* --data/s));
  expect((await project.command('db migrate --data server', production)).code).toBe(0);
  expect((await project.command('db migrate', production)).code).toBe(0);
  expect(await project.serveAndAdd({}, 'bob')).toEqual(['ada', 'bob']);

  await project.command('db accept', production);
  await project.serveAndAdd(production, 'cy');
  expect(await project.command('db types staff')).toEqual({ code: 0, text: 'Wrote users.tables.ts.\n' });
});

it('refuses a start that has lost its DATA_DIR, and accepts that without a config', async () => {
  const project = new UsersProject();
  await project.serveAndAdd({ DATA_DIR: 'volume' }, 'ada');
  for (const line of ['serve', 'run staff', 'db migrate'])
    expect(await project.command(line), line).toEqual(
      refuses(/volume.staff.sqlite, but it would now start/),
    );

  rmSync(join(project.path, 'holdfast.config.ts'));
  expect((await project.command('db accept stuff')).text).toMatch('There is no service stuff.');
  expect((await project.command('db accept staff forum')).text).toMatch(/staff will use.*\nforum will use/);
  expect(await project.serveAndAdd({}, 'bob')).toEqual(['bob']);
});
