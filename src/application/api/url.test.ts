import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { createFetchClient } from './browser/index.ts';
import { defineApi, implement, openApi } from './index.ts';
import { startServices, type TestServices } from './testing/index.ts';

const all = z.literal('all');
const texts = z.array(z.string());
const flag = (run) => z.preprocess(run, z.boolean());
const number = (run) => z.preprocess(run, z.number());
const split = (x) => (typeof x === 'string' ? x.split(',') : x);
const refused = Symbol('refused');

/** The schema of the field `q`, and what arrives for each text. */
const fields = {
  numberOrAll: [z.union([z.number(), all]), { 5: 5, all: 'all', some: refused, '"all"': refused }],
  booleanOrEnum: [z.union([z.enum(['auto', 'true']), z.boolean()]), { false: false, true: 'true' }],
  mixedLiterals: [z.literal(['1', 2]), { 1: '1', 2: 2 }],
  nullableEnum: [z.enum(['a']).nullable(), { null: null, a: 'a' }],
  numberOrUuid: [z.union([z.int(), z.uuid()]), { 5: 5 }],
  numberOrString: [z.union([z.int(), z.string()]), { 5: '5' }],
  objectOrAll: [z.union([all, z.object({ a: z.int() })]), { '{"a":1}': { a: 1 }, all: 'all' }],
  items: [z.array(z.union([z.int(), all])), { 5: [5], all: ['all'] }],
  listOrAll: [z.union([all, z.array(z.int())]), { 5: [5], all: 'all' }],
  textsOrAll: [z.union([all, texts]), { all: ['all'] }],

  isOn: [flag((x) => x === 'on'), { on: true, off: false }],
  isTrue: [flag((x) => x === 'true').optional(), { true: true, false: false }],
  isOne: [flag((x) => x === '1').default(false), { 1: true, 0: false }],
  isNotFalse: [flag((x) => x !== 'false').nullable(), { true: true, false: false, null: null }],
  named: [flag((x) => x === 'true').meta({ id: 'Flag' }), { true: true }],
  piped: [z.transform((x) => x.toLowerCase() === 'true').pipe(z.boolean()), { true: true }],
  flags: [z.array(flag((x) => x === 'true')), { true: [true] }],
  decimal: [number((x) => Number(x.replace(',', '.'))), { 5: 5, '1,5': 1.5 }],
  onlyText: [number((x) => (typeof x === 'string' ? Number(x) : 0)), { 5: 5 }],
  commas: [z.preprocess(split, texts), { 'a,b': ['a', 'b'], a: ['a'] }],
  onlyCommas: [z.preprocess((x) => x.split(',').map(Number), z.array(z.int())), { '1,2': [1, 2], 1: [1] }],

  truthy: [flag(Boolean), { true: true, false: false }],
  strict: [flag((x) => x === true), { true: true, false: false }],
  negated: [flag((x) => !x), { true: false, false: true }],
  both: [flag((x) => (typeof x === 'string' ? x === 'on' : Boolean(x))), { true: true, on: true }],
  awaited: [flag(async (x) => x === true), { true: true }],
  clamped: [number((x) => (typeof x === 'number' ? Math.min(x, 10) : 20)), { 20: 10 }],
  whole: [number((x) => (typeof x === 'string' ? Number.parseInt(x, 10) : x)), { 5: 5 }],
  doubled: [number((x) => Number(x) * 2), { 5: 10 }],
  distinct: [z.preprocess((x) => [...new Set(x)], texts), { 'a,a': ['a,a'] }],
  onlyLists: [z.preprocess((x) => (Array.isArray(x) ? x : []), texts), { a: ['a'] }],
  splitNumbers: [z.preprocess(split, z.array(z.int())), { 5: [5] }],
  zeroIsAll: [z.preprocess((x) => (x === '0' ? 'all' : Number(x)), z.union([z.int(), all])), { 0: 'all' }],
  numberOrFlag: [z.union([z.int(), flag((x) => x === 'on')]), { 5: 5 }],
};

const routes = {
  get: 'GET /get/N',
  remove: 'DELETE /remove/N',
  path: 'PUT /path/N/:q',
  form: 'POST /form/N',
};
const operations = Object.fromEntries(
  Object.entries(fields).flatMap(([name, [q]]) =>
    Object.entries(routes).map(([place, route]) => [
      `${place}_${name}`,
      { http: route.replace('N', name), form: place === 'form', input: z.object({ q }), output: z.any() },
    ]),
  ),
);
const api = defineApi('texts', operations);

let app: TestServices;
beforeAll(async () => {
  const handlers = Object.fromEntries(Object.keys(operations).map((name) => [name, (input) => input]));
  app = await startServices([implement(api, { handlers })]);
});
afterAll(() => app.stop());

async function send(method, path, body = undefined) {
  const response = await fetch(app.address('texts') + path, { method, body });
  return response.status === 400 ? refused : (await response.json()).q;
}

const senders = {
  'the query of a GET': (name, q) => send('GET', `/get/${name}?${new URLSearchParams({ q })}`),
  'the query of a DELETE': (name, q) => send('DELETE', `/remove/${name}?${new URLSearchParams({ q })}`),
  'a path': (name, q) => send('PUT', `/path/${name}/${encodeURIComponent(q)}`),
  'a form': (name, q) => send('POST', `/form/${name}`, new URLSearchParams({ q })),
};

describe.each(Object.entries(senders))('text in %s', (_, sendText) => {
  it.each(Object.entries(fields))('is read for the field %s', async (name, [, values]) => {
    for (const [text, value] of Object.entries(values))
      expect(await sendText(name, text), text).toEqual(value);
  });
});

it.each([
  ['isOn', 'q=off&q=on', true],
  ['isOn', 'q=on&q=0', true],
  ['isOn', 'other=1', false],
  ['commas', 'q[]=a,b', ['a,b']],
  ['booleanOrEnum', 'q=on', true],
  ['numberOrAll', 'q=07', 7],
  ['items', 'q=1&q=all', [1, 'all']],
])('reads the controls of %s in the form %s', async (name, form, value) => {
  expect(await send('POST', `/form/${name}`, new URLSearchParams(form))).toEqual(value);
});

it.each([
  ['numberOrAll', [5, 'all']],
  ['booleanOrEnum', [true, 'true', false]],
  ['mixedLiterals', ['1', 2]],
  ['items', [[5], [5, 'all'], []]],
  ['listOrAll', ['all', [5]]],
  ['textsOrAll', ['all', ['all']]],
  ['isTrue', [true, false]],
  ['truthy', [true, false]],
  ['strict', [true, false]],
  ['commas', [['a,b'], ['a', 'b']]],
])('both typed clients deliver the values of %s', async (name, values) => {
  for (const client of [app.client(api), createFetchClient(api, { baseUrl: app.address('texts') })]) {
    for (const q of values) {
      for (const place of ['get', 'remove', 'path']) {
        expect(await client[`${place}_${name}`]({ q }), place).toEqual({ q });
      }
    }
  }
});

it('a typed client delivers null for a nullable enum', async () => {
  expect(await app.client(api).get_nullableEnum({ q: null })).toEqual({ q: null });
});

it('does not take the string that a typed client sends for a number', async () => {
  await expect(app.client(api).get_numberOrAll({ q: '5' })).rejects.toMatchObject({
    fields: [{ field: 'q' }],
  });
});

it('leaves what it has learned about a function out of OpenAPI', () => {
  expect(JSON.stringify(openApi([api]))).not.toContain('x-preprocessing');
});
