import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { askPostgres, newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { packageJsonFor } from '../init/manifest.ts';
import { TestFolder } from '../testing/harness.ts';

const line = ", engine: 'postgresql'";
/** Nothing listens at this port. */
const unusedUrl = 'postgres://nobody@127.0.0.1:1/production';

const textOf = ({ out, err }) => out + err;

function newFolder() {
  const folder = new TestFolder();
  onTestFinished(() => folder.close());
  folder.linkPackages('holdfast', 'zod');
  return folder;
}

it('passes the tests of a new project with a Drizzle folder for PostgreSQL, given one line', async () => {
  const project = newFolder();
  project.write('package.json', { type: 'module', dependencies: { holdfast: '*' } });
  await project.output('init', '.');
  project.write('drizzle/meta/_journal.json', {
    version: '7',
    dialect: 'postgresql',
    entries: [{ idx: 0, version: '7', when: 1, tag: '0000_init', breakpoints: true }],
  });
  project.write(
    'drizzle/0000_init.sql',
    `CREATE TYPE "public"."state" AS ENUM('paid');--> statement-breakpoint
    CREATE TABLE "charges" ("payment" serial PRIMARY KEY NOT NULL, "id" text NOT NULL UNIQUE,
      "cents" bigint NOT NULL, "state" "state" DEFAULT 'paid' NOT NULL);`,
  );
  const template = readFileSync(join(project.path, 'app/payments.ts'), 'utf8');
  const declare = (option) => {
    const migrations = "migrationsIn(new URL('../drizzle', import.meta.url))";
    const database = `database: { migrations: ${migrations}${option} }`;
    const source = template.replace('database: { migrations }', database);
    project.write('app/payments.ts', `import { migrationsIn } from 'holdfast';\n${source}`);
  };

  declare('');
  for (const command of ['types', 'migrate'])
    expect(textOf(await project.run('db', command, 'payments', '--data', 'failed'))).toContain(
      line.slice(2),
    );

  declare(line);
  expect(await project.output('db', 'types')).toContain('Wrote app/payments.tables.ts');
  expect(readFileSync(join(project.path, 'app/payments.tables.ts'), 'utf8')).toContain('paid');
  const { scripts } = packageJsonFor('shop', new Map([['app/scenario.ts', '']]), '*');
  const results = [];
  // The long exploration, most trials and most seeds would only repeat the same start.
  const shortened = scripts.test
    .replace('--generated', '--generated --budget 60')
    .replace('--seeds 30', '--seeds 2');
  for (const command of shortened.split(' && ').filter((each) => !each.includes('--explore')))
    results.push(await project.run(...command.split(' ').slice(1)));
  expect(results.filter(({ code }) => code !== 0)).toEqual([]);
  expect(results.map(textOf).join('')).toMatch(/Simulating .* on PostgreSQL/);

  project.write('.env', `DATABASE_URL=${unusedUrl}\n`);
  expect(await project.start(['node', '--test'], { DATABASE_URL: unusedUrl }).result()).toMatchObject({
    code: 0,
  });
}, 400_000);

function notesProject() {
  const project = newFolder();
  project.write('package.json', { name: 'notes', type: 'module' });
  const configure = (more = '', env = '{}') =>
    project.write(
      'holdfast.config.ts',
      `export default { services: { notes: { module: './notes.js', instances: 2, env: ${env} } },
        registry: false, gateway: false, collector: false, console: false, ${more} };`,
    );
  const declare = (option) =>
    project.write(
      'notes.js',
      `export default { name: 'notes',
        database: { migrations: ['CREATE TABLE notes (id {id}, text TEXT)']${option} },
        http(app, { database }) {
          const insert = database.insertInto('notes').values({ text: 'a' }).returning('id');
          app.post('/', async () => [database.status().system, (await insert.executeTakeFirst()).id]);
        } };`,
    );
  const add = async () => {
    const { port } = await project.row('notes-1');
    return (await fetch(`http://127.0.0.1:${port}/`, { method: 'POST' })).json();
  };
  const addOnce = async () => {
    const up = await project.up();
    const result = await add();
    await project.output('down');
    await up.exit;
    return result;
  };

  configure();
  declare('');
  return { project, configure, declare, add, addOnce };
}

it("moves a developer's data into the server of up, which keeps it until a reset", async () => {
  const { project, declare, add, addOnce } = notesProject();
  expect(await addOnce()).toEqual(['sqlite', 1]);

  declare(line);
  const refused = project.start(['up']);
  await refused.sees(/npx holdfast db copy/);
  await refused.kill();
  expect(await project.output('db', 'copy')).toContain('npx holdfast up');
  expect(await addOnce()).toEqual(['postgresql', 2]);
  expect(await project.output('backup', 'a.tgz')).toMatch(/holds none.*notes \(the private PostgreSQL/);
  expect(readFileSync(join(project.data, 'places/notes'), 'utf8')).not.toContain('database');

  await project.up();
  expect(await add()).toEqual(['postgresql', 3]);
  expect(await project.output('db', 'status')).toMatch(/notes +postgresql +1 \(up to date\)/);
  await project.output('db', 'reset');
  expect(await add()).toEqual(['postgresql', 1]);
});

it.each(['accept', 'reset'])('starts empty in the server of up after db %s', async (command) => {
  const { project, declare, addOnce } = notesProject();
  await addOnce();

  declare(line);
  await project.output('db', command);
  expect(await addOnce()).toEqual(['postgresql', 1]);
});

it('uses a URL that it is given, and starts no server', async () => {
  const { project, declare, add } = notesProject();
  const { env, remove } = await newPostgres();
  onTestFinished(remove);
  declare(line);

  await project.up([], env);
  await add();
  expect(await askPostgres('SELECT text FROM notes', env.DATABASE_URL)).toEqual([{ text: 'a' }]);
  expect(existsSync(join(project.data, 'postgres'))).toBe(false);
});

it('requires a URL of every deployment', async () => {
  const { project, configure, declare } = notesProject();
  const missing = /notes has engine: 'postgresql', and no DATABASE_URL/;
  declare(line);

  for (const args of [['serve'], ['run', 'notes']])
    expect(textOf(await project.start(args, { PORT: '0', HOLDFAST_REGISTRY: 'none' }).result())).toMatch(
      missing,
    );
  expect(textOf(await project.run('render', 'compose'))).toContain("DATABASE_URL: '{postgres}'");

  configure('production: true');
  await project.start(['up']).sees(missing);
  expect(textOf(await project.run('db', 'migrate'))).toMatch(missing);
  expect(existsSync(join(project.data, 'postgres'))).toBe(false);

  configure('', "{ DATABASE_URL: '{postgres}' }");
  expect(await project.run('render', 'compose')).toMatchObject({ code: 0 });

  declare(", engine: 'postgres'");
  expect(textOf(await project.run('db', 'status'))).toContain("can only be 'postgresql'");
});
