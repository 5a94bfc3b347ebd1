import * as v from 'valibot';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { defineApi, implement, withDates } from '../index.ts';
import { startServices, type TestServices } from '../testing/index.ts';

const filter = z
  .object({ ids: z.array(z.int()), price: z.object({ min: z.int() }), 'a[]': z.string() })
  .partial();
const api = defineApi('rows', {
  remove: { http: 'DELETE /rows', input: filter, output: z.any() },
  pay: {
    http: 'POST /rows/:id',
    input: z.object({ id: z.int(), cents: z.int().optional() }),
    output: z.any(),
  },
});
let app: TestServices;

beforeAll(async () => {
  app = await startServices([
    implement(api, { handlers: { remove: (input) => input, pay: (input) => input } }),
  ]);
});
afterAll(() => app.stop());

async function send(method, path, json = undefined) {
  const body = json && { body: JSON.stringify(json), headers: { 'content-type': 'application/json' } };
  return (await fetch(app.address('rows') + path, { method, ...body })).json();
}

it.each([{ cents: 1 }, {}])('the query cannot change or add to the body %o', async (body) => {
  expect(await send('POST', '/rows/7?cents=8&_json={"id":7,"cents":9}', body)).toEqual({ id: 7, ...body });
});

it.each([
  ['ids[]=1', { ids: [1] }],
  ['ids=1&ids%5B%5D=2&ids[]=3', { ids: [1, 2, 3] }],
  ['price[min]=1', { price: { min: 1 } }],
  ['ids=1&_json={}', { ids: [1] }],
  ['a[]=x&utm[source]=mail', { 'a[]': 'x' }],
])('reads the query %s', async (query, input) => {
  expect(await send('DELETE', `/rows?${query}`)).toEqual(input);
});

it.each(['ids[0]', 'price[max]', 'price.min', 'filter[ids][]'])(
  'refuses the parameter %s',
  async (field) => {
    expect(await send('DELETE', `/rows?${field}=1`)).toMatchObject({ error: { fields: [{ field }] } });
  },
);

it('refuses a filter in the body of a DELETE', async () => {
  expect(await send('DELETE', '/rows', { ids: [1] })).toMatchObject({
    error: { fields: [{ field: 'ids' }] },
  });
});

it('says "Invalid input" once', async () => {
  const { error } = await send('POST', '/rows/7', []);
  expect(error.message).toBe('Invalid input: expected object, received array');
});

it.each([
  [z.object({ a: z.object({ b: z.bigint() }) }), 'output.a.b'],
  [withDates(z.object({ a: z.set(z.date()) })), 'output.a'],
  [v.object({ a: v.map(v.string(), v.string()) }), 'output.a'],
])('warns of an output that can never be sent (%#)', (output, field) => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());

  defineApi('stats', { get: { output } });
  expect(warn).toHaveBeenCalledWith(expect.stringContaining(field), 'ContractWarning');
});

it('warns of a field that JSON cannot carry, unless the schema converts it', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());

  defineApi('stats', {
    zod: { input: z.coerce.bigint(), output: z.bigint().transform(String) },
    valibot: { output: v.pipe(v.bigint(), v.transform(String)) },
    rarely: { output: z.object({ a: z.bigint().optional() }) },
  });
  expect(warn.mock.calls.map(([text]) => text)).toEqual([expect.stringMatching(/rarely.*output\.a/)]);
});
