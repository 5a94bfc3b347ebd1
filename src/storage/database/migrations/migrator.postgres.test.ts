import { readFileSync } from 'node:fs';
import pg from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { expectAdoption, released } from '../testing/migrations-acceptance.ts';
import { openWith, removing, rowsOf } from '../testing/open.ts';
import { askPostgres, newPostgres } from '../testing/postgres/index.ts';

const newPlace = async () => (await removing(newPostgres())).place;

async function releasedPlace() {
  const place = await newPlace();
  await askPostgres(readFileSync(new URL('testdata/0b06e541.sql', import.meta.url), 'utf8'), place.url);
  return place;
}

it('a database of release 0b06e541 is adopted, and its columns keep their meaning', async () => {
  await expectAdoption(await releasedPlace(), { is_sale: true, note: { a: 1 } });
});

it('a program starts on a read-only database whose checksums it cannot record', async () => {
  const url = `${(await releasedPlace()).url}?options=-c%20default_transaction_read_only%3Don`;
  const db = await openWith({ url }, released);
  expect(db.warnings).toContainEqual(expect.stringContaining('checksums of test were not recorded'));
});

it('a schema in the URL is refused while the tables of release 0b06e541 are in public', async () => {
  const url = `${(await releasedPlace()).url}?schema=shop`;
  await expect(openWith({ url }, released)).rejects.toThrow('the tables of test are in the schema public');
});

it('a migration can use the enum value that the previous one added', async () => {
  const db = await openWith(await newPlace(), [
    [
      "CREATE TYPE size AS ENUM ('s')",
      "DO $$ BEGIN CREATE TABLE cups (id {id}, size size, path TEXT DEFAULT '{id}'); END $$",
    ],
    "ALTER TYPE size ADD VALUE 'm'",
    "INSERT INTO cups (size) VALUES ('m')",
  ]);
  expect(await rowsOf(db, 'SELECT * FROM cups')).toEqual([{ id: 1, size: 'm', path: '{id}' }]);
});

it('reads continue while a migration waits for a lock, and it is applied once the lock is free', async () => {
  const place = await newPlace();
  const [old, next] = [await openWith(place, released), await openWith(place, released)];
  const backup = new pg.Client(place.url);
  await backup.connect();
  onTestFinished(() => backup.end());
  await backup.query('BEGIN; SELECT * FROM prices');
  const migrated = next.migrate('test', [...released, 'ALTER TABLE prices ADD COLUMN unit TEXT']);
  while (next.warnings.length === 0)
    expect(await rowsOf(old, 'SELECT cents FROM prices')).toEqual([{ cents: 5 }]);
  expect(next.warnings).toEqual([expect.stringContaining('Migration 3 of test is waiting for a lock')]);
  await backup.query('COMMIT');
  await migrated;
  expect(await rowsOf(old, 'SELECT unit FROM prices')).toEqual([{ unit: null }]);
});

it('the invalid index of a failed concurrent build is built again', async () => {
  const db = await openWith(await newPlace(), released);
  await rowsOf(db, 'INSERT INTO prices (cents) VALUES (5)');
  const up = 'CREATE UNIQUE INDEX CONCURRENTLY IF NOT EXISTS by_cents ON prices (cents)';
  const list = [...released, { up, transaction: false }];
  await expect(db.migrate('test', list)).rejects.toThrow(
    'Migration 3 of test failed and may be partly applied',
  );
  await rowsOf(db, 'DELETE FROM prices WHERE id = 2');
  await db.migrate('test', list);
  expect(await rowsOf(db, 'SELECT indexrelid FROM pg_index WHERE NOT indisvalid')).toEqual([]);
});
