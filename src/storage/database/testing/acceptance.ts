import { CamelCasePlugin } from 'kysely';
import { describe, expect, it } from 'vitest';
import { describeError } from '../../../foundation/std/index.ts';
import { type Migrations, sql, type Transaction } from '../index.ts';
import { migrationsAcceptance } from './migrations-acceptance.ts';
import {
  insertTestNote,
  type NotesTestTables,
  notesTestMigrations,
  openNotesTestDatabase,
  removeAfterTest,
  selectTestNoteTexts,
} from './open.ts';
import type { TestPlace } from './place.ts';

/** Tests the behaviour that SQLite and PostgreSQL databases share. */
export function databaseAcceptance(name: string, newPlace: () => Promise<TestPlace>): void {
  const place = async () => (await removeAfterTest(newPlace())).place;
  const open = async () => openNotesTestDatabase(await place());

  describe(`${name}: statements`, () => {
    it('statements keep any text and large numbers, and never reuse an id', async () => {
      const db = await open();
      const texts = ["'; DROP TABLE notes; --", '🎈 größe', '$1', '?', '\\'];
      const count = Number.MAX_SAFE_INTEGER;
      for (const text of texts) await db.insertInto('notes').values({ text, count }).execute();
      const rows = await db.replica().selectFrom('notes').selectAll().orderBy('id').execute();
      expect(await selectTestNoteTexts(db.replica({ stalenessMsMax: 5_000 }) as never)).toEqual(texts);
      expect(rows).toEqual(texts.map((text, index) => ({ id: index + 1, text, count })));
      expect((await db.deleteFrom('notes').executeTakeFirst()).numDeletedRows).toBe(5n);
      const next = db.insertInto('notes').values({ text: 'a' }).returning('id');
      expect(await next.executeTakeFirst()).toEqual({ id: 6 });
      await sql`UPDATE notes SET count = 9007199254740993`.execute(db);
      await expect(db.selectFrom('notes').selectAll().execute()).rejects.toThrow('too large');
    });

    it('lends a connection, on which each statement commits by itself', async () => {
      const db = await open();
      const failed = db.connection().execute(async (one) => {
        await insertTestNote(one, 'a');
        await one.transaction().execute((tx) => insertTestNote(tx, 'b'));
        await insertTestNote(one, 'a');
      });
      await expect(failed).rejects.toThrow(/unique/i);
      expect(await selectTestNoteTexts(db)).toEqual(['a', 'b']);
    });

    it('rejects invalid SQL, multiple statements, raw BEGIN, replica writes and streaming', async () => {
      const db = await open();
      await expect(sql`SELECT nothing FROM notes`.execute(db)).rejects.toThrow(/nothing/);
      await expect(sql`SELECT 1; DELETE FROM notes`.execute(db)).rejects.toThrow('multiple commands');
      await expect(sql`BEGIN`.execute(db)).rejects.toThrow('use transaction()');
      await expect(insertTestNote(db.replica() as never, 'a')).rejects.toThrow('only reads');
      expect(() => db.replica({ stalenessMsMax: Number.NaN })).toThrow('0 or more');
      await expect(db.selectFrom('notes').selectAll().stream().next()).rejects.toThrow(
        'cannot be streamed',
      );
      await sql`VACUUM`.execute(db);
      await db.destroy();
      await expect(selectTestNoteTexts(db)).rejects.toThrow();
    });

    it('an error names the failed statement, without its parameters', async () => {
      const db = await open();
      await insertTestNote(db, 'secret');
      const error = await insertTestNote(db, 'secret').catch((thrown: unknown) => thrown);
      expect(describeError(error)).toMatch(/unique.*in the statement insert into "notes"/i);
      expect(describeError(error)).not.toContain('secret');
      expect(error).toHaveProperty('code');
    });

    it('statements pass through plugins', async () => {
      const db = await openNotesTestDatabase(await place(), {
        plugins: [new CamelCasePlugin({ maintainNestedObjectKeys: true })],
      });
      const select = sql`SELECT 1 AS first_one`;
      expect((await db.exclusively((tx) => select.execute(tx))).rows).toEqual([{ firstOne: 1 }]);
    });
  });

  describe(`${name}: transactions`, () => transactions(place));
  describe(`${name}: isolation`, () => isolation(place));
  describe(`${name}: migrations`, () => migrating(place));
  describe(`${name}: migration history`, () => migrationsAcceptance(place));
}

type NewPlace = () => Promise<TestPlace['place']>;

function transactions(place: NewPlace): void {
  const open = async () => openNotesTestDatabase(await place());

  it('transactions take effect whole or not at all, even if the error is caught', async () => {
    const db = await open();
    const run = (work: (tx: Transaction<NotesTestTables>) => Promise<unknown>) =>
      db.transaction().execute((tx) => insertTestNote(tx, 'a').then(() => work(tx)));
    await expect(run(() => Promise.reject(new Error('given up')))).rejects.toThrow('given up');
    await expect(run((tx) => insertTestNote(tx, 'a'))).rejects.toThrow(/unique/i);
    await expect(run((tx) => insertTestNote(tx, 'a').catch(() => {}))).rejects.toThrow(/unique/i);
    const readOnly = db.transaction().setAccessMode('read only');
    await expect(readOnly.execute((tx) => insertTestNote(tx, 'a'))).rejects.toThrow(/read-?only/);
    expect(await selectTestNoteTexts(db)).toEqual([]);
    await run(async (tx) => {
      expect([await selectTestNoteTexts(tx), await selectTestNoteTexts(db)]).toEqual([['a'], []]);
    });
    expect(await readOnly.execute(selectTestNoteTexts)).toEqual(['a']);
  });

  it('transactions continue after a rollback to a savepoint', async () => {
    const db = await open();
    const tx = await db.startTransaction().execute();
    await insertTestNote(tx, 'a');
    const saved = await tx.savepoint('before').execute();
    await expect(insertTestNote(saved, 'a')).rejects.toThrow(/unique/i);
    await saved.rollbackToSavepoint('before').execute();
    await insertTestNote(tx, 'b');
    await tx.commit().execute();
    expect(await selectTestNoteTexts(db)).toEqual(['a', 'b']);
  });

  it.each(['transaction', 'exclusively'])(
    'transactions lose no update across instances: %s',
    async (how) => {
      const shared = await place();
      const first = await openNotesTestDatabase(shared);
      const second = await openNotesTestDatabase(shared);
      await insertTestNote(first, 'a');
      const increment = async (tx: Transaction<NotesTestTables>) => {
        const { count } = await tx.selectFrom('notes').select('count').executeTakeFirstOrThrow();
        await tx
          .updateTable('notes')
          .set({ count: count + 1 })
          .execute();
      };
      const all = Array.from({ length: 20 }, (_, index) => (index % 2 === 0 ? first : second));
      await Promise.all(
        all.map((db) =>
          how === 'exclusively' ? db.exclusively(increment) : db.transaction().execute(increment),
        ),
      );
      expect(await first.selectFrom('notes').select('count').execute()).toEqual([{ count: 20 }]);
    },
  );
}

function isolation(place: NewPlace): void {
  it.each(['snapshot', 'read uncommitted', 'repeatable read'] as const)(
    'a rejected transaction at the level %s leaves nothing behind',
    async (level) => {
      const db = await openNotesTestDatabase(await place());
      const work = (tx: Transaction<NotesTestTables>) =>
        insertTestNote(tx, 'a').then(() => Promise.reject(new Error('given up')));
      await expect(db.transaction().setIsolationLevel(level).execute(work)).rejects.toThrow('given up');
      expect(await selectTestNoteTexts(db)).toEqual([]);
    },
  );

  it('exclusive transactions see their predecessors, so they never overlap or repeat', async () => {
    const shared = await place();
    const instances = [await openNotesTestDatabase(shared), await openNotesTestDatabase(shared)];
    const seen: number[] = [];
    const append = async (tx: Transaction<NotesTestTables>) => {
      const { length } = await selectTestNoteTexts(tx);
      seen.push(length);
      await insertTestNote(tx, `${length}`);
    };
    await Promise.all([...instances, ...instances, ...instances].map((db) => db.exclusively(append)));
    expect(seen).toEqual([0, 1, 2, 3, 4, 5]);
  });
}

function migrating(place: NewPlace): void {
  const later: Migrations<NotesTestTables> = [
    ...notesTestMigrations,
    ["INSERT INTO notes (text) VALUES ('a')"],
    (tx) => insertTestNote(tx, 'b'),
  ];

  it('migrations run once when instances start together, and leave older instances working', async () => {
    const shared = await place();
    const startAll = (list: Migrations<NotesTestTables>) =>
      Promise.all(
        [1, 2, 3, 4].map(() =>
          openNotesTestDatabase(shared, { schema: { owner: 'test', migrations: list } }),
        ),
      );
    const [older] = await startAll(notesTestMigrations);
    await startAll(later);
    expect(await selectTestNoteTexts(older as NonNullable<typeof older>)).toEqual(['a', 'b']);
    expect(await selectTestNoteTexts(await openNotesTestDatabase(shared))).toEqual(['a', 'b']);
  });

  it('only the failed migration is rolled back, and each owner has its own version', async () => {
    const db = await openNotesTestDatabase(await place());
    const failing = db.migrate('test', [...later, ['DELETE FROM notes', 'CREATE TABEL x']]);
    await expect(failing).rejects.toThrow(/^Migration 4 of test failed.*syntax error/);
    await db.migrate('library', ['CREATE TABLE a (id {id})', 'CREATE TABLE b (id {id})']);
    expect(await selectTestNoteTexts(db)).toEqual(['a', 'b']);
    expect(await Promise.all(['test', 'library', 'none'].map((each) => db.schemaVersion(each)))).toEqual([
      3, 2, 0,
    ]);
  });
}

/** Tests the timeout of idle transactions. It is separate because it takes seconds. */
export function idleTransactionAcceptance(name: string, newPlace: () => Promise<TestPlace>): void {
  it(`${name}: a transaction that hangs is rolled back, and the others go on`, async () => {
    const db = await openNotesTestDatabase((await removeAfterTest(newPlace())).place);
    const started = Promise.withResolvers<void>();
    const resumed = Promise.withResolvers<void>();
    const hanging = db.exclusively(async (tx) => {
      await insertTestNote(tx, 'lost');
      started.resolve();
      await resumed.promise;
    });
    await started.promise;
    const next = () =>
      db
        .exclusively((tx) => insertTestNote(tx, 'kept'))
        .then(
          () => true,
          () => false,
        );
    await expect.poll(next).toBe(true);
    resumed.resolve();
    await expect(hanging).rejects.toMatchObject({ code: 'unavailable' });
    await expect(hanging).rejects.toThrow('use its `tx` instead');
    expect(await selectTestNoteTexts(db)).toEqual(['kept']);
  });
}
