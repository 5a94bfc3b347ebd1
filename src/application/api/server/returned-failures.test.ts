import { expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../index.ts';
import { startServices } from '../testing/index.ts';

it('takes a returned failure for a thrown one, and rolls its transaction back', async () => {
  const errors = { low: z.null() };
  const api = defineApi('wallet', {
    plain: { errors, output: z.any() },
    keyed: { errors, input: z.string(), idempotencyKey: (key) => key },
    nested: { errors },
    guarded: { errors },
    stream: { errors, stream: z.int() },
  });
  const spend = async (tx, fail) => {
    await tx.insertInto('spent').values({ cents: 1 }).execute();
    return fail('low', null);
  };
  const service = implement(api, {
    database: { migrations: ['CREATE TABLE spent (cents BIGINT)'] },
    middleware: [
      ({ operation, fail }, next) => (operation.name === 'guarded' ? fail('low', null) : next()),
    ],
    handlers: {
      plain: (_, { fail }) => fail('low', null),
      keyed: (_, { tx, fail }) => spend(tx, fail),
      async nested(_, { database, fail }) {
        await database.transaction().execute((tx) => spend(tx, fail));
      },
      guarded() {},
      async *stream(_, { fail }) {
        yield 1;
        return fail('low', null);
      },
    },
  });
  await using app = await startServices([service]);
  const { plain, keyed, nested, guarded, stream } = app.client(api);

  for (const call of [
    plain,
    () => keyed('a'),
    nested,
    guarded,
    async () => Array.fromAsync(await stream()),
  ]) {
    await expect(call()).rejects.toMatchObject({ reason: 'low' });
  }
  expect(await app.database('wallet').selectFrom('spent').selectAll().execute()).toEqual([]);
});
