import * as v from 'valibot';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { decodePayload, encodePayload, markAsTransformed } from './index.ts';

const toCents = (euros) => euros * 100;
const price = z.number().max(10_000).transform(toCents);
const Priced = z.object({ id: z.string(), price });
const Bare = z.object({ id: z.string() });
const Order = z.union([Priced, Bare]);
const ValibotOrder = v.union([
  v.object({ id: v.string(), price: v.pipe(v.number(), v.maxValue(10_000), v.transform(toCents)) }),
  v.object({ id: v.string() }),
]);
const large = { id: 'a', price: 101 };

/** Parses a value as a handler's input, and passes it on as a payload. */
async function passOn(sender, json, receiver = sender) {
  const { value } = await sender['~standard'].validate(json);
  markAsTransformed(sender, value, json);
  return encodePayload(receiver, value);
}

it.each([
  ['a union', Order, large, 'price'],
  ["valibot's union", ValibotOrder, large, 'price'],
  ['a union in a list', z.array(Order), [{ id: 'b', price: 5 }, large], '1.price'],
  ['a catch', z.object({ order: Priced.nullable().catch(null) }), { order: large }, 'order.price'],
  ["valibot's fallback", v.fallback(ValibotOrder.options[0], { id: '' }), large, 'price'],
])('refuses a payload from which %s would drop a parsed field', async (_, schema, json, field) => {
  const { problems } = await passOn(schema, json);

  expect(problems).toEqual([{ field, message: expect.stringContaining('would be missing') }]);
});

const email = z.string().transform((text) => text.toLowerCase());
const Contact = z.object({ email });
const Phone = z.object({ phone: z.string() });
const PhoneAndEmail = Phone.extend({ email });
const PhoneOrEmail = z.union([Phone, Contact]);
const bob = { phone: '1', email: 'Bob' };
const Tagged = z.union([
  Priced.extend({ kind: z.literal('paid') }),
  Bare.extend({ kind: z.literal('free') }),
]);

it.each([
  ['the first branch', Order, { id: 'a', price: 5 }, Order, { id: 'a', price: 500 }],
  ['the second branch', Order, { id: 'a' }, Order, { id: 'a' }],
  ['a narrower schema', Order, large, Bare, { id: 'a' }],
  ['a schema for cents', Order, large, Bare.extend({ price: z.int() }), { id: 'a', price: 10_100 }],
  [
    'a tag that selects the narrower branch',
    Priced.extend({ kind: z.string() }),
    { ...large, kind: 'free' },
    Tagged,
    { id: 'a', kind: 'free' },
  ],
  ['an earlier branch that does not name the field', PhoneAndEmail, bob, PhoneOrEmail, { phone: '1' }],
  ['the branch that names the field', Contact, { email: 'B' }, PhoneOrEmail, { email: 'b' }],
  [
    "valibot's earlier branch",
    v.object({ id: v.string(), price: ValibotOrder.options[0].entries.price }),
    large,
    v.union(ValibotOrder.options.toReversed()),
    { id: 'a' },
  ],
  [
    'a branch that names the field, but needs another',
    PhoneAndEmail,
    bob,
    z.union([Contact.extend({ name: z.string() }), Phone]),
    { phone: '1' },
  ],
  [
    'a narrower branch beside a field that is kept',
    z.object({ price, to: PhoneAndEmail }),
    { price: 101, to: bob },
    z.object({ price, to: PhoneOrEmail }),
    { price: 10_100, to: { phone: '1' } },
  ],
  ['a renamed field', Contact, { email: 'A' }, Contact.transform(({ email: to }) => ({ to })), { to: 'a' }],
  ['a pipe into a narrower schema', Priced, { id: 'a', price: 5 }, Priced.pipe(Bare), { id: 'a' }],
  ['transformed keys', z.record(z.string(), email), { A: 'B' }, z.record(email, email), { a: 'b' }],
  [
    'a field that becomes undefined',
    Contact,
    { email: 'A' },
    z.object({ email: z.string().transform(() => undefined) }),
    {},
  ],
])('delivers a payload with %s', async (_, sender, json, receiver, value) => {
  const { text } = await passOn(sender, json, receiver);

  expect(await decodePayload(receiver, text)).toEqual({ value });
});

it('refuses to drop a field of a payload that was stored in its transformed form', async () => {
  const { text } = await passOn(Priced, large);
  const { value } = await decodePayload(Priced, text);

  expect((await encodePayload(Order, value)).problems).toMatchObject([{ field: 'price' }]);
});

/** Parses a value as a saga's input, whose arguments are not recorded, and passes it on as a payload. */
async function passOnFromSaga(sender, json, receiver) {
  const { value } = await sender['~standard'].validate(json);
  markAsTransformed(sender, value);
  return encodePayload(receiver, value);
}

it.each([
  ['an earlier branch', PhoneOrEmail],
  ['a later branch', z.union([Contact.extend({ name: z.string() }), Phone])],
])("delivers a saga's input to %s that does not name a transformed field", async (_, receiver) => {
  const { text } = await passOnFromSaga(PhoneAndEmail, bob, receiver);

  expect(await decodePayload(receiver, text)).toEqual({ value: { phone: '1' } });
});

const ShortContact = z.object({
  email: z
    .string()
    .max(3)
    .transform((name) => `${name.split('@')[0]}@shop`),
});
const PricedContact = Priced.extend({ email });

it.each([
  ['that field', ShortContact, { email: 'bob' }, z.object({})],
  ['another field', PricedContact, { ...large, email: 'Bob' }, Bare.extend({ price: z.int() })],
])(
  "refuses to drop a field of a saga's input, if its branch rejects %s",
  async (_, sender, json, other) => {
    const { problems } = await passOnFromSaga(sender, json, z.union([sender, other]));

    expect(problems).toEqual([{ field: 'email', message: expect.stringContaining('would be missing') }]);
  },
);

it('reads a payload from which 0.7.0 has dropped a field', async () => {
  expect(await decodePayload(Order, 'transformed [["price"]]\n{"id":"a"}')).toEqual({ value: { id: 'a' } });
});
