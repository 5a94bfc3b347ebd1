import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { createFolderWith } from '../../../foundation/typescript/testing/index.ts';
import { ServiceDatabaseRecord } from '../../../storage/database/database-record/index.ts';
import { askPostgres, newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { openServiceDatabase } from './open.ts';

const host = nodeHost({ faultsAllowed: false });
const table = ['CREATE TABLE orders (item TEXT)'];
const jobs = ['CREATE TABLE holdfast_jobs (service TEXT)'];

async function postgres() {
  const { env, remove } = await newPostgres();
  onTestFinished(remove);
  return env;
}

async function start(variables, migrations = table, service = 'orders', work = async () => {}) {
  const options = { host, schema: { owner: service, migrations }, serviceMigrations: migrations };
  await using database = await openServiceDatabase(service, variables, options, () => {});
  await work(database);
}

function newHome() {
  const folder = createFolderWith({});
  return { HOLDFAST_DATA_FOLDER: join(folder, '.holdfast'), DATA_DIR: join(folder, 'volume') };
}

it('lets a service without migrations get its first table', async () => {
  const variables = { ...newHome(), ...(await postgres()) };
  await start(variables, []);
  await start(variables, table);

  expect(await askPostgres('SELECT * FROM orders', variables.DATABASE_URL)).toEqual([]);
});

it("does not count another service's job tables for a service without migrations", async () => {
  const home = newHome();
  const first = await postgres();
  const second = await postgres();
  await start({ ...home, ...first }, []);
  await start({ ...newHome(), ...second }, [], 'mailer', (db) => db.migrate('holdfast/jobs', jobs));

  for (const _ of [1, 2])
    await expect(start({ ...home, ...second }, [])).rejects.toThrow('has none of its tables');
  await start({ ...home, ...first }, []);
});

it('refuses an emptied database to a service without migrations that can leave a trace', async () => {
  const variables = { ...newHome(), ...(await postgres()) };
  await start(variables, []);
  await askPostgres('DROP TABLE holdfast_services', variables.DATABASE_URL);
  await expect(start(variables, [])).rejects.toThrow('has none of its tables');

  const reader = `${variables.DATABASE_URL}?options=-crole%3Dpg_read_all_data`;
  await askPostgres('REVOKE CREATE ON SCHEMA public FROM PUBLIC', variables.DATABASE_URL);
  await start({ ...variables, DATABASE_URL: reader }, []);
});

it('leaves a recorded SQLite file only by accept, although PostgreSQL has the tables', async () => {
  const home = newHome();
  const moved = { ...home, ...(await postgres()) };
  await start(home);
  await start({ ...moved, ...newHome() });

  await expect(start(moved)).rejects.toThrow(/holdfast db copy.*holdfast db accept orders/);
  ServiceDatabaseRecord.read('orders', moved).accept();
  await start(moved);
  await expect(start(home)).rejects.toThrow(/^(?!.*db copy).*it would now use SQLite/);
});

it('accepts nothing if the identity cannot be renewed', async () => {
  const home = newHome();
  await start(home);
  mkdirSync(join(home.DATA_DIR, '.identity'));
  const read = () => readFileSync(join(home.DATA_DIR, '.places/orders'), 'utf8');
  const before = read();

  const record = ServiceDatabaseRecord.read('orders', { ...home, DATABASE_URL: 'postgres://127.0.0.1/a' });
  expect(() => record.accept()).toThrow('EISDIR');
  expect(read()).toBe(before);
});

it('refuses to create the default file while the last named place has data', async () => {
  const { HOLDFAST_DATA_FOLDER: folder, DATA_DIR: volume } = newHome();
  const byHand = { HOLDFAST_DEFAULT_FOLDER: folder, HOLDFAST_SERVICE_DATA: join(folder, 'data/orders') };

  for (const env of [await postgres(), await postgres()]) await start({ ...byHand, ...env });
  await expect(start(byHand)).rejects.toThrow(/in the PostgreSQL database.*would now start empty/);

  await start({ HOLDFAST_DATA_FOLDER: folder, DATA_DIR: volume });
  await expect(start(byHand)).rejects.toThrow(/volume.orders.sqlite, but it would now start empty/);

  rmSync(volume, { recursive: true });
  await start(byHand);
  await start({ HOLDFAST_DATA_FOLDER: folder, DATA_DIR: volume });
  await start(byHand);
});
