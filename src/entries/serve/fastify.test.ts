import { buffer } from 'node:stream/consumers';
import { fastify } from 'fastify';
import { describe, expect, it, onTestFinished } from 'vitest';
import * as z from 'zod';
import { defineApi, implement } from '../../application/api/index.ts';
import { defineService } from '../../application/service/index.ts';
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

describe('a guard by route', () => {
  const Staff = defineApi('staff', {
    salaries: { http: 'GET /admin/salaries', output: z.string() },
    person: { http: 'GET /admin/:name', input: Name, output: z.string() },
    hours: { http: 'GET /hours', output: z.string() },
  });
  const handlers = { salaries: () => 'secret', person: () => 'secret', hours: () => 'open' };
  const plain = defineService({
    name: 'plain',
    http(app) {
      app.get('/', () => 'home');
      app.get('/admin/:name', () => 'secret');
      app.get('/files/*', () => 'a file');
      app.register(async (scope) => scope.get('/', () => 'secret'), { prefix: '/admin/all/reports' });
      app.get('/admin/keys/:name', { constraints: { version: '1.0.0' } }, () => 'secret');
    },
  });

  async function start(routerOptions = {}) {
    const app = fastify({ routerOptions });
    app.addHook('onRequest', async ({ routeOptions: { url = '' }, params }, reply) => {
      reply.header('x-route', params.name ? `${url} ${params.name}` : url);
      if (url.includes('/admin/')) return reply.code(401).send();
    });
    await app.register((await serveForTest([implement(Staff, { handlers }), plain])).fastify);
    app.get('/*', () => 'a page');
    app.get('/admin/help', () => 'help');
    onTestFinished(() => app.close());

    const url = await app.listen({ host: '127.0.0.1', port: 0 });
    return async (path, method = 'GET', sent = {}) => {
      const { status, headers } = await fetch(url + path, { method, headers: sent });
      return `${status} ${headers.get('x-route')}`;
    };
  }

  it.each([{}, { ignoreTrailingSlash: true }])('sees the path of each route with %o', async (options) => {
    const send = await start(options);

    expect(await send('/admin/salaries')).toBe('401 /admin/salaries');
    expect(await send('/admin/salaries', 'HEAD')).toBe('401 /admin/salaries');
    expect(await send('/admin/ada')).toBe('401 /admin/:name ada');
    expect(await send('/hours')).toBe('200 /hours');
    expect(await send('/plain/admin/ada')).toBe('401 /plain/admin/:name ada');
    expect(await send('/plain/files/a/b')).toBe('200 /plain/files/*');
    expect(await send('/plain/')).toBe('200 /plain/');
    expect(await send('/plain/nothing')).toBe('404 /plain/*');
    expect(await send('/elsewhere')).toBe('200 /*');
  });

  it("is not avoided by a slash behind the root of a service's plugin", async () => {
    const send = await start();

    for (const path of ['/plain/admin/all/reports', '/plain/admin/all/reports/']) {
      expect(await send(path)).toBe(`401 ${path}`);
      expect(await send(path, 'HEAD')).toBe(`401 ${path}`);
    }
  });

  it('is not avoided by a long value in a route that has a version', async () => {
    const send = await start();
    const get = (name) => send(`/plain/admin/keys/${name}`, 'GET', { 'accept-version': '1.x' });

    expect(await get('ada')).toMatch(/^401 /);
    expect(await get('a'.repeat(150))).toMatch(/^(404|414) /);
  });

  it("is not avoided by a value beyond the server's maxParamLength", async () => {
    const long = 'a'.repeat(150);
    const send = await start();
    const sendToLenient = await start({ maxParamLength: 200 });

    for (const path of [`/admin/${long}`, `/plain/admin/${long}`]) {
      expect(await send(path)).toMatch(/^(404|414) /);
      expect(await sendToLenient(path)).toMatch(/^401 /);
    }
  });
});

it('is mounted in a scope whose prefix all its routes have', async () => {
  const Hours = defineApi(
    'hours',
    { list: { http: 'GET /hours', output: z.string() } },
    { prefix: '/api' },
  );
  const holdfast = await serveForTest([implement(Hours, { handlers: { list: () => 'open' } })]);
  const guarded = async (scope) => {
    scope.addHook(
      'onRequest',
      async (request, reply) => void reply.header('x-route', request.routeOptions.url),
    );
    await scope.register(holdfast.fastify);
  };
  const app = fastify().register(guarded, { prefix: '/api' });
  onTestFinished(() => app.close());

  const response = await fetch(`${await app.listen({ host: '127.0.0.1', port: 0 })}/api/hours`);
  expect([await response.json(), response.headers.get('x-route')]).toEqual(['open', '/api/hours']);
});

it('refuses a prefix that a route lacks', async () => {
  const app = fastify().register((await serveForTest([office])).fastify, { prefix: '/api' });
  await expect(app.ready()).rejects.toThrow('cannot be registered under the prefix /api');
});

it("hides Holdfast's own endpoints from the server's Swagger, and no others", async () => {
  const app = fastify();
  onTestFinished(() => app.close());
  const hidden = new Set();
  app.addHook('onRoute', ({ url, schema }) => void (schema?.hide && hidden.add(url)));

  await app.register((await serveForTest([office])).fastify);
  expect([...hidden]).toEqual(['/_holdfast/*']);
});
