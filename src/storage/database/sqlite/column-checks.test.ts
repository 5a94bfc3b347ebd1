import { expect, it } from 'vitest';
import { newSqlite } from '../testing/index.ts';
import { openTestDatabaseWithMigrations, removeAfterTest } from '../testing/open.ts';

const tables = ['CREATE TABLE notes (body TEXT)', 'CREATE TABLE edits (meta {json})'];
const trigger = 'CREATE TRIGGER added AFTER INSERT ON notes BEGIN INSERT INTO edits VALUES (NEW.body); END';
const insert = "INSERT INTO notes VALUES ('not JSON')";

it.each([
  ['an earlier migration', [tables, trigger, insert]],
  ['the same migration', [tables, [trigger, insert]]],
])('checks the value that a migration writes through a trigger of %s', async (_, migrations) => {
  const { place } = await removeAfterTest(newSqlite());

  await expect(openTestDatabaseWithMigrations(place, migrations)).rejects.toThrow('edits.meta takes JSON');
});
