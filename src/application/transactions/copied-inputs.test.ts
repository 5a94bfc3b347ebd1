import { expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../api/index.ts';
import { startServices } from '../api/testing/index.ts';
import { defineSaga } from './index.ts';

const Price = z.object({ price: z.number().transform((euros) => euros * 100) });
const Bank = defineApi('bank', { take: { input: Price, output: z.number() } });
const Shop = defineApi('shop', {
  start: { input: z.any(), output: z.string() },
  signal: { input: z.object({ id: z.string(), payload: z.any().optional() }), output: z.any() },
});
const twice = expect.stringMatching(/price: [cw]ould pass through the same transform twice/);

/** Runs a saga that waits for `go` first. Returns the prices that the bank took, and why the saga failed. */
async function runSaga(saga, { input, payload, whileWaiting }) {
  const taken = [];
  await using app = await startServices([
    implement(Bank, { handlers: { take: ({ price }) => taken.push(price) } }),
    implement(Shop, {
      uses: { bank: Bank },
      sagas: { saga },
      handlers: {
        start: (value, { sagas }) => sagas.saga.start(value),
        signal: ({ id, payload }, { sagas }) => sagas.saga.signal(id, 'go', payload),
      },
    }),
  ]);
  const database = app.database('shop');
  const stored = () => database.selectFrom('holdfast_shop_log').selectAll().executeTakeFirst();
  const state = async () => (await stored()).state;

  const id = await app.client(Shop).start(input);
  await expect.poll(state).toBe('waiting');
  await whileWaiting?.(database, await stored());
  await app.client(Shop).signal({ id, payload });
  await expect.poll(state).toMatch(/committed|aborted/);

  return { taken, failure: JSON.parse((await stored()).data).cause?.message };
}

const takesCopy = { run: ({ input, bank }) => bank.take({ ...input }) };

it("refuses a step's call with a copy of the saga's input", async () => {
  const saga = defineSaga('saga', Price).waitFor('go').step('take', takesCopy);
  expect(await runSaga(saga, { input: { price: 5 } })).toEqual({ taken: [], failure: twice });
});

it("refuses a step's call with a copy of a signal", async () => {
  const saga = defineSaga('saga')
    .waitFor('go', { payload: Price })
    .step('take', { run: ({ results, bank }) => bank.take({ price: results.go.price }) });
  expect(await runSaga(saga, { payload: { price: 5 } })).toEqual({ taken: [], failure: twice });
});

const parentOf = (child) => defineSaga('saga', Price).waitFor('go').child('pay', { saga: child });
const child = defineSaga('child', Price).step('take', takesCopy);

it("refuses a child's call with a copy of its input", async () => {
  expect(await runSaga(parentOf(child), { input: { price: 5 } })).toEqual({ taken: [], failure: twice });
});

it('transforms a value of a saga whose input has no such transform', async () => {
  const saga = defineSaga('saga', z.object({ price: z.number() }))
    .waitFor('go')
    .step('take', takesCopy);
  expect(await runSaga(saga, { input: { price: 5 } })).toEqual({ taken: [500] });
});

it('lets a saga of an earlier release, and its child, go on as they did', async () => {
  const whileWaiting = (database, { data }) =>
    database
      .updateTable('holdfast_shop_log')
      .set({ data: JSON.stringify({ ...JSON.parse(data), checksCopies: undefined }) })
      .execute();

  const outcome = await runSaga(parentOf(child), { input: { price: 5 }, whileWaiting });
  expect(outcome).toEqual({ taken: [50_000] });
});
