import basicAuth from '@fastify/basic-auth';
import rateLimit from '@fastify/rate-limit';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import { defineService, startService } from '../index.ts';

async function start(http, log) {
  const service = await startService(defineService({ name: 'site', http }), {
    host: nodeHost({ faultsAllowed: false }),
    env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' },
    log,
  });
  onTestFinished(() => service.drain(100));
  return (path, headers) => fetch(service.address + path, { headers });
}

const errorWith = (fields) => Object.assign(new Error('key 4242'), fields);

it('@fastify/rate-limit refuses with 429 and Retry-After', async () => {
  const get = await start(async (app) => {
    await app.register(rateLimit, { max: 1, timeWindow: '1 hour' });
    app.get('/search', () => 'results');
  });
  expect((await get('/search')).status).toBe(200);

  const limited = await get('/search');
  expect(limited.status).toBe(429);
  expect(Number(limited.headers.get('retry-after'))).toBeGreaterThan(0);
  expect((await limited.json()).error).toEqual({
    code: 'resource_exhausted',
    message: 'Too Many Requests',
  });
});

it('@fastify/basic-auth asks for the password again', async () => {
  const get = await start(async (app) => {
    const validate = async (_name, password) => {
      if (password !== 'right') throw new Error('key 4242');
    };
    await app.register(basicAuth, { validate, authenticate: true });
    app.get('/admin', { onRequest: app.basicAuth }, () => 'settings');
  });
  const signIn = (password) => get('/admin', { authorization: `Basic ${btoa(`ada:${password}`)}` });

  const refused = await signIn('wrong');
  expect([refused.status, (await refused.json()).error.message]).toEqual([401, 'Unauthorized']);
  expect(refused.headers.get('www-authenticate')).toMatch(/^Basic/);
  expect((await get('/admin')).status).toBe(401);
  expect((await signIn('right')).status).toBe(200);
});

it.each([
  ['onRequest', { statusCode: 401 }, 401, 'Unauthorized'],
  ['preParsing', { statusCode: 499 }, 499, 'The request was refused.'],
  ['preValidation', { statusCode: 403, expose: false }, 403, 'Forbidden'],
  ['preHandler', { statusCode: 403, expose: true }, 403, 'key 4242'],
  ['preHandler', { statusCode: 503 }, 500, 'The service failed to respond.'],
  ['preHandler', {}, 500, 'The service failed to respond.'],
])('an error of the hook %s with %o gives %i', async (hook, fields, status, message) => {
  const get = await start((app) => {
    app.addHook(hook, () => Promise.reject(errorWith(fields)));
    app.get('/page', () => 'a page');
  });

  const response = await get('/page');
  expect([response.status, (await response.json()).error.message]).toEqual([status, message]);
});

it('a handler behind a hook does not pass on the status of an SDK', async () => {
  const error = errorWith({ statusCode: 401 });
  const get = await start((app) => {
    app.addHook('preHandler', async () => {});
    app.get('/thrown', () => {
      throw error;
    });
    app.get('/sent', (_request, reply) => void setImmediate(() => reply.send(error)));
  });

  expect([(await get('/thrown')).status, (await get('/sent')).status]).toEqual([500, 500]);
});

it('the message that a client does not get is logged at the level debug', async () => {
  const lines = [];
  const log = createLogger({ format: 'text', level: 'debug', write: (line) => lines.push(line) });
  const onRequest = () => Promise.reject(errorWith({ statusCode: 401 }));
  const get = await start((app) => void app.get('/page', { onRequest }, () => 'a page'), log);

  expect((await get('/page')).status).toBe(401);
  expect(lines.join('')).toContain('key 4242');
});
