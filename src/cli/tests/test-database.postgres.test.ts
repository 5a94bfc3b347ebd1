import { globSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { postgresUrl } from '../../storage/database/testing/postgres/index.ts';
import { TestFolder } from '../testing/harness.ts';

const onPostgres = { HOLDFAST_TEST_DATABASE: 'postgresql' };

function newProject() {
  const project = new TestFolder();
  onTestFinished(() => project.close());
  project.linkPackages('holdfast', 'zod');
  project.write('package.json', { name: 'notes', type: 'module' });
  project.write(
    'notes.js',
    `import { defineApi, implement } from 'holdfast';
    import { z } from 'zod';
    export const Notes = defineApi('notes', { system: { http: 'GET /system', output: z.string() } });
    export default implement(Notes, {
      database: { migrations: ['CREATE TABLE notes (text TEXT)'] },
      handlers: { system: (_, { database }) => database.status().system },
    });`,
  );
  project.write(
    'holdfast.config.ts',
    `import { Notes } from './notes.js';
    export default { services: { notes: { module: './notes.js', api: Notes, instances: 1 } } };`,
  );
  project.write(
    'systems.js',
    `import { newSqlite, startServices } from 'holdfast/testing';
    import notes, { Notes } from './notes.js';
    for (const [given, database] of [[[notes]], ['holdfast.config.ts'], [[notes], newSqlite]]) {
      await using app = await startServices(given, { database });
      console.log(await app.client(Notes).system());
    }`,
  );
  project.write(
    'scenario.js',
    `import { Notes } from './notes.js';
    export default {
      workload: ({ client }) => client(Notes).system(),
      invariant() { throw new Error('It always fails.'); },
    };`,
  );

  const run = async (args, env) => {
    const { code, out, err } = await project.start(args, env).result();
    return { code, out, text: out + err };
  };
  return { project, run };
}

it('gives startServices the private server, unless the test names a database', async () => {
  const { run } = newProject();
  expect((await run(['node', 'systems.js'], onPostgres)).out).toBe('postgresql\npostgresql\nsqlite\n');
});

it('is not read from .env, and may be sqlite', async () => {
  const { project, run } = newProject();
  project.write('.env', 'HOLDFAST_TEST_DATABASE=postgresql\n');

  for (const env of [{}, { HOLDFAST_TEST_DATABASE: 'sqlite' }])
    expect((await run(['node', 'systems.js'], env)).out).toBe('sqlite\nsqlite\nsqlite\n');
});

it.each(['node systems.js', 'simulate scenario.js'])('refuses any other value in %s', async (command) => {
  const { code, text } = await newProject().run(command.split(' '), { HOLDFAST_TEST_DATABASE: 'postgres' });

  expect(code).not.toBe(0);
  expect(text).toContain('HOLDFAST_TEST_DATABASE must be postgresql, sqlite or empty, not "postgres".');
});

it('moves a simulation, and stands in its replay command, unless a server is named', async () => {
  const { run } = newProject();
  const args = ['simulate', 'scenario.js', '--seeds', '1'];

  const { text } = await run(args, onPostgres);
  expect(text).toContain('Simulating scenario.js on PostgreSQL.');
  expect(text).toContain('with: HOLDFAST_TEST_DATABASE=postgresql npx holdfast simulate scenario.js');

  const named = await run([...args, '--postgres', `${postgresUrl}/postgres`], onPostgres);
  expect(named.text).toContain('with: npx holdfast simulate scenario.js --postgres <url>');
});

it('does not move the data of another command', async () => {
  const { project, run } = newProject();

  expect((await run(['db', 'migrate'], onPostgres)).code).toBe(0);
  expect(globSync('**/notes.sqlite', { cwd: project.data })).toHaveLength(1);
});
