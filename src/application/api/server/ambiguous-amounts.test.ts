import { expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../index.ts';
import { startServices } from '../testing/index.ts';

const toCents = (given) => (typeof given === 'string' ? Math.round(Number(given) * 100) : given);
const price = z.preprocess(toCents, z.int());
const Price = z.object({ price });
const form = (field) => ({ http: 'POST /buy', form: true, input: z.object({ price: field }) });
const fromGerman = (given) => (typeof given === 'string' ? Number(given.replaceAll('.', '')) : given);
const splitToCents = (given) => (typeof given === 'string' ? given.split(',').map(toCents) : given);

function start(operation) {
  const api = defineApi('shop', { buy: { ...operation, output: z.any() } });
  return startServices([implement(api, { handlers: { buy: (input) => input } })]);
}

it.each([
  ['a query', { http: 'GET /buy', input: Price }, 'input.price'],
  ['a path', { http: 'POST /buy/:price', input: Price }, 'input.price'],
  ['a header', { headers: Price }, 'headers.price'],
  ['a form', form(price), 'input.price'],
  ['an optional field', form(price.nullish()), 'input.price'],
  ['a branch of a union', form(z.union([price, z.boolean()])), 'input.price'],
  ['a named schema', form(price.meta({ id: 'Price' })), 'input.price'],
  ['the rows of a form', form(z.array(Price)), 'input.price.*.price'],
  ['a list that it splits', form(z.preprocess(splitToCents, z.array(z.int()))), 'input.price'],
  ['a number with separators', form(z.preprocess(fromGerman, z.number())), 'input.price'],
])('does not start if z.preprocess reads two amounts in %s', async (_, operation, field) => {
  const started = start(operation);

  await expect(started).rejects.toThrow(`The z.preprocess of ${field} of buy reads`);
  await expect(started).rejects.toThrow('z.string().transform');
});

it('lets such a function tell a text from a number in a JSON body', async () => {
  await using app = await start({ http: 'POST /buy/:id', input: Price.extend({ id: z.int() }) });
  const buy = async (given) => {
    const request = {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ price: given }),
    };
    return (await fetch(`${app.address('shop')}/buy/1`, { method: 'POST', ...request })).json();
  };

  expect(await buy('5')).toEqual({ id: 1, price: 500 });
  expect(await buy(500)).toEqual({ id: 1, price: 500 });
});
