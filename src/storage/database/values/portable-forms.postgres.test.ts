// The forms that the guide and the refusals recommend give the same rows on both databases.
import { describe, expect, it } from 'vitest';
import { sql } from '../index.ts';
import { newSqlite } from '../testing/index.ts';
import { openTestDatabaseWithMigrations, removeAfterTest } from '../testing/open.ts';
import { newPostgres } from '../testing/postgres/index.ts';

const tickets = [
  { day: '2030-03-08', closed: new Date('2030-03-08T12:00:00Z'), fields: { floor: 5, vip: true } },
  { day: '2030-03-09', closed: new Date('2030-03-09T12:00:00Z'), fields: { floor: '5', vip: false } },
  { day: '2030-03-10', closed: new Date('2030-03-10T12:00:00Z'), fields: { floor: 'ground "é"', vip: 1 } },
];

describe.each([
  ['SQLite', newSqlite],
  ['PostgreSQL', newPostgres],
])('on %s', (_, newPlace) => {
  async function open() {
    const { place } = await removeAfterTest(newPlace());
    const db = await openTestDatabaseWithMigrations(place, [
      'CREATE TABLE tickets (id {id}, day {date}, closed {timestamp}, fields {json})',
    ]);
    await db.insertInto('tickets').values(tickets).execute();

    const query = (condition) => db.selectFrom('tickets').select('id').where(condition).orderBy('id');
    const idsWhere = async (condition) => (await query(condition).execute()).map(({ id }) => id);
    return { db, query, idsWhere };
  }

  it('a field of JSON is found by the JSON of its value', async () => {
    const { db, idsWhere } = await open();

    expect(await idsWhere(sql`fields -> 'floor' = ${JSON.stringify(5)}`)).toEqual([1]);
    expect(await idsWhere(sql`fields -> 'floor' = ${JSON.stringify('5')}`)).toEqual([2]);
    expect(await idsWhere(sql`fields -> 'floor' = ${JSON.stringify('ground "é"')}`)).toEqual([3]);
    expect(await idsWhere(sql`fields -> 'vip' = ${JSON.stringify(true)}`)).toEqual([1]);
    expect(await idsWhere(sql`fields -> 'vip' = ${JSON.stringify(false)}`)).toEqual([2]);
    expect(db.warnings).toEqual([]);
  });

  it('a time is compared with a Date, and a day with a day', async () => {
    const { idsWhere } = await open();
    const cutoff = Temporal.Instant.from('2030-03-10T12:00:00Z').subtract({ hours: 24 });

    expect(await idsWhere(sql`closed < ${cutoff}`)).toEqual([1]);
    expect(await idsWhere(sql`day >= ${'2030-03-09'}`)).toEqual([2, 3]);
    expect(await idsWhere(sql`date(closed) = ${'2030-03-09'}`)).toEqual([2]);
  });

  it('the comment that lets a statement run changes nothing else', async () => {
    const { db } = await open();
    const total = db
      .selectFrom('tickets')
      .select((eb) => [eb.fn.sum('id').as('sum'), eb.fn.max('closed').as('last')]);

    const rows = await total.modifyEnd(sql`-- holdfast: run`).execute();
    expect(rows).toEqual([{ sum: 6, last: tickets[2].closed }]);
  });
});
