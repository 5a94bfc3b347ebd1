import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { decodeOutput, encodeOutput, toJson, validateJson, withDates } from './index.ts';
import { validateAndEncodeInput } from './input.ts';

const at = new Date(5_000);
const text = at.toISOString();
const loop = { inner: {} };
loop.inner = loop;
class Money {
  cents = 1;
  format() {}
}
class Secret {
  #cents = 1;
  get cents() {
    return this.#cents;
  }
}

describe.each([
  ['NaN', Number.NaN, 'a'],
  ['Infinity', [1, -Infinity], 'a.1'],
  ['a bigint', 1n, 'a'],
  ['a Map', new Map([[1, 2]]), 'a'],
  ['a Set', { b: new Set([1]) }, 'a.b'],
  ['bytes', Buffer.from('x'), 'a'],
  ['an Error', new Error('x'), 'a'],
  ['an instance without public fields', new Secret(), 'a'],
  ['a function', () => 1, 'a'],
  ['an invalid Date', new Date(Number.NaN), 'a'],
  ['a circular reference', loop, 'a.inner'],
  ['undefined in an array', [1, undefined], 'a.1'],
  ['a hole in an array', new Array(1), 'a.0'],
])('a value that contains %s', (_, a, field) => {
  it('an unsupported value is refused with the name of its field', async () => {
    const schema = z.object({ a: z.any() });
    for (const result of [
      toJson({ a }),
      await validateAndEncodeInput(schema, { a }),
      await encodeOutput(schema, { a }),
    ]) {
      expect(result.problems).toMatchObject([{ field }]);
    }
  });
});

it('converts dates, shared references and classes without methods, and approximates the rest', () => {
  const point = new (class {
    x = 1;
  })();
  expect(toJson({ at, a: point, b: point, none: undefined })).toStrictEqual({
    json: { at: text, a: { x: 1 }, b: { x: 1 } },
    problems: [],
  });
  expect(toJson({ rows: 2n, loop, money: new Money() }).json).toEqual({
    rows: 2,
    loop: {},
    money: { cents: 1 },
  });
});

it.each([
  ['zod', z.object({ a: z.array(z.date()), b: z.string() }), { a: [at, at], b: text }],
  ['valibot', v.object({ a: v.array(v.date()), b: v.string() }), { a: [at, at], b: text }],
  [
    'a zod union',
    z.union([z.object({ a: z.date(), n: z.int() }), z.object({ a: z.string(), b: z.date() })]),
    { a: text, b: at },
  ],
  ['a valibot union', v.object({ u: v.union([v.number(), v.object({ a: v.date() })]) }), { u: { a: at } }],
  ['a nullable date', z.date().nullable(), at],
  ['a coerced date', z.record(z.string(), z.coerce.date()), { a: at }],
])('restores the dates of %s', async (_, schema, value) => {
  const { json } = toJson(value);
  expect((await validateJson(schema, json)).value).toEqual(value);
  expect(await encodeOutput(withDates(schema), value)).toEqual({ value: json });
  expect(await decodeOutput(withDates(schema), json)).toEqual(value);
  expect(await decodeOutput(schema, json)).toEqual(json);
});

it.each(['2026-02-30T00:00:00Z', '2026-02-03T10:00:00', 'May 5', 5])(
  'does not read %j as a date',
  async (json) => {
    expect((await validateJson(z.date(), json)).problems).toHaveLength(1);
  },
);

const cents = z.number().transform((euros) => euros * 100);

it.each([
  ['a number', z.object({ a: cents, id: z.string().default(() => crypto.randomUUID()) })],
  ['a shape', z.object({ a: cents }).transform(({ a }) => ({ total: a }))],
  ['a type', z.object({ a: z.int().transform(BigInt) })],
])('applies a transform of %s once, and leaves out unknown fields', async (_, schema) => {
  const { value, json } = await validateAndEncodeInput(schema, { a: 5, secret: 'x' });
  expect(json).toMatchObject({ a: 5 });
  expect(json).not.toHaveProperty('secret');
  expect(await schema.parseAsync(json)).toEqual(value);
});

it('refuses an input whose transform is not repeatable', async () => {
  const schema = z.object({ a: z.string().transform((each) => each + crypto.randomUUID()) });
  expect((await validateAndEncodeInput(schema, { a: '' })).problems).toMatchObject([{ field: 'a' }]);
});

it('restores dates without repeating a transform, and refuses a date that it cannot restore', async () => {
  const schema = withDates(z.object({ a: cents, at: z.date() }));
  const { value } = await encodeOutput(schema, { a: 5, at });
  expect(await decodeOutput(schema, value)).toEqual({ a: 500, at });
  const fromMs = withDates(z.object({ at: z.number().transform((ms) => new Date(ms)) }));
  expect((await encodeOutput(fromMs, { at: 5 })).problems).toMatchObject([{ field: 'at' }]);
});

it('sends a class instance in an output as its fields, unless the schema requires the class', async () => {
  const a = Object.assign(new Money(), { bound: () => 1 });
  expect(await encodeOutput(z.object({ a: z.any() }), { a })).toEqual({ value: { a: { cents: 1 } } });
  expect((await encodeOutput(z.object({ a: z.instanceof(Money) }), { a })).problems[0].field).toBe('a');
  expect((await validateAndEncodeInput(z.object({ a: z.any() }), { a })).problems[0].field).toBe('a');
});
