import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Validator } from '@seriousme/openapi-schema-validator';
import { toStandardJsonSchema } from '@valibot/to-json-schema';
import * as v from 'valibot';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { nodeOutput } from '../../../foundation/host/testing/index.ts';
import { defineApi, implement, openApi } from '../index.ts';
import { startServices } from '../testing/index.ts';

const root = join(import.meta.dirname, '../../../..');

const Tag = z.object({ label: z.string() }).meta({ id: 'Tag' });
const Part = z.object({
  name: z.string(),
  tag: Tag.optional(),
  get parts() {
    return z.array(Part);
  },
});
const Search = toStandardJsonSchema(
  v.object({ limit: v.number(), sizes: v.optional(v.array(v.number())) }),
);
const Parts = defineApi('parts', {
  add: { http: 'POST /parts', input: Part, output: Part, errors: { taken: Tag, not_found: z.null() } },
  search: { http: 'GET /parts', input: Search, output: Search, auth: 'optional', summary: 'Finds parts' },
  rename: { http: 'PUT /parts/:id', input: z.object({ id: z.int(), tag: Tag }), output: z.date() },
  purge: {},
});

it('the document passes a validator, and has internal operations only on request', async () => {
  for (const internal of [false, true]) {
    const document = openApi([Parts], { internal });
    const validator = new Validator();
    expect(await validator.validate(document)).toEqual({ valid: true });
    expect(validator.version).toBe('3.1');
    expect('/rpc/purge' in (document.paths as object)).toBe(internal);
  }
});

it('has one model for a named schema, and marks wide integers', () => {
  const Order = z.object({ atMs: z.int(), count: z.int32() }).meta({ id: 'Order' });
  const Other = z.object({ text: z.string() }).meta({ id: 'Order' });
  const Shop = defineApi('shop', {
    last: { http: 'GET /last', output: Order },
    put: { http: 'PUT /orders', input: z.array(Order), output: z.array(Order) },
    other: { http: 'GET /other', output: Other },
  });
  const { schemas } = openApi([Shop]).components;

  expect(schemas.Order.properties).toMatchObject({ atMs: { format: 'int64' } });
  expect(schemas.Order.properties.count.format).not.toBe('int64');
  expect(schemas['shop.last.output']).toEqual({ $ref: '#/components/schemas/Order' });
  expect(schemas['shop.put.output'].items).toEqual({ $ref: '#/components/schemas/Order' });
  expect(schemas['shop.put.input'].items).toEqual({ $ref: '#/components/schemas/OrderInput' });
  expect(schemas['shop.other.output.Order'].required).toEqual(['text']);
});

it('says what to do about a schema without JSON Schema', () => {
  const Bare = defineApi('bare', { a: { http: 'POST /a', input: v.string() } });
  expect(() => openApi([Bare])).toThrow(/bare.a.input .* toStandardJsonSchema/);
});

/**
 * The client generator needs the JavaScript API of TypeScript 5, which is installed with another dev
 * dependency.
 */
const generate = `
import { readFileSync, writeFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
const parentURL = import.meta.resolve('@arethetypeswrong/core');
const resolve = (name, context, next) => next(name, name === 'typescript' ? { parentURL } : context);
registerHooks({ resolve });
const { default: generate, astToString } = await import('openapi-typescript');
writeFileSync('parts.d.ts', astToString(await generate(JSON.parse(readFileSync('openapi.json', 'utf8')))));
`;

const program = `
import createClient from 'openapi-fetch';
import type { paths } from './parts.js';
const client = createClient<paths>({ baseUrl: process.argv[2] });
const added = await client.POST('/parts', { body: { name: 'car', parts: [{ name: 'wheel', parts: [] }] } });
const taken = await client.POST('/parts', { body: { name: 'taken', parts: [] } });
const found = await client.GET('/parts', { params: { query: { limit: 2, sizes: [1] } } });
const body = { tag: { label: 'a' } };
const renamed = await client.PUT('/parts/{id}', { params: { path: { id: 0 } }, body });
// @ts-expect-error
const wrong = await client.POST('/parts', { body: { nmae: 'car', parts: [] } });
const at: string | undefined = renamed.data;
const statuses = [taken.response.status, wrong.response.status];
console.log(JSON.stringify([added.data?.parts[0]?.name, found.data?.sizes, at, statuses]));
`;

it('yields a working client with openapi-typescript', async () => {
  const parts = implement(Parts, {
    handlers: {
      add: (part, { fail }) =>
        part.name === 'taken' ? Promise.reject(fail('taken', { label: 'x' })) : part,
      search: (search) => search,
      rename: ({ id }) => new Date(id),
      purge() {},
    },
  });
  await using services = await startServices([parts]);
  mkdirSync(join(root, '.cache'), { recursive: true });
  const cwd = mkdtempSync(join(root, '.cache', 'openapi-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const files = {
    'openapi.json': JSON.stringify(openApi([Parts])),
    'generate.mjs': generate,
    'use.ts': program,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const node = (...args: string[]) => nodeOutput(args, { cwd, plain: true });
  await node('generate.mjs');
  const options = '--ignoreConfig --noEmit --strict --skipLibCheck --module nodenext --types node use.ts';
  await node(join(root, 'node_modules/typescript/bin/tsc'), ...options.split(' '));
  const printed = JSON.parse(await node('use.ts', services.address('parts')));
  expect(printed).toEqual(['wheel', [1], '1970-01-01T00:00:00.000Z', [422, 400]]);
});
