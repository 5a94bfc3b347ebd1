import { randomUUID } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from './index.ts';
import { repeatedTransformWarnings } from './server/repeated-transforms.ts';
import { startServices } from './testing/index.ts';

const Cents = z.number().transform((euros) => euros * 100);

function shopOf(field) {
  const Product = z.object({ value: field });
  const Stored = Product.extend({ id: z.int() });
  return defineApi('shop', {
    create: { input: Product, output: Stored },
    read: { output: Stored },
    refuse: { errors: { taken: Stored } },
    watch: { http: 'GET /watch', stream: Stored },
  });
}

const calls = {
  'the output of the same operation': (shop, sent) => shop.create({ value: sent }),
  'the output of another operation': (shop) => shop.read(),
  'the data of a failure': (shop) =>
    shop.refuse().catch((error) => (error.reason === 'taken' ? error.data : Promise.reject(error))),
  'an item of a stream': async (shop) => (await Array.fromAsync(shop.watch()))[0],
};

/** The handlers send `stored`, as if from a table. Returns what arrived, or the error's code. */
async function arrivalOf(call, field, sent, stored) {
  const Shop = shopOf(field);
  const row = () => ({ value: stored, id: 1 });
  const service = implement(Shop, {
    handlers: {
      create: row,
      read: row,
      refuse: (_, { fail }) => fail('taken', row()),
      async *watch() {
        yield row();
      },
    },
  });

  await using app = await startServices([service], { env: { LOG_LEVEL: 'silent' } });
  return await call(app.client(Shop), sent).then(
    ({ value }) => value,
    ({ code }) => code,
  );
}

describe.each(Object.entries(calls))('%s', (_, call) => {
  it.each([
    ['an amount', Cents, 5, 500],
    ['an amount that a catch would replace', z.number().max(99).pipe(Cents).catch(0), 5, 500],
    [
      'a capped amount',
      z
        .number()
        .min(2)
        .transform((euros) => Math.min(euros * 100, 900)),
      5,
      500,
    ],
    ['a text that grows', z.string().transform((text) => `#${text}`), 'a', '#a'],
  ])('is refused if an input has transformed %s already', async (_name, field, sent, stored) => {
    expect(await arrivalOf(call, field, sent, stored)).toBe('internal');
  });

  it.each([
    ['a normalized text', z.string().transform((text) => text.toLowerCase()), 'A', 'Bob', 'bob'],
    ['a rounded number', z.number().transform((value) => Math.round(value)), 1.2, 2.6, 3],
    [
      'a number in steps',
      z
        .number()
        .min(1)
        .transform((value) => Math.round(value / 5) * 5),
      6,
      12,
      10,
    ],
    ['a limited number', z.number().transform((value) => Math.min(value, 10)), 6, 12, 10],
    ['a sorted list', z.array(z.int()).transform((list) => list.toSorted()), [2, 1], [4, 3], [3, 4]],
    ['another kind of value', z.string().transform(Number), '1', '7', 7],
    ['a new id', z.string().transform(() => randomUUID()), 'a', 'b', expect.any(String)],
    ['the time', z.number().transform(() => Date.now()), 1, 2, expect.any(Number)],
    [
      'added fields',
      z.looseObject({}).transform((each) => ({ ...each, a: 1 })),
      {},
      { b: 2 },
      { a: 1, b: 2 },
    ],
  ])('is accepted with %s', async (_name, field, sent, stored, arrived) => {
    expect(await arrivalOf(call, field, sent, stored)).toEqual(arrived);
  });
});

it('refuses an amount that the transform would cap, if the request shows that it multiplies', async () => {
  const Capped = z.array(z.number()).transform((list) => list.map((euros) => Math.min(euros * 100, 900)));
  expect(await arrivalOf(calls['the output of the same operation'], Capped, [5], [500])).toBe('internal');
});

it('transforms an output whose transform no input has, and passes on a recognized input', async () => {
  const Product = z.object({ price: Cents });
  const Euros = z.object({ price: z.int().transform((cents) => cents / 100) });
  const Shop = defineApi('shop', {
    show: { input: Product, output: Euros },
    echo: { input: Product, output: Product },
  });
  const service = implement(Shop, {
    handlers: { show: (input) => ({ ...input }), echo: (input) => input },
  });
  await using app = await startServices([service]);

  expect(await app.client(Shop).show({ price: 5 })).toEqual({ price: 5 });
  expect(await app.client(Shop).echo({ price: 5 })).toEqual({ price: 500 });
});

it('names a transform that an input and an output share at the start, once', () => {
  expect(repeatedTransformWarnings(shopOf(Cents), {})).toEqual([
    expect.stringContaining('The input of create and the output of create share the transform of value'),
  ]);
  expect(repeatedTransformWarnings(shopOf(z.int()), {})).toEqual([]);
});
