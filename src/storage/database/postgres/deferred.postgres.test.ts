import { describe, expect, it } from 'vitest';
import { bookkeeping, sql } from '../index.ts';
import {
  insertTestNote,
  openNotesTestDatabase,
  removeAfterTest,
  selectTestNoteTexts,
} from '../testing/open.ts';
import { askPostgres, newPostgres } from '../testing/postgres/index.ts';

async function opened() {
  const { place } = await removeAfterTest(newPostgres());
  return { url: place.url, db: await openNotesTestDatabase(place) };
}

// Each case has the same outcome whether or not the platform's statements are deferred.
describe.each(['ordinary', 'deferred'] as const)('%s statements of the platform', (kind) => {
  const note = (tx, text) => insertTestNote(bookkeeping(tx, kind), text);

  it('run in their order, also as the first, the last and the only statement', async () => {
    const { db } = await opened();
    const seen = await db.transaction().execute(async (tx) => {
      await note(tx, 'first');
      const texts = await selectTestNoteTexts(tx);
      await insertTestNote(tx, 'of the handler');
      await note(tx, 'last');
      return texts;
    });
    await db.transaction().execute((tx) => note(tx, 'only'));

    expect(seen).toEqual(['first']);
    expect(await selectTestNoteTexts(db)).toEqual(['first', 'of the handler', 'last', 'only']);
  });

  it('roll back with a savepoint, and with the transaction', async () => {
    const { db } = await opened();
    await db.transaction().execute(async (tx) => {
      await note(tx, 'kept');
      await sql`SAVEPOINT inner_part`.execute(tx);
      await note(tx, 'undone');
      await sql`ROLLBACK TO inner_part`.execute(tx);
    });
    const failing = db.transaction().execute(async (tx) => {
      await note(tx, 'abandoned');
      throw new Error('refused');
    });

    await expect(failing).rejects.toThrow('refused');
    expect(await selectTestNoteTexts(db)).toEqual(['kept']);
  });

  it('fail the transaction if one of them fails, and leave its connection usable', async () => {
    const { db } = await opened();
    await insertTestNote(db, 'taken');
    for (const isAlone of [false, true]) {
      const failing = db.transaction().execute(async (tx) => {
        if (!isAlone) await insertTestNote(tx, 'of the handler');
        await note(tx, 'taken');
      });
      await expect(failing).rejects.toMatchObject({ code: '23505' });
    }
    expect(await selectTestNoteTexts(db)).toEqual(['taken']);
  });

  it("neither use the handler's settings nor change them", async () => {
    const { db } = await opened();
    const path = await db.transaction().execute(async (tx) => {
      await sql`SET LOCAL search_path = nowhere`.execute(tx);
      await note(tx, 'stored');
      return (await sql`SHOW search_path`.execute(tx)).rows;
    });

    expect(path).toEqual([{ search_path: 'nowhere' }]);
    expect(await selectTestNoteTexts(db)).toEqual(['stored']);
  });

  it('take effect once when LOCK TABLE makes the transaction start over', async () => {
    const { db } = await opened();
    await db.transaction().execute(async (tx) => {
      await note(tx, 'once');
      await sql`LOCK TABLE notes`.execute(tx);
    });
    expect(await selectTestNoteTexts(db)).toEqual(['once']);
  });

  it('take a lock while the handler runs no statement', async () => {
    const { db, url } = await opened();
    const locks = `SELECT FROM pg_locks JOIN pg_database ON oid = database
      WHERE locktype = 'advisory' AND datname = current_database()`;

    await db.transaction().execute(async (tx) => {
      await sql`SELECT pg_advisory_xact_lock(1)`.execute(bookkeeping(tx, kind));
      await expect.poll(async () => (await askPostgres(locks, url)).length).toBe(1);
    });
  });
});
