import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { withDates } from '../../foundation/schema/index.ts';
import { defineEvent } from '../events/index.ts';
import { defineJob } from '../jobs/index.ts';
import { defineSaga } from '../transactions/index.ts';
import { defineApi, implement } from './index.ts';
import { startServices } from './testing/index.ts';

const Line = z.object({ price: z.number().transform((euros) => euros * 100) });
const Placed = defineEvent('shop.placed', z.object({ line: Line }));
const Ship = defineJob('ship', Line);
const Shop = defineApi('shop', { buy: { input: Line, output: z.any() }, restock: { output: z.any() } });
const Bank = defineApi('bank', {
  charge: { input: Line, output: z.number() },
  watch: { input: Line, stream: z.number() },
});
/** It has no input, so its handlers may return new values. */
const Prices = defineApi('prices', {
  quote: { output: Line },
  quotes: { stream: Line },
  decline: { errors: { declined: Line } },
});

const bank = implement(Bank, {
  actions: () => ({
    take: { input: Line, run: ({ input }) => input.price },
    keep: { input: Line, run: ({ input }) => input, compensate() {} },
  }),
  handlers: {
    charge: ({ price }) => price,
    async *watch({ price }) {
      yield price;
    },
  },
});

const prices = implement(Prices, {
  handlers: {
    quote: () => ({ price: 2 }),
    async *quotes() {
      yield { price: 2 };
    },
    decline: (_, { fail }) => fail('declined', { price: 2 }),
  },
});

async function handle(operation, handler, sagas = {}) {
  const respond = (input, context) => handler(input, context).catch((error) => error.message);
  await using app = await startServices([
    bank,
    prices,
    implement(Shop, {
      uses: { bank: Bank, prices: Prices },
      publishes: [Placed],
      jobs: { ship: { on: Ship, effect() {} } },
      sagas,
      handlers: { buy: respond, restock: respond },
    }),
  ]);
  return await app.client(Shop)[operation]({ price: 2 });
}

const buy = (handler, sagas) => handle('buy', handler, sagas);
/** This operation has no input, so its handler may pass new values. */
const restock = (handler, sagas) => handle('restock', handler, sagas);

const runSaga = (saga, input = { price: 2 }) => restock((_, { sagas }) => sagas.saga.run(input), { saga });
const firstOf = async (items) => (await Array.fromAsync(items))[0];
const inTransaction = ({ database }, write) => database.transaction().execute(write);

const receivers = Object.entries({
  'a call': (line, { bank }) => bank.charge(line),
  'a stream call': (line, { bank }) => firstOf(bank.watch(line)),
  'an event': (line, context) => inTransaction(context, (tx) => tx.publish(Placed, { line })),
  'a job': (line, context) => inTransaction(context, (tx) => tx.enqueue(Ship, line)),
});

const receivedValues = Object.entries({
  "a call's result": ({ prices }) => prices.quote(),
  "a stream's item": ({ prices }) => firstOf(prices.quotes()),
  'the data of a thrown failure': ({ prices }) => prices.decline().catch((error) => error.data),
  'the data of a returned failure': async ({ prices }) => (await prices.decline.result()).error.data,
});

const twice = /price: [cw]ould pass through the same transform twice/;

describe.each(receivers)('%s', (_, pass) => {
  const send = (line, context) => pass(line, context).catch((error) => error.message);

  it.each(receivedValues)('refuses %s, which a shared transform would change', async (_, receive) => {
    expect(await buy(async (_, context) => send(await receive(context), context))).toMatch(twice);
  });

  it("refuses a handler's input, which a shared transform would change", async () => {
    expect(await buy(send)).toMatch(twice);
  });

  it("refuses a saga's input, which a shared transform would change", async () => {
    const saga = defineSaga('order', Line).step('pay', { run: (context) => send(context.input, context) });
    expect((await runSaga(saga)).pay).toMatch(twice);
  });

  it("refuses a step's result, which a shared transform would change", async () => {
    const saga = defineSaga('order')
      .step('price', { result: Line, run: () => ({ price: 2 }), compensate() {} })
      .step('pay', { run: (context) => send(context.results.price, context) });
    expect((await runSaga(saga)).pay).toMatch(twice);
  });
});

const quoting = defineSaga('quoting').step('quote', {
  run: ({ prices }) => prices.quote(),
  compensate() {},
});
const price = () => ({ price: 2 });

describe.each([
  ['a step', quoting, ({ quote }) => quote],
  ['a remote step', defineSaga('s').remote('keep', { service: 'bank', input: price }), ({ keep }) => keep],
  ['a child', defineSaga('s').child('one', { saga: quoting }), ({ one }) => one.quote],
  [
    'one of many children',
    defineSaga('s').each('all', { saga: quoting, items: () => [1, 2], collectFailures: true }),
    ({ all }) => all[1].value.quote,
  ],
])('a transformed value that %s has returned without a schema', (_, saga, pick) => {
  it('is refused by a call', async () => {
    const run = ({ results, bank }) => bank.charge(pick(results)).catch((error) => error.message);
    expect((await runSaga(saga.step('pay', { run }))).pay).toMatch(twice);
  });

  it('reaches a child unchanged', async () => {
    const line = defineSaga('line', Line).step('got', { run: ({ input }) => input });
    const parent = saga.child('pay', { saga: line, input: ({ results }) => pick(results) });
    expect((await runSaga(parent)).pay).toEqual({ got: { price: 200 } });
  });
});

it.each([
  ['no schema', undefined],
  ['a schema without the transform', z.object({ price: z.number() })],
])("refuses a handler's input that has passed through a saga with %s", async (_, schema) => {
  const run = ({ input, bank }) => bank.charge(input).catch((error) => error.message);
  const saga = defineSaga('order', schema).step('pay', { run });
  expect((await buy((input, { sagas }) => sagas.saga.run(input), { saga })).pay).toMatch(twice);
});

it('sends each call the values that its reused argument had', async () => {
  const charge = (_, { bank }) => {
    const line = {};
    return Promise.all([1, 2].map((price) => bank.charge(Object.assign(line, { price }))));
  };
  expect(await restock(charge)).toEqual([100, 200]);
});

it("refuses the saga's input that a remote step's function returns", async () => {
  const saga = defineSaga('order', z.object({ line: Line })).remote('take', {
    service: 'bank',
    input: ({ input }) => input.line,
  });
  expect(await runSaga(saga, { line: { price: 2 } })).toContain('the same transform twice');
});

it("transforms a new value that a step sends, unless the saga's input has the transform", async () => {
  const sagaOf = (schema) =>
    defineSaga('order', schema).step('pay', { run: ({ bank }) => bank.charge({ price: 3 }) });

  expect(await runSaga(sagaOf(z.object({ price: z.number() })))).toEqual({ pay: 300 });
  expect(await runSaga(sagaOf(Line))).toContain('the same transform twice');
});

it.each(receivedValues)("does not transform %s again within a saga's input", async (_, receive) => {
  const saga = defineSaga('order', z.object({ line: Line })).step('got', { run: ({ input }) => input });
  const handler = async (_, context) => context.sagas.saga.run({ line: await receive(context) });
  expect(await buy(handler, { saga })).toEqual({ got: { line: { price: 200 } } });
});

class Name {
  constructor({ first }) {
    this.first = first;
  }
}

const day = '2030-01-02T00:00:00.000Z';
const toDate = z.string().transform((text) => new Date(text));

it.each([
  ['lower case', z.object({ value: z.string().transform((text) => text.toLowerCase()) }), 'Ab', 'ab'],
  ['a date', z.object({ value: toDate }), day, day],
  ['a kept date', withDates(z.object({ value: z.date().transform((at) => new Date(at)) })), day, day],
  [
    'an instance',
    z.object({ value: z.object({ first: z.string() }).transform((fields) => new Name(fields)) }),
    { first: 'a' },
    { first: 'a' },
  ],
])("sends a saga's input if a second run changes nothing: %s", async (_, Input, given, got) => {
  const Echo = defineApi('echo', { echo: { input: Input, output: z.any() } });
  const saga = defineSaga('order', Input).step('call', { run: ({ input, echo }) => echo.echo(input) });
  await using app = await startServices([
    implement(Echo, { handlers: { echo: (input) => JSON.parse(JSON.stringify(input)) } }),
    implement(Shop, {
      uses: { echo: Echo },
      sagas: { saga },
      handlers: { buy: (_, { sagas }) => sagas.saga.run({ value: given }), restock() {} },
    }),
  ]);

  expect(await app.client(Shop).buy({ price: 2 })).toEqual({ call: { value: got } });
});

const Tree = z.object({ ...Line.shape, parts: z.lazy(() => z.array(Tree)).optional() });
const TreeWithGetter = z.object({
  ...Line.shape,
  get parts() {
    return z.array(TreeWithGetter).optional();
  },
});
const treeOf = (price, depth) => ({ price, ...(depth > 0 && { parts: [treeOf(price, depth - 1)] }) });

it.each([
  ['a lazy schema', z.lazy(() => Line), 0],
  ['a recursive schema', Tree, 20],
  ['a schema that recurs through a getter', TreeWithGetter, 20],
])('transforms a value of %s once on its way through two outputs', async (_, Input, depth) => {
  const Front = defineApi('front', { pass: { output: Input } });
  const Back = defineApi('back', { pass: { input: Input, output: Input } });
  await using app = await startServices([
    implement(Front, {
      uses: { back: Back },
      handlers: { pass: (_, { back }) => back.pass(treeOf(2, depth)) },
    }),
    implement(Back, { handlers: { pass: (input) => input } }),
  ]);

  expect(await app.client(Front).pass()).toEqual(treeOf(200, depth));
});
