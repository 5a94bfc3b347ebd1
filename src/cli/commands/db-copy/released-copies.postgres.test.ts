import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { extract } from 'tar';
import { expect, it, onTestFinished } from 'vitest';
import { askPostgres, newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { serviceNames, UsersProject } from '../../serve/testing/users-project.ts';

const refuses = (pattern) => ({ code: 1, text: expect.stringMatching(pattern) });
const archiveOf = (name) => join(import.meta.dirname, `../../backup/testdata/0.12.0-${name}.tgz`);

/** Returns a project and a database as `db copy` of 0.12.0 left them. */
async function copiedBy012(name) {
  const stem = join(import.meta.dirname, `testdata/0.12.0-${name}`);
  const project = new UsersProject();
  const { env, remove } = await newPostgres();
  onTestFinished(remove);

  await askPostgres(readFileSync(`${stem}.postgres.sql`, 'utf8'), env.DATABASE_URL);
  mkdirSync(project.data, { recursive: true });
  await extract({ file: `${stem}.tgz`, cwd: project.data, preserveOwner: false });
  for (const record of serviceNames.map((service) => join(project.data, 'places', service))) {
    const text = readFileSync(record, 'utf8')
      .replace('/tmp/users-0.12.0/.holdfast', project.data)
      .replace(`users_${name}`, new URL(env.DATABASE_URL).pathname.slice(1));
    writeFileSync(record, text);
  }
  return { project, env };
}

it('goes on after a finished copy of 0.12.0, and only on PostgreSQL', async () => {
  const { project, env } = await copiedBy012('finished');

  expect(await project.command('serve')).toEqual(refuses(/it would now use SQLite/));
  expect(await project.serveAndAdd(env, 'cy')).toEqual(['ada', 'cy']);
});

it('ends an interrupted copy of 0.12.0', async () => {
  const { project, env } = await copiedBy012('interrupted');

  expect(await project.command('serve', env)).toEqual(refuses(/was interrupted/));
  expect((await project.command('db copy', env)).code).toBe(0);
  expect(await project.serveAndAdd(env, 'cy')).toEqual(['ada', 'cy']);
});

it.each(['finished', 'interrupted'])(
  'leads back to the rows of SQLite from a %s copy of 0.12.0',
  async (name) => {
    const { project } = await copiedBy012(name);

    expect((await project.command('db accept')).code).toBe(0);
    const running = await project.launch('serve');
    expect([await running.list('staff'), await running.list('forum')]).toEqual([['ada'], ['bob']]);
  },
);

it('names the copy of 0.12.0 as the reason to keep an archive from before it', async () => {
  const { project, env } = await copiedBy012('finished');
  for (const name of ['before-copy', 'after-copy'])
    project.write(`${name}.tgz`, readFileSync(archiveOf(name)));

  expect(await project.command('backup before-copy.tgz --yes', env)).toEqual(
    refuses(/before the move to PostgreSQL.*db copy of 0.12.0.*move that file away once/),
  );
  expect((await project.command('backup after-copy.tgz --yes', env)).code).toBe(0);
});

it('restores the archives of 0.12.0 from before and after a copy', async () => {
  const { project, env } = await copiedBy012('finished');

  expect((await project.command(`restore ${archiveOf('before-copy')} --yes`)).code).toBe(0);
  expect(await project.serveAndAdd({}, 'cy')).toEqual(['ada', 'cy']);

  expect((await project.command(`restore ${archiveOf('after-copy')} --yes`, env)).code).toBe(0);
  expect(await project.command('serve')).toEqual(refuses(/it would now use SQLite/));
  expect(await project.serveAndAdd(env, 'di')).toEqual(['ada', 'di']);
});
