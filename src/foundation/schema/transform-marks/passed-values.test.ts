import { randomUUID } from 'node:crypto';
import { toStandardJsonSchema } from '@valibot/to-json-schema';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { z as zod3 } from 'zod/v3';
import {
  checkPassedInput,
  decodePayload,
  encodeOutput,
  encodePassedOutput,
  encodePayload,
  markAsTransformed,
  restoreTransformMarks,
  rootPlaceOf,
  transformMarksAt,
  transformsOf,
  withDates,
} from '../index.ts';

const toCents = (euros) => euros * 100;
const Cents = z.number().transform(toCents);
const Line = z.object({ price: Cents });
const ValibotCents = v.pipe(v.number(), v.transform(toCents));
const ValibotLine = v.object({ price: ValibotCents });
const Zod3Cents = zod3.number().transform(toCents);
const Zod3Line = zod3.object({ price: Zod3Cents });

const parse = async (schema, json) => (await decodePayload(schema, JSON.stringify(json))).value;

/** The value as a caller receives it: transformed by the sender, which keeps the arguments. */
async function received(schema, given) {
  const { value } = await encodeOutput(schema, given);
  markAsTransformed(schema, value);
  return value;
}

function stored(value) {
  const copy = structuredClone(value);
  restoreTransformMarks(copy, JSON.parse(JSON.stringify(transformMarksAt(rootPlaceOf(value)))));
  return copy;
}

const Binary = z.object({
  price: Cents,
  get left() {
    return Binary.optional();
  },
  get right() {
    return Binary.optional();
  },
});
const binaryOf = (price, depth) => ({
  price,
  ...(depth > 0 && { left: binaryOf(price, depth - 1), right: binaryOf(price, depth - 1) }),
});

const Term = z.lazy(() =>
  z.union([
    z.object({ type: z.literal('price'), price: Cents }),
    ...['a', 'b', 'c', 'd'].map((type) => z.object({ type: z.literal(type), of: Term })),
  ]),
);
const termOf = (price, depth) =>
  depth === 0 ? { type: 'price', price } : { type: 'd', of: termOf(price, depth - 1) };

const modifyToCents = (line) => Object.assign(line, { price: toCents(line.price) });

describe.each([
  ['a record', z.record(z.string(), Cents), (price) => ({ a: price, b: price })],
  ['a catchall', z.object({}).catchall(Cents), (price) => ({ a: price })],
  ["a tuple's rest", z.tuple([z.string()], Cents), (price) => ['a', price]],
  ['an overwrite', z.object({ price: z.number().overwrite(toCents) }), (price) => ({ price })],
  ['a union', z.object({ price: z.union([z.string(), Cents]) }), (price) => ({ price })],
  ['a large tree', Binary, (price) => binaryOf(price, 9)],
  ['a recursive union', Term, (price) => termOf(price, 8)],
  ['a nested pipe', v.object({ price: v.pipe(ValibotCents, v.minValue(0)) }), (price) => ({ price })],
  [
    'a coerced field',
    z.object({ price: z.coerce.string().transform((text) => text.trim() * 100) }),
    (price) => ({ price }),
  ],
  [
    'an object that it modifies',
    z.object({ line: z.object({ price: z.number() }).transform(modifyToCents) }),
    (price) => ({ line: { price } }),
  ],
  ['mapItems', v.object({ all: v.pipe(v.array(v.number()), v.mapItems(toCents)) }), (n) => ({ all: [n] })],
  ["an object's rest", v.objectWithRest({}, ValibotCents), (price) => ({ a: price })],
  ['a wrapped object', toStandardJsonSchema(ValibotLine), (price) => ({ price })],
  ['a wrapped list', toStandardJsonSchema(v.optional(v.array(ValibotCents))), (price) => [price]],
  ['a wrapped schema with dates', withDates(toStandardJsonSchema(ValibotLine)), (price) => ({ price })],
  ['an object of zod 3', Zod3Line.refine(Boolean).brand().readonly(), (price) => ({ price })],
  ['a list of zod 3', zod3.lazy(() => Zod3Cents.optional().array()), (price) => [price]],
  ['a record of zod 3', zod3.record(zod3.string().or(Zod3Cents.pipe(zod3.any()))), (a) => ({ a })],
  ['a preprocessor of zod 3', zod3.tuple([zod3.preprocess(toCents, zod3.number())]), (price) => [price]],
])('a transform in %s', (_, schema, valueWith) => {
  it('takes effect once on a parsed value that is returned, and refuses it in a call', async () => {
    const input = await parse(schema, valueWith(2));

    expect(await encodePassedOutput(schema, input)).toEqual({ value: valueWith(200) });
    expect((await checkPassedInput(schema, input)).problems[0].message).toContain('twice');
  });

  it("refuses a parsed value as a payload, and a copy if the transform is an input's", async () => {
    const input = await parse(schema, valueWith(2));

    expect((await encodePayload(schema, input)).problems[0].message).toContain('twice');
    expect((await encodePayload(schema, valueWith(200), [schema])).problems[0].message).toContain('twice');
    expect((await encodePayload(schema, valueWith(2))).value).toEqual(valueWith(200));
  });

  it('keeps a received or stored value in an output, and refuses to send it on', async () => {
    const value = await received(schema, valueWith(2));

    for (const each of [value, stored(value)]) {
      expect(await encodePassedOutput(schema, each)).toEqual({ value: valueWith(200) });
      expect((await checkPassedInput(schema, each)).problems[0].message).toContain('twice');
    }
  });
});

it('recognizes the transform of a wrapped schema as a whole', async () => {
  const Whole = toStandardJsonSchema(
    v.pipe(v.object({ price: v.number() }), v.transform(modifyToCents), v.any()),
  );
  const input = await parse(Whole, { price: 2 });

  expect(await encodePassedOutput(Whole, input)).toEqual({ value: { price: 200 } });
  expect((await checkPassedInput(Whole, input)).problems[0].message).toContain('twice');
});

it('finds no transform in a schema of zod 3 that has none', () => {
  const Plain = zod3.object({ id: zod3.string().trim().refine(Boolean), tags: zod3.enum(['a']).array() });
  expect(transformsOf(Plain)).toEqual([]);
});

it('recognizes the items of a list that was sorted in place', async () => {
  const Prices = z.object({ prices: z.array(Cents) });
  const input = await parse(Prices, { prices: [3, 2, 1] });
  input.prices.sort();
  expect(await encodePassedOutput(Prices, input)).toEqual({ value: { prices: [100, 200, 300] } });
});

it('transforms a new item beside a stored result', async () => {
  const lines = stored([await received(Line, { price: 2 }), { price: 3 }]);
  expect(await encodePassedOutput(z.array(Line), lines)).toEqual({
    value: [{ price: 200 }, { price: 300 }],
  });
});

it.each([
  [
    'a tag',
    z.object({ paid: z.literal(true), price: Cents }),
    z.object({ paid: z.boolean(), price: z.int() }),
  ],
  [
    'its fields',
    z.object({ id: z.string(), price: Cents }),
    z.object({ paid: z.boolean(), price: z.int() }),
  ],
])('transforms a value from a branch without the transform, told by %s', async (_, ...branches) => {
  const value = await received(z.union(branches), { paid: false, price: 2 });
  expect(await encodePassedOutput(Line, value)).toEqual({ value: { price: 200 } });
});

describe('a receiver that removes a field of a transformed object', () => {
  const User = z.object({ name: z.string(), hash: z.string() });
  const pass = async (wrap) =>
    encodePassedOutput(
      wrap(User.omit({ hash: true })),
      await received(wrap(User), { name: 'a', hash: 'secret' }),
    );

  it('removes it if a second run changes nothing', async () => {
    const copy = (user) => ({ ...user });
    expect(await pass((schema) => z.preprocess(copy, schema))).toEqual({ value: { name: 'a' } });
    expect(await pass((schema) => schema.transform(copy))).toEqual({ value: { name: 'a' } });
  });

  it('refuses the object otherwise', async () => {
    const greet = (user) => ({ ...user, name: `Dear ${user.name}` });
    expect((await pass((schema) => schema.transform(greet))).problems[0].message).toContain('twice');
  });
});

it('recognizes a raw transform within a process, and stores no mark that others would share', async () => {
  const price = v.pipe(
    v.number(),
    v.rawTransform(({ dataset }) => toCents(dataset.value)),
  );
  const Raw = v.object({ price });
  const value = await received(Raw, { price: 2 });

  expect(await encodePassedOutput(Raw, value)).toEqual({ value: { price: 200 } });
  expect(transformMarksAt(rootPlaceOf(value))).toBeUndefined();
});

it('moves a received date once', async () => {
  const Due = z.object({ at: z.coerce.date().transform((at) => new Date(at.getTime() + 86_400_000)) });
  const value = await received(Due, { at: '2030-01-01T00:00:00Z' });
  expect(await encodePassedOutput(Due, value)).toEqual({ value: { at: '2030-01-02T00:00:00.000Z' } });
});

it.each([
  ['a field', (card) => Object.assign(card, { number: '4111222233334444' })],
  ['a nested list', (card) => card.others.push('4111222233334444')],
])('transforms an object again after %s of it was edited', async (_, edit) => {
  const last = (number) => number.slice(-4);
  const Card = z
    .object({ number: z.string(), others: z.array(z.string()) })
    .transform(({ number, others }) => ({ number: last(number), others: others.map(last) }));
  const card = await received(Card, { number: '4111111111111111', others: [] });

  edit(card);
  const encoded = JSON.stringify((await encodePassedOutput(Card, card)).value);
  expect(encoded).toContain('"4444"');
});

it('reads a value before its sender can reuse it', async () => {
  const Page = z.object({ page: z.int(), price: z.number().transform(Math.round) });
  const input = await parse(Page, { page: 0, price: 2.4 });
  const sent = [1, 2].map((page) => encodePayload(Page, Object.assign(input, { page })));
  expect((await Promise.all(sent)).map(({ value }) => value.page)).toEqual([1, 2]);
});

it('accepts a schema whose asynchronous getter reads the value', async () => {
  const Lazy = v.lazyAsync(async (value) => (value.length > 0 ? v.string() : v.never()));
  expect(await parse(Lazy, 'text')).toBe('text');
});

it('keeps the marks of a long list with gaps short', async () => {
  const prices = await received(z.array(Cents.nullable()), [null, ...Array(5_000).keys()]);
  expect(transformMarksAt(rootPlaceOf(prices))).toEqual({ each: { own: [expect.any(Number)] } });
});

describe('a call whose transform yields another result each time', () => {
  it('sends that result, and still refuses the result of another transform', async () => {
    const Input = Line.extend({ id: z.string().transform(() => randomUUID()) });
    const free = await parse(Input, { price: 0, id: '' });
    const priced = await parse(Input, { price: 2, id: '' });

    expect((await checkPassedInput(Input, free)).value).toEqual({ price: 0, id: free.id });
    expect((await checkPassedInput(Input, priced)).problems).toMatchObject([{ field: 'price' }]);
  });

  it('sends a time that has passed', async () => {
    let now = 1;
    const Input = z.object({}).transform(() => ({ at: now }));
    const input = await parse(Input, {});

    now = 2;
    expect((await checkPassedInput(Input, input)).value).toEqual({ at: 1 });
  });

  it('sends a stored result', async () => {
    const Input = z.object({}).transform(() => ({ id: randomUUID() }));
    const value = stored(await received(Input, {}));
    expect(await checkPassedInput(Input, value)).toEqual({ value });
  });
});
