import { expect, it } from 'vitest';
import { z } from 'zod';
import { sql } from '../../../storage/database/index.ts';
import { newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { defineApi, implement } from '../index.ts';
import { startServices } from '../testing/index.ts';

const terms = { input: z.int(), output: z.int(), errors: { soldOut: { status: 409 } }, timeoutMs: 20_000 };
const Shop = defineApi('shop', { buy: { ...terms, idempotencyKey: 'header' } });
const migrations = ['CREATE TABLE stock AS SELECT 100 AS count'];
const sell = (on) => sql`UPDATE stock SET count = count - 1`.execute(on);
const countIn = async (on) => (await sql`SELECT count FROM stock`.execute(on)).rows[0].count;

const startShop = (buy, poolSize) =>
  startServices([implement(Shop, { database: { migrations, poolSize }, handlers: { buy } })], {
    database: newPostgres,
  });

it('charges each of 30 buyers of one item once', async () => {
  const buyers = [...Array(30).keys()];
  const allCharged = Promise.withResolvers();
  const charged = [];
  let runs = 0;
  await using app = await startShop(async (buyer, { once, tx }) => {
    runs++;
    const receipt = await once('charge', async () => {
      if (charged.push(buyer) === buyers.length) allCharged.resolve();
      await allCharged.promise;
      return buyer;
    });
    await sql`UPDATE stock SET count = ${(await countIn(tx)) - 1}`.execute(tx);
    return receipt;
  });

  expect(await Promise.all(buyers.map((buyer) => app.client(Shop).buy(buyer)))).toEqual(buyers);
  expect(runs).toBeGreaterThan(30);
  expect(charged).toHaveLength(30);
  expect(await countIn(app.database('shop'))).toBe(70);
});

it('repeats what came before the transaction without holding a connection', async () => {
  let runs = 0;
  await using app = await startShop(async (_, { database, tx }) => {
    // This query needs the pool's only connection, so the handler's transaction must not be holding it.
    await countIn(database);
    if (++runs < 3) await sql`DO 'BEGIN RAISE serialization_failure; END'`.execute(tx);
    return runs;
  }, 1);

  expect(await app.client(Shop).buy(1)).toBe(3);
});

it('does not store the refusal of a handler that has caught a conflict', async () => {
  let runs = 0;
  await using app = await startShop(async (_, { database, tx, fail }) => {
    await countIn(tx);
    if (++runs === 1) await sell(database);
    await sell(tx).catch(() => {
      throw fail('soldOut');
    });
    return countIn(tx);
  });

  const options = { idempotencyKey: crypto.randomUUID() };
  expect(await app.client(Shop).buy(1, options)).toBe(98);
  expect(await app.client(Shop).buy(1, options)).toBe(98);
});
