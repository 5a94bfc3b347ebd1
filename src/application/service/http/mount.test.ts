import { buffer } from 'node:stream/consumers';
import express from 'express';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { acceptBodies, mount } from '../index.ts';
import { type ServiceUnderTest, startUnderTest } from '../testing/service-under-test.ts';

const form = 'application/x-www-form-urlencoded';
let subject: ServiceUnderTest;

beforeAll(async () => {
  const legacy = express().use(express.json({ limit: '1mb' }), express.urlencoded(), express.text());
  legacy.use(({ body, url, originalUrl }, response) => void response.json({ body, url, originalUrl }));
  subject = await startUnderTest({
    http(app) {
      mount(app, '/mounted', legacy);
      mount(app, '/rejecting', async ({ url }, response) => {
        if (url === '/midway') await new Promise((resolve) => response.write('part', resolve));
        throw url === '/text' ? 'secret' : new Error('secret');
      });
      app.post('/by-hand', (request, reply) => void legacy(request.raw, reply.hijack().raw));
      app.post('/signed', async ({ body, raw }) => ({ body, raw: (await buffer(raw)).toString() }));
      app.register(async (scope) => {
        acceptBodies(scope, 'form', 'text');
        scope.post('/accepting', async ({ body }) => ({ body }));
      });
    },
  });
});
afterAll(() => subject?.stop());

async function post(path: string, type: string, body: string | Uint8Array<ArrayBuffer>) {
  const response = await fetch(subject.url(path), {
    method: 'POST',
    headers: { 'content-type': type },
    body,
  });
  return { status: response.status, ...((await response.json()) as object) };
}

it.each([
  ['application/json', '{"a":1}', { a: 1 }],
  [form, 'a=1&a=2&b=%C3%BC+x', { a: ['1', '2'], b: 'ü x' }],
  ['text/plain', '{not JSON', '{not JSON'],
])('a mounted app and a route that opts in both receive %s', async (type, sent, body) => {
  expect(await post('/mounted/a?b', type, sent)).toEqual({
    status: 200,
    body,
    url: '/a?b',
    originalUrl: '/mounted/a?b',
  });
  expect(await post('/mounted?b', type, sent)).toMatchObject({ body, url: '/?b' });
  expect(await post('/accepting', type, sent)).toEqual({ status: 200, body });
});

it.each([1, 300_000])('the raw request still has its JSON body of %i characters', async (length) => {
  const body = { a: 'x'.repeat(length) };
  const raw = JSON.stringify(body, null, 1);
  expect(await post('/by-hand', 'application/json', raw)).toMatchObject({ status: 200, body });
  expect(await post('/signed', 'application/json', raw)).toEqual({ status: 200, body, raw });
});

it('text is decoded by its charset, and other routes still take only JSON', async () => {
  const bytes = new Uint8Array([0x42, 0xe4, 0x72]);
  expect(await post('/accepting', 'text/csv; charset=ISO-8859-1', bytes)).toEqual({
    status: 200,
    body: 'Bär',
  });
  expect(await post('/accepting', 'text/plain', bytes)).toMatchObject({ status: 400 });
  expect(await post('/accepting', 'text/plain', 'x'.repeat(20_000_000))).toMatchObject({ status: 413 });
  expect(await post('/signed', form, 'a=1')).toMatchObject({ status: 400 });
});

it.each(['error', 'text'])('a listener that rejects with %s gets a 500', async (path) => {
  const response = await fetch(subject.url(`/rejecting/${path}`));
  expect(response.status).toBe(500);
  expect(await response.text()).not.toContain('secret');
});

it('the response of a listener that rejects midway is cut off', async () => {
  await expect(
    fetch(subject.url('/rejecting/midway')).then((response) => response.text()),
  ).rejects.toThrow();
});
