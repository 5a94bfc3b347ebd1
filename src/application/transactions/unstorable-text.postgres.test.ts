import { expect, it } from 'vitest';
import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { defineSaga } from './index.ts';
import { openTransactionFixture } from './testing/stage.ts';

it('carries any text through a saga, and aborts only one whose step stores it', async () => {
  const child = defineSaga('child').step('read', { run: ({ input }) => input, compensate() {} });
  const scan = defineSaga('scan').child('inner', { saga: child }).waitFor('reply', { timeoutMs: 60_000 });
  const store = defineSaga('store').local('write', {
    run: ({ tx, input }) => tx.insertInto('notes').values({ text: input }).execute(),
  });
  const start = await openTransactionFixture(newPostgres, ['shop']);
  const shop = await start('shop', {
    migrations: ['CREATE TABLE notes (text TEXT)'],
    transactions: { scan, store },
  });

  for (const text of ['a\0', '\ud800']) {
    const id = await shop.scan.start({ [text]: text }, { key: text });
    await shop.scan.signal(id, 'reply', text);
    expect(await shop.scan.wait(id)).toEqual({ inner: { read: { [text]: text } }, reply: text });
    await expect(shop.store.run(text)).rejects.toMatchObject({ code: 'invalid_argument', step: 'write' });
  }
});
