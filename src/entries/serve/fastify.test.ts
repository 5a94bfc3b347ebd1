import { buffer } from 'node:stream/consumers';
import { fastify } from 'fastify';
import { describe, expect, it, onTestFinished } from 'vitest';
import * as z from 'zod';
import { defineApi, implement } from '../../application/api/index.ts';
import { serveForTest } from './testing/embedded.ts';

const Name = z.object({ name: z.string() });
const Office = defineApi('office', {
  salaries: { http: 'GET /salaries', output: z.string() },
  greet: { http: 'POST /greetings', input: Name, output: z.string() },
  signed: { http: 'POST /signed', input: Name, rawBody: true, output: z.string() },
  store: { http: 'PUT /file', upload: { bytesMax: 3_000_000 }, output: z.int() },
});
const office = implement(Office, {
  handlers: {
    salaries: () => 'secret',
    greet: ({ name }) => `Hello, ${name}`,
    signed: (_, { request }) => String(request.rawBody),
    store: async (_, { file }) => (await buffer(file.body)).length,
  },
});

function addOwnRoutes(app) {
  app.get('/*', () => 'a page');
  app.options('*', () => 'options');
  app.post('/own', ({ body }) => body.name);
  app.addHook('preHandler', async ({ headers }, reply) => {
    reply.header('x-guarded', 'yes');
    if (headers['x-staff'] === undefined) return reply.code(401).send();
  });
}

describe.each(['before', 'after'])("mounted in Fastify %s the server's routes and hooks", (order) => {
  async function start() {
    const app = fastify();
    const holdfast = await serveForTest([office]);
    if (order === 'after') addOwnRoutes(app);
    await app.register(holdfast.fastify);
    if (order === 'before') addOwnRoutes(app);
    onTestFinished(() => app.close());

    const url = await app.listen({ host: '127.0.0.1', port: 0 });
    const headersFor = (body) => ({
      'x-staff': 'yes',
      ...(body && { 'content-type': 'application/json' }),
    });
    const send = async (method, path, body) =>
      (await fetch(url + path, { method, headers: headersFor(body), body })).text();
    return { url, send };
  }

  it('passes a guard in preHandler, and sends its headers', async () => {
    const { url } = await start();
    expect((await fetch(`${url}/salaries`)).status).toBe(401);

    const admitted = await fetch(`${url}/salaries`, { headers: { 'x-staff': 'yes' } });
    expect([await admitted.json(), admitted.headers.get('x-guarded')]).toEqual(['secret', 'yes']);
  });

  it("leaves other requests to the server's wildcards and parsers", async () => {
    const { send } = await start();
    expect(await send('GET', '/elsewhere')).toBe('a page');
    expect(await send('OPTIONS', '/elsewhere')).toBe('options');
    expect(await send('POST', '/own', '{"name":"Ada"}')).toBe('Ada');
    expect(JSON.parse(await send('POST', '/nowhere', '{}')).statusCode).toBe(404);
  });

  it("gets JSON, a webhook's original bytes, and an upload beyond Fastify's limit", async () => {
    const { send } = await start();
    const spaced = '{ "name" :  "Ada" }';
    expect(await send('POST', '/greetings', spaced)).toBe('"Hello, Ada"');
    expect(JSON.parse(await send('POST', '/signed', spaced))).toBe(spaced);
    expect(await send('PUT', '/file', Buffer.alloc(2_000_000))).toBe('2000000');
  });
});
