import { CommittedTransactionError } from 'kysely';
import { expect, it } from 'vitest';
import { insertTestNote, openNotesTestDatabase, selectTestNoteTexts } from './testing/open.ts';

const insert = (tx, text, signal) => tx.insertInto('notes').values({ text }).execute({ signal });

it('runs statements in the order of their calls, with or without a signal, awaited or not', async () => {
  const db = await openNotesTestDatabase({ file: ':memory:' });
  const { signal } = new AbortController();
  await db.transaction().execute(async (tx) => {
    for (const [text, given] of [['a', signal], ['b'], ['c', signal], ['d']]) void insert(tx, text, given);
  });
  expect(await selectTestNoteTexts(db)).toEqual(['a', 'b', 'c', 'd']);
});

it('does not send a statement that is aborted while it waits', async () => {
  const db = await openNotesTestDatabase({ file: ':memory:' });
  await db.transaction().execute(async (tx) => {
    const aborting = new AbortController();
    const both = Promise.allSettled([insertTestNote(tx, 'a'), insert(tx, 'b', aborting.signal)]);
    aborting.abort();
    await both;
  });
  expect(await selectTestNoteTexts(db)).toEqual(['a']);
});

it('refuses a statement after the end of its transaction', async () => {
  const db = await openNotesTestDatabase({ file: ':memory:' });
  const committed = await db.transaction().execute(async (tx) => ({ tx }));
  await expect(insertTestNote(committed.tx, 'a')).rejects.toBeInstanceOf(CommittedTransactionError);
  const rolledBack = await db
    .transaction()
    .execute((tx) => Promise.reject({ tx }))
    .catch((given) => given);
  await expect(insertTestNote(rolledBack.tx, 'a')).rejects.toThrow('already rolled back');
  expect(await selectTestNoteTexts(db)).toEqual([]);
});
