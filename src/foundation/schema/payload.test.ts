import { hash } from 'node:crypto';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { decodePayload, encodePayload, payloadJsonTextOf } from './index.ts';

const toCents = (euros) => euros * 100;
const price = z.number().max(10_000).transform(toCents);
const valibotPrice = v.pipe(v.number(), v.maxValue(10_000), v.transform(toCents));
const Priced = z.object({ id: z.string(), price });
const Bare = z.object({ id: z.string() });
const email = z.string().transform((text) => text.toLowerCase());
const Phone = z.object({ phone: z.string() });
const at = '2030-01-02T03:04:05.000Z';

describe("a copy of an input, in a payload with that input's transform", () => {
  async function passOn(input, json, payload = input) {
    const { value } = await input['~standard'].validate(json);
    return encodePayload(payload, structuredClone(value), [input]);
  }

  const address = z
    .string()
    .max(3)
    .transform((name) => `${name.split('@')[0]}@shop`);
  const password = z.string().transform((text) => hash('sha256', text));

  it.each([
    ['reject it', Priced, { id: 'a', price: 101 }, 'price'],
    ['take another branch', z.union([Priced, Bare]), { id: 'a', price: 101 }, 'price'],
    ['catch it', z.object({ price: price.catch(0) }), { price: 101 }, 'price'],
    ['drop it', z.union([z.object({ address }), z.object({})]), { address: 'bob' }, 'address'],
    ['hash it again', z.object({ password }), { password: 'secret' }, 'password'],
  ])('is refused if the schema would %s', async (_, schema, json, field) => {
    const { problems } = await passOn(schema, json);
    expect(problems).toEqual([{ field, message: expect.stringContaining('twice') }]);
  });

  it.each([
    ['a text in lower case', email, 'Bob', 'bob'],
    ['a date', z.iso.datetime().transform((text) => new Date(text)), at, new Date(at)],
    ['zero', price, 0, 0],
  ])('arrives if the transform does not change it: %s', async (_, field, sent, arrived) => {
    const schema = z.object({ field });
    const { text } = await passOn(schema, { field: sent });
    expect(await decodePayload(schema, text)).toEqual({ value: { field: arrived } });
  });

  it('arrives in an earlier branch that does not name the field', async () => {
    const payload = z.union([Phone, z.object({ email })]);
    const { value } = await passOn(Phone.extend({ email }), { phone: '1', email: 'Bob' }, payload);
    expect(value).toEqual({ phone: '1' });
  });
});

describe('a stored payload that begins with "transformed"', () => {
  const stored = (paths, json) => `transformed ${JSON.stringify(paths)}\n${JSON.stringify(json)}`;
  const large = stored([['price']], { price: 10_100 });

  it.each([
    ['a transform', z.object({ price }), [['price']], { price: 500 }],
    ['a limit', z.object({ price }), [['price']], { price: 10_100 }],
    ['a limit of valibot', v.object({ price: valibotPrice }), [['price']], { price: 10_100 }],
    ['a type', z.object({ count: z.string().transform(Number) }), [['count']], { count: 7 }],
    ['items', z.array(z.object({ price: price.optional() })), [['1', 'price']], [{}, { price: 10_100 }]],
    ['a dropped field', z.union([Priced, Bare]), [['price']], { id: 'a' }],
    ['a schema without the transform', z.object({ price: z.int() }), [['price']], { price: 500 }],
  ])('keeps the named fields: %s', async (_, schema, paths, json) => {
    expect(await decodePayload(schema, stored(paths, json))).toEqual({ value: json });
  });

  it('has its other fields parsed, and its dates restored', async () => {
    const day = z.string().transform((text) => new Date(text));
    const schema = z.object({ price, tip: price, day, count: z.int().default(3) });
    const text = stored([['price'], ['day']], { price: 500, tip: 1, day: at });

    expect((await decodePayload(schema, text)).value).toEqual({
      price: 500,
      tip: 100,
      day: new Date(at),
      count: 3,
    });
  });

  it.each([
    ['another field', z.object({ price, name: z.string() }), 'name'],
    ['its own limit on the result', z.object({ price: z.number().max(500) }), 'price'],
    ['a transform that could not run', z.object({ price }).transform((line) => line.price), 'price'],
  ])("fails for a reader's schema with %s", async (_, reader, field) => {
    expect((await decodePayload(reader, large)).problems).toMatchObject([{ field }]);
  });

  it('is shown without that line', () => expect(payloadJsonTextOf(large)).toBe('{"price":10100}'));

  it('cannot be imitated by a value', async () => {
    const { text } = await encodePayload(z.any(), large);
    expect((await decodePayload(z.any(), text)).value).toBe(large);
  });
});
