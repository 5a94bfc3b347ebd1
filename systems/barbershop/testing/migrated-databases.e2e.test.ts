import { DatabaseSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { startEmptyShop } from './managed-shop.ts';
import { migratedDatabasesOn, sqliteEngine } from './migrated-databases.ts';

const newDatabase = migratedDatabasesOn(sqliteEngine);

function tablesOf({ place }) {
  using database = new DatabaseSync(place.file, { readOnly: true });
  return database.prepare("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name").all();
}

it.each(['first', 'second'])('gives each service of the %s shop the tables that it needs', async () => {
  const copies = [];
  const app = await startEmptyShop(async () => {
    const copy = await newDatabase();
    copies.push({ copy, tablesBefore: tablesOf(copy) });
    return copy;
  });
  onTestFinished(() => app.stop());

  expect(copies.flatMap(({ tablesBefore }) => tablesBefore)).toContainEqual({ name: 'appointments' });
  for (const { copy, tablesBefore } of copies) expect(tablesOf(copy)).toEqual(tablesBefore);
});
