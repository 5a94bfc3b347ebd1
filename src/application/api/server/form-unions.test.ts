import { toStandardJsonSchema } from '@valibot/to-json-schema';
import * as v from 'valibot';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../index.ts';
import { startServices, type TestServices } from '../testing/index.ts';

const text = z.string();
const either = (...shapes) => z.union(shapes.map((shape) => z.object(shape)));
const contact = either({ email: text }, { phone: text });
const company = either({ name: text }, { name: text, vat: text });
const renamed = contact.transform((each) => ({ to: each.email ?? each.phone }));
const tree = z.object({
  owner: renamed,
  get children() {
    return z.array(tree).optional();
  },
});
const valibotContact = v.union([v.object({ email: v.string() }), v.object({ phone: v.string() })]);

/** The union, its controls, and what arrives; or the key that is refused. */
const cases = [
  [contact, 'email=&phone=1', { phone: '1' }],
  [contact, 'email=a&phone=', { email: 'a' }],
  [contact, 'email=&phone=', { email: '' }],
  [contact, 'email=a&phone=1', 'phone'],
  [either({ email: z.email() }, { phone: text.min(1) }), 'email=&phone=1', { phone: '1' }],
  [either({ email: z.email().optional() }, { phone: text }), 'email=&phone=1', { phone: '1' }],
  [either({ email: text.optional() }, { phone: text }), 'email=&phone=1', 'phone'],
  [
    z.union([z.strictObject({ id: z.int().optional() }), z.strictObject({ phone: text })]),
    'id=&phone=1',
    { phone: '1' },
  ],
  [company, 'name=a&vat=1', 'vat'],
  [company, 'name=a&vat=', { name: 'a' }],
  [either({ name: text, vat: text }, { name: text }), 'name=a&vat=1', { name: 'a', vat: '1' }],
  [either({ name: text }, { name: text, vat: text.transform(Number) }), 'name=a&vat=1', 'vat'],
  [either({ id: z.int(), sms: z.boolean() }, { phone: text }), 'id=&sms=0&phone=1', { phone: '1' }],
  [either({ a: z.object({ x: text }) }, { a: z.object({ y: z.int() }) }), 'a.x=&a.y=1', { a: { y: 1 } }],
  [either({ a: z.object({ x: text }) }, { a: z.object({ x: text, y: text }) }), 'a.x=1&a.y=2', 'a.y'],
  [
    either({ kind: z.literal('a'), x: z.int() }, { kind: z.literal('b'), y: z.int() }),
    'kind=b&x=1&y=2',
    { kind: 'b', y: 2 },
  ],
  [either({ gift: z.literal(true), note: text }, { gift: z.literal(false) }), 'note=a', { gift: false }],
  [
    either({ gift: z.literal(false) }, { gift: z.literal(true), count: z.int() }),
    'gift=0&gift=1&count=2',
    { gift: true, count: 2 },
  ],
  [
    either({ kind: z.union([z.literal('a'), z.literal('b')]), x: text }, { kind: z.literal('c'), y: text }),
    'kind=c&x=1&y=2',
    { kind: 'c', y: '2' },
  ],
  [
    either({ kind: z.literal('a'), x: text }, { kind: z.enum(['b']).nullable(), y: text }),
    'kind=a&x=1&y=2',
    { kind: 'a', x: '1' },
  ],
  [renamed, 'email=&phone=1', { to: '1' }],
  [company.transform(({ name }) => ({ name })), 'name=a&vat=1', { name: 'a' }],
  [z.union([z.object({ a: text }).transform(() => ({})), z.object({ b: text })]), 'a=1&b=', {}],
  [either({ id: z.int() }, { email: z.email() }).catch({ id: 0 }), 'id=&email=a', { id: 0 }],
  [either({ tags: z.record(text.toLowerCase(), text) }, { b: text }), 'tags.A=1', { tags: { a: '1' } }],
  [
    tree,
    'owner.email=a&children.0.owner.phone=1',
    { owner: { to: 'a' }, children: [{ owner: { to: '1' } }] },
  ],
];

const places = {
  'at the top level': { prefix: '', wrap: (schema) => schema, place: (value) => value },
  'in an object': { prefix: 'c.', wrap: (c) => z.object({ c }), place: (c) => ({ c }) },
  'in a list': {
    prefix: 'rows[0].',
    wrap: (row) => z.object({ rows: z.array(row), tags: z.array(text.transform(String)).optional() }),
    place: (row) => ({ rows: [row] }),
  },
};

const inputs = {
  ...Object.fromEntries(
    Object.values(places).flatMap(({ wrap }, placeIndex) =>
      cases.map(([schema], index) => [`p${placeIndex}c${index}`, wrap(schema)]),
    ),
  ),
  logos: z.object({ logos: z.array(either({ url: text }, { photo: z.file() })) }),
  logo: either({ url: text }, { photo: z.file() }),
  valibot: toStandardJsonSchema(v.object({ c: valibotContact })),
};
const operations = {
  ...Object.fromEntries(
    Object.entries(inputs).map(([name, input]) => [
      name,
      { http: `POST /${name}`, form: true, input, output: z.any() },
    ]),
  ),
  search: { http: 'GET /search', input: z.object({ by: contact }), output: z.any() },
  find: { http: 'GET /find', input: contact, output: z.any() },
};
const api = defineApi('unions', operations);

let app: TestServices;
beforeAll(async () => {
  const withFileNames = (_, value) => (value instanceof File ? value.name : value);
  const echo = (input) => JSON.parse(JSON.stringify(input, withFileNames));
  const handlers = Object.fromEntries(Object.keys(operations).map((name) => [name, echo]));
  app = await startServices([implement(api, { handlers })]);
});
afterAll(() => app.stop());

/** Returns the handler's input, or the refused fields. */
async function send(path, body = undefined) {
  const response = await fetch(`${app.address('unions')}/${path}`, body && { method: 'POST', body });
  const json = await response.json();
  return response.ok ? json : json.error.fields.map(({ field }) => field).join();
}

describe.each(Object.entries(places).map((each, index) => [...each, index]))(
  'a union %s',
  (_, { prefix, place }, placeIndex) => {
    it.each(cases.map(([, controls, expected], index) => [controls, expected, index]))(
      'reads %s as %j (case %i)',
      async (controls, expected, index) => {
        const entries = [...new URLSearchParams(controls)].map(([name, value]) => [prefix + name, value]);
        expect(await send(`p${placeIndex}c${index}`, new URLSearchParams(entries))).toEqual(
          typeof expected === 'string' ? prefix + expected : place(expected),
        );
      },
    );
  },
);

it('keeps a file beside a blank control of another branch, and refuses it beside a filled one', async () => {
  const form = new FormData();
  form.set('logos[0][url]', '');
  form.set('logos[0][photo]', new File(['x'], 'a.png'));
  expect(await send('logos', form)).toEqual({ logos: [{ photo: 'a.png' }] });

  form.set('logos[0][url]', 'a');
  expect(await send('logos', form)).toBe('logos[0][photo]');
});

it("refuses a typed client's file that the first branch would drop", async () => {
  const call = app.client(api).logo({ url: 'a', photo: new File(['x'], 'a.png') });
  await expect(call).rejects.toMatchObject({ fields: [{ field: 'photo' }] });
});

it('reads a union of valibot in the same way', async () => {
  expect(await send('valibot', new URLSearchParams('c.email=&c.phone=1'))).toEqual({ c: { phone: '1' } });
  expect(await send('valibot', new URLSearchParams('c.email=a&c.phone=1'))).toBe('c.phone');
});

it('reads a union in a query, where the top level takes its first valid branch', async () => {
  expect(await send('search?by[email]=&by[phone]=1')).toEqual({ by: { phone: '1' } });
  expect(await send('search?by[email]=a&by[phone]=1')).toBe('by[phone]');
  expect(await send('find?email=&phone=1')).toEqual({ phone: '1' });
  expect(await send('find?email=a&phone=1')).toEqual({ email: 'a' });
});
