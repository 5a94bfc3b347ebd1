import { describe, expect, it } from 'vitest';
import { sql } from '../index.ts';
import { newSqlite } from '../testing/index.ts';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from '../testing/open.ts';
import { newPostgres } from '../testing/postgres/index.ts';

const day = Temporal.PlainDate.from('2030-01-02');
const instant = Temporal.Instant.from('2030-01-02T03:04:05.006999Z');

const open = async (newPlace, ...migrations) =>
  openTestDatabaseWithMigrations((await removeAfterTest(newPlace())).place, migrations);

describe.each([
  ['SQLite', newSqlite],
  ['PostgreSQL', newPostgres],
])('Temporal parameters on %s', (_, newPlace) => {
  const table = 'CREATE TABLE t (at {timestamp}, due {date}, note TEXT)';

  it('stores an instant as a time and the others as their text, without a warning', async () => {
    const db = await open(newPlace, table);
    await db
      .insertInto('t')
      .values({ at: instant, due: day, note: Temporal.Duration.from('PT1H') })
      .execute();

    const rows = await db
      .selectFrom('t')
      .selectAll()
      .where('at', '=', instant)
      .where('due', 'in', [day])
      .execute();
    expect(rows).toEqual([{ at: new Date('2030-01-02T03:04:05.006Z'), due: '2030-01-02', note: 'PT1H' }]);
    expect(db.warnings).toEqual([]);
  });

  it('compares an instant as a time', async () => {
    const db = await open(newPlace, table);
    await db
      .insertInto('t')
      .values({ at: new Date('2030-01-02T03:00:00Z') })
      .execute();
    const countAfter = async (time) =>
      (await sql`SELECT 1 FROM t WHERE at > ${time}`.execute(db)).rows.length;

    expect([await countAfter(instant), await countAfter(instant.subtract('PT1H'))]).toEqual([0, 1]);
  });

  it.each([
    ['ZonedDateTime', instant.toZonedDateTimeISO('Europe/Berlin')],
    ['PlainDateTime', day.toPlainDateTime()],
  ])('refuses a %s, and names what to pass', async (type, value) => {
    const db = await open(newPlace, table);
    const message = new RegExp(`Temporal.${type}; .*toInstant\\(\\).* toString\\(\\)`);

    await expect(db.insertInto('t').values({ note: value }).execute()).rejects.toThrow(message);
    await expect(sql`SELECT 1 FROM t WHERE at > ${value}`.execute(db)).rejects.toThrow(message);
  });

  it("removes the quotes that 0.11.0 stored with the changelog's statement", async () => {
    const db = await open(newPlace, table);
    await db
      .insertInto('t')
      .values([{ note: JSON.stringify(day) }, { note: '2030-01-03' }])
      .execute();
    await selectRows(db, `UPDATE t SET note = replace(note, '"', '') WHERE note LIKE '"%"'`);

    expect(await selectRows(db, 'SELECT note FROM t ORDER BY 1')).toEqual([
      { note: '2030-01-02' },
      { note: '2030-01-03' },
    ]);
  });
});

it('converts the items of an array, and leaves a JSONB value its quotes', async () => {
  const db = await open(newPostgres, 'CREATE TABLE t (days TEXT[], body JSONB)');
  await db
    .insertInto('t')
    .values({ days: [day], body: day })
    .execute();

  expect(await selectRows(db, 'SELECT * FROM t')).toEqual([{ days: ['2030-01-02'], body: '2030-01-02' }]);
});
