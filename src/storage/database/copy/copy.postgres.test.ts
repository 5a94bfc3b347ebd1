import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { nodeOutput } from '../../../foundation/host/testing/index.ts';
import { createFolderWith } from '../../../foundation/typescript/testing/index.ts';
import { moveFileAside } from '../../data-folder/index.ts';
import { migrationsIn } from '../migrations/folder.ts';
import { migrationChecksumOf } from '../migrations/list.ts';
import { openDatabase } from '../open.ts';
import { askPostgres, newPostgres } from '../testing/postgres/index.ts';
import { CopyTarget, copyRows, keysNotGenerated, prepareCopyTarget, SqliteSource } from './index.ts';

const host = nodeHost({ faultsAllowed: false });
const open = (place, migrations) =>
  openDatabase(place, { host, schema: { owner: 'shop', migrations }, serviceMigrations: migrations });

/** Returns a migrated file. `sql` bypasses Holdfast, as another program would. */
async function sqliteWith(migrations, sql = '') {
  const file = join(createFolderWith({}), 'shop.sqlite');
  await (await open({ file }, migrations)).destroy();
  using native = new DatabaseSync(file, { enableForeignKeyConstraints: false });
  native.exec(sql);
  return file;
}

async function postgres() {
  const { place, remove } = await newPostgres();
  onTestFinished(remove);
  return place.url;
}

async function copy(file, url, migrations, service = 'shop') {
  using source = new SqliteSource(file);
  const outline = {
    history: await source.historyOf('shop'),
    tables: source.tables.map(({ name }) => name),
  };
  await prepareCopyTarget({ url, service, host }, migrations, outline);
  await using target = await CopyTarget.open({ url, service, host });
  if (await target.isFinished()) return await target.checkSource(source.fingerprint);

  await copyRows(source, target.database, { service, onProgress() {} });
  await target.finish(source.fingerprint);
}

const rowsOf = (database, table) => database.selectFrom(table).selectAll().orderBy('id').execute();

it('gives a service the same values on PostgreSQL, and no id twice', async () => {
  const migrations = [
    `CREATE TABLE Things (id {id}, at {timestamp}, day {date}, flag {boolean}, data {json}, bytes {bytes},
      "Text" TEXT, big BIGINT, real DOUBLE PRECISION, twice BIGINT GENERATED ALWAYS AS (big * 2) STORED)`,
  ];
  const file = await sqliteWith(migrations);
  const rows = [
    { at: new Date(1e12 + 10), day: '2030-01-31', flag: true, data: { b: [1.5, null], a: 'é' } },
    { bytes: Buffer.from([0, 92, 255]), Text: '"\\\n😀\uFFFD{NULL}', big: 2 ** 51, real: 0.1 + 0.2 },
    {
      at: new Date('0001-01-01Z'),
      flag: false,
      data: 'null',
      bytes: Buffer.alloc(0),
      Text: '',
      real: 1e23,
    },
    ...Array.from({ length: 2_500 }, (_, big) => ({ big, real: big * 1e-9 })),
  ];
  const sqlite = await open({ file }, migrations);
  await sqlite.transaction().execute(async (tx) => {
    for (const row of rows) await tx.insertInto('things').values(row).execute();
    await tx.deleteFrom('things').where('id', '=', rows.length).execute();
  });
  const before = await rowsOf(sqlite, 'things');
  await sqlite.destroy();

  const url = await postgres();
  await copy(file, url, migrations);

  await using copied = await open({ url }, migrations);
  expect(await rowsOf(copied, 'things')).toEqual(before);
  const added = await copied.insertInto('things').values({ big: 1 }).returning('id').execute();
  expect(added).toEqual([{ id: rows.length + 1 }]);
});

it('migrates to the version of SQLite, so that a pending migration changes the copied rows', async () => {
  const applied = [
    'CREATE TABLE prices (id {id}, amount BIGINT)',
    'INSERT INTO prices (amount) VALUES (1)',
  ];
  const all = [...applied, 'UPDATE prices SET amount = amount * 100'];
  const url = await postgres();
  await copy(await sqliteWith(applied, 'DELETE FROM prices; INSERT INTO prices VALUES (7, 2)'), url, all);

  await using copied = await open({ url }, all);
  expect(await rowsOf(copied, 'prices')).toEqual([{ id: 7, amount: 200 }]);
});

it('applies all of a folder that was written for PostgreSQL, and fires none of its triggers', async () => {
  const folderOf = (files) => migrationsIn(createFolderWith(files));
  const old = folderOf({
    '0000_a.sql': 'CREATE TABLE people (id INTEGER PRIMARY KEY, boss INTEGER, seen TEXT, price REAL);',
  });
  const rewritten = folderOf({
    '0000_b.sql': `CREATE TABLE people (id SERIAL PRIMARY KEY, boss INTEGER REFERENCES people,
      seen TIMESTAMPTZ);
      ALTER TABLE people ENABLE ROW LEVEL SECURITY; ALTER TABLE people FORCE ROW LEVEL SECURITY;`,
    '0001_c.sql': `ALTER TABLE people ADD COLUMN price NUMERIC(8, 2);
      CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'fired'; END $$;
      CREATE TRIGGER refuse BEFORE INSERT ON people FOR EACH ROW EXECUTE FUNCTION refuse();`,
  });
  const rows = "(1, 2, '2030-01-31 09:00:00', 1.5), (2, 1, '2030-01-31T11:00+02:00', 100)";
  const url = await postgres();
  // A built-in role stands for a database user who is not a superuser.
  await askPostgres(`GRANT CREATE ON DATABASE ${new URL(url).pathname.slice(1)} TO pg_monitor`, url);
  const asUser = `${url}?options=-crole%3Dpg_monitor`;
  await copy(await sqliteWith(old, `INSERT INTO people VALUES ${rows}`), asUser, rewritten);

  const seen = new Date('2030-01-31T09:00Z');
  expect(await askPostgres('SELECT seen, price FROM shop.people ORDER BY id', url)).toEqual([
    { seen, price: '1.50' },
    { seen, price: '100.00' },
  ]);
  await expect(askPostgres('INSERT INTO shop.people DEFAULT VALUES', url)).rejects.toThrow('fired');
  await expect(askPostgres('UPDATE shop.people SET boss = 9', url)).rejects.toThrow('foreign key');
  const forced = "SELECT relforcerowsecurity AS is FROM pg_class WHERE relname = 'people'";
  expect(await askPostgres(forced, url)).toEqual([{ is: true }]);
});

describe('a value that PostgreSQL would refuse or change', () => {
  it.each([
    ['TEXT', "'a' || char(0)", 'NUL'],
    ['TEXT', "CAST(x'e9' AS TEXT)", 'not valid UTF-8'],
    ['TEXT', "x'00'", 'bytes are not'],
    ['INTEGER', '3000000000', 'out of range'],
    ['INTEGER', '1.5', 'invalid input'],
    ['VARCHAR(2)', "'abc'", 'would change'],
    ['CHAR(4)', "'ab'", 'would change'],
    ['REAL', '0.1234567891', 'would change'],
    ['DOUBLE PRECISION', '9007199254740993', 'would change'],
    ['NUMERIC(8, 2)', '1.005', 'would change'],
    ['BOOLEAN', '2', 'invalid input'],
    ['DATE', "'2030-01-31T09:00Z'", 'would change'],
    ['TIMESTAMPTZ(3)', "'2030-01-31T09:00:00.0001Z'", 'would change'],
    ['TIMESTAMPTZ', '1900000000', 'seconds or milliseconds'],
    ['TIMESTAMPTZ', "'now'", 'would change'],
    ['TIMESTAMP', "'2030-01-31T09:00Z'", 'TZ=UTC'],
    ['TIMESTAMP', "'2030-01-31 09:00:00'", 'TIMESTAMPTZ, or set TZ=UTC'],
    ['JSONB', "'{'", 'invalid input'],
    ['TEXT CHECK (value <> $$no$$)', "'no'", 'check constraint'],
    ['TEXT UNIQUE', 'hex(randomblob(3000))', 'index row size'],
    ['TEXT UNIQUE', 'hex(randomblob(30000))', 'index row requires'],
    ['BIGINT REFERENCES items', '99', 'refers to a row that items lacks'],
  ])('stops the copy into %s of %s, and names the column and the rows', async (type, value, reason) => {
    vi.stubEnv('TZ', 'Asia/Tokyo');
    onTestFinished(() => vi.unstubAllEnvs());
    const file = await sqliteWith(
      ['CREATE TABLE items (id {id}, name TEXT, value)'],
      `INSERT INTO items VALUES (1, 'a', NULL), (2, 'b', ${value}), (3, 'c', NULL), (4, 'd', ${value})`,
    );
    const migrations = [`CREATE TABLE items (id {id}, name TEXT, value ${type})`];

    const { message } = await copy(file, await postgres(), migrations).catch((error) => error);
    expect(message).toMatch(new RegExp(`items\\.value: .*${reason}.*Rows with id = "?2"?, "?4`));
  });
});

it('lets no service start on a copy that has failed, and can be repeated', async () => {
  const migrations = ['CREATE TABLE items (id {id}, count INTEGER)'];
  const file = await sqliteWith(migrations, 'INSERT INTO items VALUES (1, 1), (2, 0.5)');
  const url = await postgres();
  await expect(copy(file, url, migrations)).rejects.toThrow('items.count');
  await expect(open({ url }, [...migrations, 'DROP TABLE items'])).rejects.toThrow(
    'unfinished copy of shop',
  );

  const change = (sql) => {
    using native = new DatabaseSync(file);
    native.exec(sql);
  };
  change('UPDATE items SET count = 2 WHERE id = 2');
  await copy(file, url, migrations);
  await copy(file, url, migrations);
  await using copied = await open({ url }, migrations);
  expect(await rowsOf(copied, 'items')).toHaveLength(2);

  change('DELETE FROM items');
  await expect(copy(file, url, migrations)).rejects.toThrow('has changed since');
});

it('copies a time into a TIMESTAMP if this process reads it as the same instant', async () => {
  vi.stubEnv('TZ', 'Europe/London');
  onTestFinished(() => vi.unstubAllEnvs());
  const migrations = ['CREATE TABLE items (id {id}, at TIMESTAMP)'];
  const winter = "INSERT INTO items VALUES (1, '2030-01-31 09:00:00'), (2, '2030-01-31T11:00+02:00')";
  const url = await postgres();
  await copy(await sqliteWith(migrations, winter), url, migrations);

  await using copied = await open({ url }, migrations);
  const at = new Date('2030-01-31T09:00Z');
  expect(await rowsOf(copied, 'items')).toEqual([1, 2].map((id) => ({ id, at })));

  const summer = await sqliteWith(migrations, "INSERT INTO items VALUES (1, '2030-07-31 09:00:00')");
  await expect(copy(summer, await postgres(), migrations)).rejects.toThrow('another instant');
});

it('advances the sequences that defaults use, and names the keys that nothing generates', async () => {
  const file = await sqliteWith(
    [
      'CREATE TABLE orders (id INTEGER PRIMARY KEY, number TEXT)',
      'CREATE TABLE notes (id INTEGER PRIMARY KEY)',
      'CREATE TABLE tokens (id TEXT PRIMARY KEY DEFAULT (hex(randomblob(8))))',
      'CREATE TABLE given (id BIGINT PRIMARY KEY)',
      'CREATE TABLE clustered (id INTEGER PRIMARY KEY) WITHOUT ROWID',
    ],
    "INSERT INTO orders VALUES (7, 'A-41')",
  );
  const migrations = [
    [
      'CREATE SEQUENCE ids',
      'CREATE SEQUENCE numbers',
      `CREATE TABLE orders (id INTEGER PRIMARY KEY DEFAULT nextval('ids'),
        number TEXT DEFAULT 'A-' || nextval('numbers'))`,
      ...['notes', 'tokens', 'given', 'clustered'].map(
        (name) => `CREATE TABLE ${name} (id INT8 PRIMARY KEY)`,
      ),
    ],
  ];
  const url = await postgres();
  await copy(file, url, migrations);

  const added = await askPostgres('INSERT INTO shop.orders DEFAULT VALUES RETURNING *', url);
  expect(added).toEqual([{ id: 8, number: 'A-42' }]);
  using source = new SqliteSource(file);
  await using target = await CopyTarget.open({ url, service: 'shop', host });
  expect(await keysNotGenerated(target.database, source.tables)).toEqual(['notes.id', 'tokens.id']);
});

it.each([
  ["'R2027' || lpad(nextval('n')::text, 4, '0')", ['R20260009', 'R20270002'], 'R20270003'],
  ["'R2010' || nextval('n')", ['R201012'], 'R201013'],
  ["nextval('n') || '/A (1.0)'", ['7/A (1.0)', '12/A (1.0)'], '13/A (1.0)'],
  ["'2027-' || nextval('n')", ['2026-41', 'none'], '2027-42'],
  ["'A-' || nextval('n')", ['none'], 'A-1'],
])('continues the numbers of the default %s', async (expression, numbers, next) => {
  const inserts = numbers.map((number) => `INSERT INTO bills VALUES ('${number}');`);
  const file = await sqliteWith(['CREATE TABLE bills (number TEXT)'], inserts.join(''));
  const url = await postgres();
  await copy(file, url, [['CREATE SEQUENCE n', `CREATE TABLE bills (number TEXT DEFAULT ${expression})`]]);

  const added = await askPostgres('INSERT INTO shop.bills DEFAULT VALUES RETURNING *', url);
  expect(added).toEqual([{ number: next }]);
});

it('asks for an empty database after a corrected migration, and drops nothing', async () => {
  const tableOf = (type) => `CREATE TABLE visits (at_ms ${type})`;
  const file = await sqliteWith([tableOf('INTEGER')], 'INSERT INTO visits VALUES (1900000000000)');
  const url = await postgres();
  await expect(copy(file, url, [tableOf('INTEGER')])).rejects.toThrow('then name an empty database');

  const replaces = [migrationChecksumOf(tableOf('INTEGER'))];
  for (const corrected of [tableOf('BIGINT'), { up: tableOf('BIGINT'), replaces }])
    await expect(copy(file, url, [corrected])).rejects.toThrow(/^(?!.*db reset).*Name an empty database/);
  expect(await askPostgres('SELECT * FROM shop.visits', url)).toEqual([]);
  await copy(file, await postgres(), [tableOf('BIGINT')]);
});

it('overwrites no table of a service or of another program, and leaves none of its own behind', async () => {
  const migrations = ['CREATE TABLE IF NOT EXISTS items (id {id})'];
  const file = await sqliteWith(migrations, 'INSERT INTO items VALUES (1)');
  const migrated = await postgres();
  const foreign = await postgres();

  await (await open({ url: migrated }, migrations)).destroy();
  await expect(copy(file, migrated, migrations)).rejects.toThrow('has tables of shop already');
  await (await open({ url: migrated }, migrations)).destroy();

  await askPostgres('CREATE TABLE items (id BIGINT); INSERT INTO items VALUES (5)', foreign);
  await expect(copy(file, `${foreign}?schema=public`, migrations)).rejects.toThrow('has items already');
  expect(await askPostgres('SELECT id::int FROM items', foreign)).toEqual([{ id: 5 }]);

  const scratch = await sqliteWith(migrations, 'CREATE TABLE empty (a); CREATE TABLE notes AS SELECT 1 a');
  await expect(copy(scratch, await postgres(), migrations)).rejects.toThrow(
    'do not create the table notes',
  );
});

it('refuses an open file, and moves the files of a killed process byte for byte', async () => {
  const file = await sqliteWith(['CREATE TABLE items (id {id})']);
  const running = await open({ file }, ['CREATE TABLE items (id {id})']);
  expect(() => new SqliteSource(file)).toThrow('A program is using');
  await running.destroy();

  const write = `new (require('node:sqlite').DatabaseSync)(process.argv[1])
      .exec('INSERT INTO items VALUES (1)');
    process.kill(process.pid, 'SIGKILL');`;
  await expect(nodeOutput(['-e', write, file], { plain: true })).rejects.toThrow();
  const read = (folder) =>
    ['shop.sqlite', 'shop.sqlite-wal'].map((name) => readFileSync(join(folder, name)));
  const before = read(dirname(file));

  const aside = join(dirname(file), 'aside');
  using source = new SqliteSource(file);
  expect(source.tables).toMatchObject([{ name: 'items', rowCount: 1 }]);
  moveFileAside({ file, aside: join(aside, 'shop.sqlite') }, () => source[Symbol.dispose]());

  expect(read(aside)).toEqual(before);
  expect(readdirSync(dirname(file))).toEqual(['aside', 'package.json']);
});
