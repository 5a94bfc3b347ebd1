import { expect, it } from 'vitest';
import { newSqlite } from '../testing/index.ts';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from '../testing/open.ts';

const tables = [
  'CREATE TABLE "my notes" (id {id}, text TEXT, UNIQUE (text))',
  'CREATE TABLE edits (note BIGINT REFERENCES "my notes" (id))',
  'CREATE TRIGGER edited AFTER UPDATE ON "my notes" BEGIN INSERT INTO edits VALUES (NEW.id); END',
  `INSERT INTO "my notes" (text) VALUES ('old')`,
];

it.each([
  ['{timestamp} NOT NULL DEFAULT {now}', Date, /strftime/],
  ['{timestamp} /* default (x) */ default{now}NOT NULL;', Date, /strftime/],
  ['{date} DEFAULT CURRENT_DATE', String, /CURRENT_DATE/],
  ['{boolean} NOT NULL DEFAULT false', Boolean, /false/],
  ["{json} NOT NULL DEFAULT '[]'", Array, /\[]/],
])('adds a column %s to a table with rows', async (column, type, fallback) => {
  const { place } = await removeAfterTest(newSqlite());
  const older = await openTestDatabaseWithMigrations(place, tables);
  const newer = await openTestDatabaseWithMigrations(place, [
    ...tables,
    `ALTER TABLE "my notes" ADD COLUMN added ${column}`,
  ]);
  await older.insertInto('my notes').values({ text: 'by the older release' }).execute();
  await newer.insertInto('my notes').values({ text: 'new' }).execute();

  expect(await selectRows(newer, 'SELECT added FROM "my notes"')).toEqual(
    Array(3).fill({ added: expect.any(type) }),
  );
  expect((await selectRows(newer, 'PRAGMA table_info("my notes")')).at(-1).dflt_value).toMatch(fallback);
  expect(await selectRows(newer, 'PRAGMA integrity_check')).toEqual([{ integrity_check: 'ok' }]);

  await newer.updateTable('my notes').set({ text: 'edited' }).where('id', '=', 2).execute();
  expect(await selectRows(newer, 'SELECT note FROM edits')).toEqual([{ note: 2 }]);
});
