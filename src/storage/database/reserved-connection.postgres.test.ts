import { expect, test } from 'vitest';
import {
  insertTestNote,
  openNotesTestDatabase,
  removeAfterTest,
  selectRows,
  selectTestNoteTexts,
} from './testing/open.ts';
import { askPostgres, newPostgres } from './testing/postgres/index.ts';

const open = async () =>
  openNotesTestDatabase((await removeAfterTest(newPostgres())).place, { poolSize: 2 });
const session = "SELECT pg_backend_pid() AS pid, current_setting('app.who', true) AS who";

test('keeps statements and transactions in one session, whose state ends with the callback', async () => {
  const db = await open();
  const seen = await db.connection().execute(async (one) => {
    await selectRows(one, "SET app.who = 'ada'");
    await selectRows(one, 'SELECT pg_advisory_lock(7)');
    const inTransaction = one.transaction().execute((tx) => selectRows(tx, session));
    return (await Promise.all([selectRows(one, session), inTransaction, selectRows(one, session)])).flat();
  });

  expect(seen).toEqual(Array(3).fill({ pid: seen[0].pid, who: 'ada' }));
  const later = await Promise.all([selectRows(db, session), selectRows(db, session)]);
  expect(later.flat().map(({ who }) => who)).toEqual([null, null]);
  await selectRows(db, 'SELECT pg_advisory_lock(7)');
});

test('fails instead of moving to another session, and gives the pool its connection back', async () => {
  const db = await open();
  for (const text of ['a', 'b', 'c']) {
    const lost = db.connection().execute(async (one) => {
      await insertTestNote(one, text);
      const [{ pid }] = await selectRows(one, session);
      await askPostgres(`SELECT pg_terminate_backend(${pid}, 5000)`);
      await selectRows(one, session);
    });
    await expect(lost).rejects.toMatchObject({ code: 'unavailable' });
  }
  expect(await selectTestNoteTexts(db)).toEqual(['a', 'b', 'c']);

  const escaped = await db.connection().execute(async (one) => one);
  await expect(selectRows(escaped, session)).rejects.toMatchObject({ code: 'unavailable' });
});
