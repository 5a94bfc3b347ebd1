import { cpSync, existsSync, globSync, mkdirSync, mkdtempDisposableSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { coordinationMigrations } from '../../../servers/serve/index.ts';
import { ServiceDatabaseRecord } from '../../../storage/database/database-record/index.ts';
import { openDatabase } from '../../../storage/database/index.ts';
import { askPostgres, newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { serviceNames, UsersProject } from '../../serve/testing/users-project.ts';

/** A step renames a record or a file, or sends PostgreSQL the fingerprint that marks a copy as finished. */
const killer = `
  import fs from 'node:fs';
  import { syncBuiltinESMExports } from 'node:module';
  import { Socket } from 'node:net';
  let count = 0;
  const step = () => ++count === Number(process.env.KILL_AT) && process.kill(process.pid, 'SIGKILL');
  const { renameSync } = fs;
  fs.renameSync = (from, to) => (/[/](places|.copied)[/]/.test(to) && step(), renameSync(from, to));
  syncBuiltinESMExports();
  const { write } = Socket.prototype;
  Socket.prototype.write = function (bytes, ...rest) {
    if (/SELECT '[0-9a-f]{64}'/.test(bytes)) step();
    return write.call(this, bytes, ...rest);
  };`;

const selects = {
  staff: 'SELECT name FROM users',
  forum: 'SELECT name FROM users',
  holdfast: 'SELECT user_id AS name FROM holdfast_revocations',
};
const allRows = Object.keys(selects).map((name) => [{ name }]);

const fileOf = (project, name) => join(project.data, 'data', name, `${name}.sqlite`);

function replaceFolder(source, destination) {
  rmSync(destination, { recursive: true, force: true });
  cpSync(source, destination, { recursive: true });
}

/** Saves a data folder in which each file has its only row in its write-ahead log. */
async function saveKilledData(project, folder) {
  await (await project.launch('serve')).stop();
  const file = fileOf(project, 'holdfast');
  const schema = { owner: 'holdfast', migrations: coordinationMigrations };
  mkdirSync(dirname(file), { recursive: true });
  await (await openDatabase({ file }, { host: nodeHost({ faultsAllowed: false }), schema })).destroy();

  using open = new DisposableStack();
  for (const name of Object.keys(selects)) {
    const values = name === 'holdfast' ? 'holdfast_revocations VALUES (1, ?, 9)' : 'users VALUES (?)';
    open
      .use(new DatabaseSync(fileOf(project, name)))
      .prepare(`INSERT INTO ${values}`)
      .run(name);
    expect(statSync(`${fileOf(project, name)}-wal`).size).toBeGreaterThan(0);
  }
  replaceFolder(project.data, folder);
}

async function expectStartsAllowed(project, env) {
  for (const name of serviceNames) {
    const folders = {
      HOLDFAST_DATA_FOLDER: project.data,
      HOLDFAST_SERVICE_DATA: dirname(fileOf(project, name)),
    };
    await ServiceDatabaseRecord.read(name, { ...folders, ...env }).check([], 'start');
  }
}

async function rowsAfterWayBack(project) {
  expect(await project.command('db accept')).toMatchObject({ code: 0 });
  await expectStartsAllowed(project, {});
  return Object.entries(selects).map(([name, select]) => {
    using sqlite = new DatabaseSync(fileOf(project, name));
    return sqlite.prepare(select).all();
  });
}

const saved = mkdtempDisposableSync(join(tmpdir(), 'holdfast-killed-'));
afterAll(saved.remove);

async function copyKilledBefore(step) {
  const project = new UsersProject();
  const { env, remove } = await newPostgres();
  onTestFinished(remove);
  if (!existsSync(join(saved.path, 'data'))) await saveKilledData(project, saved.path);
  replaceFolder(saved.path, project.data);

  const NODE_OPTIONS = `--import ${project.write('killer.mjs', killer)}`;
  const copy = await project.command('db copy', { ...env, NODE_OPTIONS, KILL_AT: String(step) });
  return { project, env, copy };
}

/** Three files, each with its log, its mark and its entry in the list, and two records that change twice. */
const steps = Array.from({ length: 16 }, (_, index) => index + 1);

it.each(steps)('leads to all rows both ways after a kill before step %i of its end', async (step) => {
  const { project, env, copy } = await copyKilledBefore(step);
  expect(copy.code, copy.text).toBeNull();

  const killed = join(project.path, 'killed');
  replaceFolder(project.data, killed);
  expect(await rowsAfterWayBack(project)).toEqual(allRows);

  replaceFolder(killed, project.data);
  const repeat = await project.command('db copy', env);
  expect(repeat.code, repeat.text).toBe(0);
  await expectStartsAllowed(project, env);
  const copied = Object.entries(selects).map(([name, select]) =>
    askPostgres(`SET search_path = ${name}; ${select}`, env.DATABASE_URL),
  );
  expect(await Promise.all(copied)).toEqual(allRows);
  expect(globSync(join(project.data, 'data/*/*.sqlite*'))).toEqual([]);
  expect(await rowsAfterWayBack(project)).toEqual(allRows);
});

it('has no further step', async () => {
  const { copy } = await copyKilledBefore(steps.length + 1);
  expect(copy.code, copy.text).toBe(0);
});
