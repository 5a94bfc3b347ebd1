import { eq, sql } from 'drizzle-orm';
import * as pg from 'drizzle-orm/pg-core';
import { drizzle as onPostgres } from 'drizzle-orm/pg-proxy';
import * as lite from 'drizzle-orm/sqlite-core';
import { drizzle as onSqlite } from 'drizzle-orm/sqlite-proxy';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { drizzleDriver } from './index.ts';
import { newSqlite } from './testing/index.ts';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from './testing/open.ts';
import { newPostgres } from './testing/postgres/index.ts';

const Noted = { name: 'noted', payload: z.string() };
const migrations = [
  'CREATE TABLE notes (id INTEGER PRIMARY KEY, done {boolean}, body {json}, at {timestamp})',
  'CREATE TABLE outbox (payload TEXT)',
];
const note = { id: 1, done: true, body: { tags: ['a'] }, at: new Date('2020-01-02T03:04:05.678Z') };
const isoDate = lite.customType({
  dataType: () => 'text',
  toDriver: (date) => date.toISOString(),
  fromDriver: (text) => new Date(text),
});

describe.each([
  {
    name: 'SQLite',
    create: newSqlite,
    drizzle: onSqlite,
    alias: lite.alias,
    notes: lite.sqliteTable('notes', {
      id: lite.integer(),
      done: lite.integer({ mode: 'boolean' }),
      body: lite.text({ mode: 'json' }),
      at: isoDate(),
    }),
  },
  {
    name: 'PostgreSQL',
    create: newPostgres,
    drizzle: onPostgres,
    alias: pg.alias,
    notes: pg.pgTable('notes', {
      id: pg.integer(),
      done: pg.boolean(),
      body: pg.jsonb(),
      at: pg.timestamp({ withTimezone: true }),
    }),
  },
])('Drizzle on $name', ({ name, create, drizzle, alias, notes }) => {
  async function open() {
    const database = await openTestDatabaseWithMigrations(
      (await removeAfterTest(create())).place,
      migrations,
    );
    database.useOutbox({
      add: (tx, _event, [payload]) => tx.insertInto('outbox').values({ payload }).execute(),
      committed() {},
    });
    const run = (work) => database.transaction().execute((tx) => work(drizzle(drizzleDriver(tx)), tx));
    return { database, run };
  }

  test('writes commit and roll back with events, and errors carry no parameters', async () => {
    const { database, run } = await open();
    const write = (id, payload) =>
      run(async (db, tx) => {
        await db.insert(notes).values({ ...note, id });
        await tx.publish(Noted, payload);
        if (payload === 'refused') throw new Error(payload);
      });
    await write(1, 'kept');
    await expect(write(2, 'refused')).rejects.toThrow('refused');
    await expect(write(1, 'duplicate')).rejects.toThrow(/^(UNIQUE constraint|duplicate key)/);
    expect(await database.selectFrom('notes').selectAll().execute()).toEqual([note]);
    expect(await selectRows(database, 'SELECT * FROM outbox')).toEqual([{ payload: 'kept' }]);
    expect(() => drizzleDriver(database)).toThrow('needs a transaction');
  });

  test('a join keeps columns of the same name apart', async () => {
    const { run } = await open();
    const [next, second] = [alias(notes, 'next'), { id: 2, done: false, body: [1], at: null }];
    await run((db) => db.insert(notes).values([note, second]));
    const join = (db) =>
      db
        .select()
        .from(notes)
        .innerJoin(next, eq(next.id, sql`${notes.id} + 1`));
    expect(await run(join)).toEqual([{ notes: note, next: second }]);
    if (name === 'SQLite') expect(await run((db) => join(db).get())).toEqual({ notes: note, next: second });
    else expect(await run((db) => db.execute(sql`SELECT 1 AS n`))).toEqual([{ n: 1 }]);
  });

  test('conflicting transactions are retried', async () => {
    const { database, run } = await open();
    await run((db) => db.insert(notes).values({ id: 1, body: { n: 0 } }));
    const increment = async (db) => {
      const [{ body }] = await db.select().from(notes);
      await db.update(notes).set({ body: { n: body.n + 1 } });
    };
    await Promise.all(Array.from({ length: 5 }, () => run(increment)));
    expect(await selectRows(database, 'SELECT body FROM notes')).toEqual([{ body: { n: 5 } }]);
  });
});
