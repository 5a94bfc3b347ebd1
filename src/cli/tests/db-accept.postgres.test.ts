import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { askPostgres, newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { UsersProject } from '../serve/testing/users-project.ts';

const says = (code, pattern) => ({ code, text: expect.stringMatching(pattern) });

async function postgres() {
  const { env, remove } = await newPostgres();
  onTestFinished(remove);
  return env;
}

/** Each start of `staff` writes the ids of its signing keys to the file `keys`. */
function recordKeys(project) {
  const identity = import.meta.resolve('holdfast/identity');
  const service = readFileSync(join(project.path, 'users.js'), 'utf8').replace(
    'http(app, { database }) {',
    `async http(app, context) {
      const { database } = context;
      const tokens = await Tokens.open(context);
      tokens.close();
      const ids = tokens.publicKeys.keys.map(({ kid }) => kid);
      if (context.name === 'staff') writeFileSync('keys', ids.join());`,
  );
  project.write(
    'users.js',
    `import { writeFileSync } from 'fs'; import { Tokens } from '${identity}';${service}`,
  );
  return () => readFileSync(join(project.path, 'keys'), 'utf8');
}

it('goes back only while no service runs, and ends the tokens that PostgreSQL has issued', async () => {
  const project = new UsersProject();
  const keys = recordKeys(project);
  const env = await postgres();
  await project.serveAndAdd({}, 'ada');
  const before = keys();
  expect(before).toMatch(/^[\w-]+$/);
  await project.command('db copy', env);

  const running = await project.launch('serve', env);
  expect(keys()).toBe(before);
  expect(await project.command('db accept')).toEqual(says(1, /holdfast serve.*Stop it first/));
  await running.stop();

  expect(await project.command('db accept')).toEqual(says(0, /Everyone signs in again/));
  expect(await project.serveAndAdd({}, 'bob')).toEqual(['ada', 'bob']);
  expect(keys()).not.toContain(before);
});

it('accepts the database in use only for a service whose tables are gone', async () => {
  const project = new UsersProject();
  const env = await postgres();
  await project.serveAndAdd({}, 'ada');
  await project.command('db copy', env);
  await project.command('backup a.tgz', env);

  expect(await project.command('db accept', env)).toEqual(
    says(0, /nothing to accept.*remove DATABASE_URL/s),
  );
  expect(await project.command('backup a.tgz --yes', env)).toEqual(says(0, /^Wrote/));

  await askPostgres('DROP SCHEMA forum CASCADE', env.DATABASE_URL);
  expect(await project.command('db accept', env)).toEqual(says(0, /^forum will use (?!.*staff)/s));
  expect(await project.command('backup a.tgz --yes', env)).toEqual(says(1, /other data/));
  expect(await project.serveAndAdd(env, 'bob')).toEqual(['ada', 'bob']);
});

it('leads back to the files of up, which has ignored DATA_DIR', async () => {
  const project = new UsersProject();
  const local = { DATA_DIR: 'volume' };
  const running = await project.launch('up', local);
  await running.add('staff', 'ada');
  await running.stop();

  await project.command('db copy', { ...local, ...(await postgres()) });
  expect(existsSync(join(project.data, 'data/.copied/files.json'))).toBe(true);
  expect(await project.command('db accept', local)).toEqual(says(0, /with the rows that it had/));
  expect(await project.serveAndAdd({}, 'bob')).toEqual(['ada', 'bob']);
});
