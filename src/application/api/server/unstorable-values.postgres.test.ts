import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { defineSaga } from '../../transactions/index.ts';
import { defineApi, implement } from '../index.ts';
import { startServices } from '../testing/index.ts';

const input = z.record(z.string(), z.unknown());
const keyed = { input, idempotencyKey: (row) => Object.keys(row).join() };
const Ledger = defineApi('ledger', { charge: keyed, refund: keyed, audited: keyed, unkeyed: { input } });
const Shop = defineApi('shop', { buy: { input, timeoutMs: 10_000 } });

const insert = (row, { tx, database }) => (tx ?? database).insertInto('entries').values(row).execute();
const ledger = implement(Ledger, {
  database: {
    migrations: ['CREATE TABLE entries (cents INTEGER, code VARCHAR(3), id UUID, note TEXT UNIQUE)'],
  },
  middleware: [
    async (context, next) => {
      const response = await next();
      if (context.operation.name === 'audited') await insert(context.input, context);
      return response;
    },
  ],
  handlers: { charge: insert, refund: insert, unkeyed: insert, audited() {} },
});

const checkout = defineSaga('checkout', input).step('pay', {
  run: ({ ledger, input }) => ledger.charge(input),
  compensate: ({ ledger, input }) => ledger.refund(input),
});
const shop = implement(Shop, {
  uses: { ledger: Ledger },
  sagas: { checkout },
  handlers: { buy: (row, { sagas }) => sagas.checkout.run(row) },
});

let app: Awaited<ReturnType<typeof startServices>>;
beforeAll(async () => {
  app = await startServices([ledger, shop], { database: newPostgres, env: { LOG_LEVEL: 'silent' } });
});
afterAll(() => app.stop());

it.each([
  ['too large', { cents: 2 ** 31 }],
  ['too long', { code: 'EURO' }],
  ['malformed', { id: 'seven' }],
  ['too long for an index', { note: randomBytes(3_000).toString('hex') }],
])('a saga is aborted when a keyed operation gets a value that is %s', async (_, row) => {
  await expect(app.client(Shop).buy(row)).rejects.toMatchObject({ code: 'out_of_range' });

  const unfinished = app.database('shop').selectFrom('holdfast_shop_log').where('finished', 'is', null);
  await expect.poll(() => unfinished.select('state').execute()).toEqual([]);
});

it.each(['unkeyed', 'audited'])(
  'an %s operation, which may have had an effect, does not refuse',
  async (name) => {
    await expect(app.client(Ledger)[name]({ code: 'EURO' })).rejects.toMatchObject({ code: 'internal' });
  },
);
