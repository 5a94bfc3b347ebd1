import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { checkPassedInput, decodePayload, withDates } from '../../foundation/schema/index.ts';
import { defineEvent } from '../events/index.ts';
import { defineJob } from '../jobs/index.ts';
import { defineSaga } from '../transactions/index.ts';
import { defineApi, implement } from './index.ts';
import { repeatedTransformWarnings } from './server/repeated-transforms.ts';
import { startServices } from './testing/index.ts';

const Cents = z.number().transform((euros) => euros * 100);
const Line = z.object({ price: Cents });
const Order = z.object({ price: Cents, lines: z.array(Line) });
const order = { price: 2, lines: [{ price: 3 }] };

const errors = { declined: Line };
const Bank = defineApi('bank', { charge: { errors } });
const Shop = defineApi('shop', { buy: { output: z.any(), errors } });
const echo = (name, schema) =>
  defineSaga(name, schema).step('got', { run: ({ input }) => input, compensate() {} });

async function run(saga, input = order) {
  await using app = await startServices([
    implement(Shop, {
      uses: { bank: Bank },
      sagas: { saga },
      handlers: { buy: (_, { sagas }) => sagas.saga.run(input) },
    }),
    implement(Bank, {
      actions: () => ({ take: { input: Line, run: ({ input }) => input } }),
      handlers: { charge: (_, { fail }) => fail('declined', { price: 5 }) },
    }),
  ]);
  return await app.client(Shop).buy();
}

it("applies a transform once to what a child gets of its parent's input", async () => {
  const line = echo('line', Line);
  const saga = defineSaga('order', Order)
    .repeat('same', { saga: echo('same', Order), until: ({ round }) => round === 2 })
    .child('derived', { saga: echo('derived', Line.partial().extend({ tip: Cents.prefault(1) })) })
    .each('items', { saga: line, items: ({ input }) => [...input.lines, { price: 4 }] })
    .child('own', { saga: echo('own', z.object({ price: z.number().transform(String) })) });

  expect(await run(saga)).toEqual({
    same: { got: { price: 200, lines: [{ price: 300 }] } },
    derived: { got: { price: 200, tip: 100 } },
    items: [{ got: { price: 300 } }, { got: { price: 400 } }],
    own: { got: { price: '200' } },
  });
});

const createLine = () => z.object({ price: z.number().transform((euros) => euros * 100) });

it.each([
  [
    "values computed from its parent's transformed ones",
    defineSaga('order', Order).each('lines', {
      saga: echo('line', Line),
      items: ({ input }) => [{ price: input.price / 100 }, { price: 4 }],
    }),
  ],
  [
    "a value computed from a step's transformed result",
    defineSaga('order', z.any())
      .step('quote', { run: () => 2, result: Cents })
      .child('line', { saga: echo('line', Cents), input: ({ results }) => results.quote + 1 }),
  ],
  [
    "its own copy of the parent's transform",
    defineSaga('order', createLine()).child('line', { saga: echo('line', createLine()) }),
  ],
])('warns at the start if a child gets %s', (_, saga) => {
  const outer = defineSaga('outer').child('order', { saga });
  expect(repeatedTransformWarnings(Shop, { sagas: { outer, saga } })).toEqual([
    expect.stringContaining('order and line share the transform'),
  ]);
});

it("does not warn of a child that inherits its parent's input and schema", () => {
  const saga = defineSaga('order', Order).child('same', { saga: echo('same', Order) });
  expect(repeatedTransformWarnings(Shop, { sagas: { saga } })).toEqual([]);
});

it('warns of a shared transform at another depth', () => {
  const api = defineApi('shop', { buy: { input: Line } });
  const publishes = [defineEvent('shop.placed', z.object({ line: Line }))];
  expect(repeatedTransformWarnings(api, { publishes })).toEqual([
    expect.stringContaining('input.line.price'),
  ]);
});

it("parses a copy of the parent's values again", async () => {
  const saga = defineSaga('order', Order)
    .child('copy', { saga: echo('copy', Line), input: ({ input }) => ({ ...input }) })
    .child('number', { saga: echo('number', Cents), input: ({ input }) => input.price });
  expect(await run(saga)).toEqual({ copy: { got: { price: 20_000 } }, number: { got: 20_000 } });
});

it("tells the saga's own transform from another function with the same source", async () => {
  const times = (factor) => z.object({ price: z.number().transform((price) => price * factor) });
  const Own = times(100);
  const saga = echo('order', Own)
    .step('dated', { run: ({ results }) => results.got, result: withDates(z.object({ price: z.int() })) })
    .step('same', { run: ({ results }) => results.dated, result: Own })
    .step('halved', { run: ({ results }) => results.dated, result: times(0.5) });
  expect(await run(saga)).toMatchObject({ same: { price: 200 }, halved: { price: 100 } });
});

it("does not transform the items of a step's result again", async () => {
  const saga = defineSaga('order', z.any())
    .step('tips', { run: () => [1, 2], result: z.array(Cents) })
    .each('paid', { saga: echo('tip', Cents), items: ({ results }) => results.tips });
  expect((await run(saga)).paid).toEqual([{ got: 100 }, { got: 200 }]);
});

it("gives a child a new value that happens to equal a step's transformed result", async () => {
  const saga = defineSaga('order', z.number())
    .step('shipping', { run: () => 2.5, result: Cents })
    .child('pay', { saga: echo('pay', Cents), input: ({ input }) => input });
  expect(await run(saga, 250)).toEqual({ shipping: 250, pay: { got: 25_000 } });
});

it('starts a child for each hole in a list of items', async () => {
  const saga = defineSaga('order', z.any()).each('all', { saga: echo('item'), items: () => Array(2) });
  expect((await run(saga)).all).toHaveLength(2);
});

const PlainLine = z.object({ price: z.number() });

describe.each([
  ['a transform of another field', PlainLine.extend({ note: z.string().prefault('A').transform(String) })],
  ['a date', withDates(PlainLine.extend({ at: z.date().default(new Date(0)) }))],
])('a transformed value that is stored under a schema with %s', (_, schema) => {
  const pay = echo('pay', Line);

  it("is recognized in a saga's input", async () => {
    const saga = defineSaga('order', Order).child('via', {
      saga: defineSaga('via', schema).child('pay', { saga: pay }),
    });
    expect(await run(saga)).toEqual({ via: { pay: { got: { price: 200 } } } });
  });

  it("is recognized in a step's result", async () => {
    const saga = defineSaga('order', Order)
      .step('line', { run: ({ input }) => input, result: schema })
      .child('pay', { saga: pay, input: ({ results }) => results.line });
    expect((await run(saga)).pay).toEqual({ got: { price: 200 } });
  });
});

it('transforms a field again after another transform has replaced it', async () => {
  const InEuros = z.object({ price: z.number().transform((cents) => cents / 100) });
  const saga = defineSaga('order', Order).child('via', {
    saga: defineSaga('via', InEuros).child('pay', { saga: echo('pay', Line) }),
  });
  expect(await run(saga)).toEqual({ via: { pay: { got: { price: 200 } } } });
});

const Tree = z.object({ price: Cents, parts: z.lazy(() => z.array(Tree)).optional() });

it.each([
  ['a number', Cents, 2, 200],
  [
    'a recursive object',
    Tree,
    { price: 2, parts: [{ price: 3 }] },
    { price: 200, parts: [{ price: 300 }] },
  ],
  ['a field that changes its type', z.object({ n: z.string().transform(Number) }), { n: '2' }, { n: 2 }],
  ['an overwritten field', z.object({ n: z.int().overwrite((n) => n + 1) }), { n: 2 }, { n: 3 }],
])("does not parse an item of the parent's input again: %s", async (_, Item, given, got) => {
  const saga = defineSaga('order', z.object({ list: z.lazy(() => z.array(Item)) })).each('items', {
    saga: echo('item', Item),
    items({ input }) {
      input.list.push(given);
      return input.list;
    },
  });
  expect(await run(saga, { list: [given] })).toEqual({ items: [{ got }, { got }] });
});

it("recognizes valibot's transforms", async () => {
  const price = v.pipe(
    v.number(),
    v.transform((euros) => euros * 100),
  );
  const saga = defineSaga('order', v.object({ price })).child('pay', {
    saga: echo('pay', v.object({ price })),
  });
  expect(await run(saga)).toEqual({ pay: { got: { price: 200 } } });
});

it.each([
  [
    'a child that transforms further',
    (saga) =>
      saga.child('pay', {
        saga: echo(
          'pay',
          Line.transform(({ price }) => price),
        ),
      }),
  ],
  ['a remote action', (saga) => saga.remote('take', { service: 'bank' })],
])('refuses a second transform in %s', async (_, extend) => {
  await expect(run(extend(defineSaga('order', Order)))).rejects.toThrow('the same transform twice');
});

it('transforms the data of a failure once on its way through a saga', async () => {
  const saga = defineSaga('order').step('pay', { run: ({ bank }) => bank.charge() });
  await expect(run(saga)).rejects.toMatchObject({ reason: 'declined', data: { price: 500 } });
});

it('does not warn of a transform that an operation and a saga share, because a copy is refused', () => {
  const api = defineApi('shop', { buy: { input: Order }, ping: {} });
  expect(repeatedTransformWarnings(api, { sagas: { pay: echo('pay', Line) } })).toEqual([]);
});

it('warns if an operation and a saga each have a copy of a transform', () => {
  const api = defineApi('shop', { buy: { input: createLine() } });
  const warnings = repeatedTransformWarnings(api, { sagas: { pay: echo('pay', createLine()) } });
  expect(warnings).toEqual([expect.stringContaining('buy and pay share the transform of input.price')]);
});

it("does not transform a handler's input again in its saga, output or failure", async () => {
  const api = defineApi('shop', {
    buy: { input: Order, output: z.any() },
    quote: { input: Order, output: Order },
    discount: { input: Order, output: Order },
    decline: { input: Order, errors },
  });
  const handlers = {
    buy: (input, { sagas }) => sagas.pay.run(input.lines[0]),
    quote: (input) => input,
    discount: (input) => Object.assign(input, { price: input.price / 2 }),
    decline: (input, { fail }) => fail('declined', input),
  };
  await using app = await startServices([implement(api, { sagas: { pay: echo('pay', Line) }, handlers })]);
  const shop = app.client(api);

  expect(await shop.buy(order)).toEqual({ got: { price: 300 } });
  expect(await shop.quote(order)).toEqual({ price: 200, lines: [{ price: 300 }] });
  await expect(shop.discount(order)).rejects.toMatchObject({ code: 'internal' });
  await expect(shop.decline(order)).rejects.toMatchObject({ data: { price: 200 } });
});

describe('an event or a job that shares a transform with an input of its service', () => {
  const Email = z.object({ email: z.string().transform((text) => text.toLowerCase()) });

  async function passOn(Input, Payload, given, pass) {
    const Placed = defineEvent('shop.placed', Payload);
    const Ship = defineJob('ship', Payload);
    const api = defineApi('shop', { publish: { input: Input }, enqueue: { input: Input } });
    const arrived = [];
    const effect = ({ payload }) => void arrived.push(payload);
    const refusals = [];
    const send = (database, write) =>
      database
        .transaction()
        .execute(async (tx) => void (await write(tx)))
        .catch((error) => void refusals.push(error.message));

    await using app = await startServices([
      implement(api, {
        publishes: [Placed],
        consumers: { book: { on: Placed, effect } },
        jobs: { ship: { on: Ship, effect } },
        handlers: {
          publish: (input, { database }) => send(database, (tx) => tx.publish(Placed, pass(input))),
          enqueue: (input, { database }) => send(database, (tx) => tx.enqueue(Ship, pass(input))),
        },
      }),
    ]);
    await app.client(api).publish(given);
    await app.client(api).enqueue(given);
    await app.delivered();
    await app.runJobs();
    return { arrived, refusals };
  }

  it.each([
    ['the input', (input) => input],
    ['a copy', (input) => ({ ...input })],
    ['a number of its own', () => ({ price: 7 })],
  ])('refuses %s', async (_, pass) => {
    const refusal = expect.stringMatching(/price: could pass through the same transform twice.* new name/);
    expect(await passOn(Order, Line, order, pass)).toEqual({ arrived: [], refusals: [refusal, refusal] });
  });

  it('takes a value that the transform does not change', async () => {
    const { arrived } = await passOn(Email, Email, { email: 'Ada' }, (input) => ({ ...input }));
    expect(arrived).toEqual([{ email: 'ada' }, { email: 'ada' }]);
  });

  it('applies a transform that no input has', async () => {
    const { arrived } = await passOn(PlainLine, Line, { price: 2 }, (input) => input);
    expect(arrived).toEqual([{ price: 200 }, { price: 200 }]);
  });

  it("refuses a copy of a saga's input", async () => {
    const Ship = defineJob('ship', Line);
    const saga = defineSaga('order', Line).step('ship', {
      run: ({ database, input }) => database.enqueue(Ship, { ...input }).catch((error) => error.message),
    });
    await using app = await startServices([
      implement(Shop, {
        sagas: { saga },
        jobs: { ship: { on: Ship, effect() {} } },
        handlers: { buy: (_, { sagas }) => sagas.saga.run({ price: 2 }) },
      }),
    ]);

    expect((await app.client(Shop).buy()).ship).toContain('the same transform twice');
  });
});

it('passes on a result, and not its argument, if a second run would not change it', async () => {
  const Card = z.object({ number: z.string().transform((number) => number.slice(-4)) });
  const card = await decodePayload(Card, '{"number":"4242424242424242"}');
  expect((await checkPassedInput(Card, card.value)).value).toEqual({ number: '4242' });
});

it('warns if a saga shares a transform with an operation that it can call', () => {
  const uses = { bank: defineApi('bank', { charge: { input: Line } }) };
  const warnings = repeatedTransformWarnings(Shop, { sagas: { pay: echo('pay', Line) }, uses });
  expect(warnings).toEqual([expect.stringContaining('pay and bank.charge share')]);
});

it('does not warn if an operation shares a transform with one that its service can call', () => {
  const api = defineApi('shop', { buy: { input: Line } });
  const uses = { bank: defineApi('bank', { charge: { input: Line } }) };
  expect(repeatedTransformWarnings(api, { uses })).toEqual([]);
});
