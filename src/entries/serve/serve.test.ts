import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClient } from '@connectrpc/connect';
import express from 'express';
import { expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import * as z from 'zod';
import { defineApi, implement } from '../../application/api/index.ts';
import { defineJob } from '../../application/jobs/index.ts';
import { defineService } from '../../application/service/index.ts';
import { Health } from '../../network/grpc/index.ts';
import { hostedServicesPath, localServeSocketPath } from '../../operations/control/index.ts';
import { listDataClaims } from '../../storage/data-folder/index.ts';
import { listening, serveForTest } from './testing/embedded.ts';

const Name = z.object({ name: z.string() });
const Greeter = defineApi('greeter', {
  greet: { http: 'POST /greetings', input: Name, output: z.string() },
  secret: { output: z.string(), callers: ['friend'] },
});
const greeter = implement(Greeter, {
  handlers: {
    greet({ name }, { request, response }) {
      response.cookie('a', '1');
      response.cookie('b', '2');
      return `Hello, ${name}, from ${request.headers['x-forwarded-for']}`;
    },
    secret: () => 'the secret',
  },
});

it('serves its routes inside Express, also behind a body parser, and leaves the rest', async () => {
  const holdfast = await serveForTest([greeter]);
  const app = express().use(express.json()).use(holdfast.listener);
  const url = await listening(app.get('/health', (_, response) => response.send('of Express')));

  for (const type of ['application/json', 'text/plain']) {
    const init = { method: 'POST', headers: { 'content-type': type }, body: '{"name":"Ada"}' };
    const response = await fetch(`${url}/greetings`, init);
    expect(await response.json()).toBe('Hello, Ada, from 127.0.0.1');
    expect(response.headers.getSetCookie()).toHaveLength(2);
  }
  expect(await (await fetch(`${url}/health`)).text()).toBe('of Express');
});

it("keeps the other server's middleware from compressing a stream", async () => {
  const Counter = defineApi('counter', { count: { http: 'GET /count', stream: z.int() } });
  const counter = implement(Counter, {
    handlers: {
      async *count() {
        yield 1;
      },
    },
  });
  const holdfast = await serveForTest([counter]);
  const response = await fetch(`${await listening(express().use(holdfast.listener))}/count`);

  expect(response.headers.get('cache-control')).toMatch(/\w, no-transform$/);
  expect(await response.text()).toContain('data: 1');
});

it('carries gRPC calls and streams between its services', async () => {
  const patient = defineService({ name: 'patient', grpc: () => [] });
  const Doctor = defineApi('doctor', { check: { output: z.int() }, watch: { output: z.int() } });
  const healthOf = (calls) => createClient(Health, calls.transport('patient'));
  const doctor = implement(Doctor, {
    handlers: {
      check: async (_, { calls }) => (await healthOf(calls).check({})).status,
      async watch(_, { calls }) {
        const left = new AbortController();
        for await (const { status } of healthOf(calls).watch({}, { signal: left.signal })) {
          left.abort();
          return status;
        }
      },
    },
  });
  const client = (await serveForTest([patient, doctor])).client(Doctor);

  const serving = 1;
  expect(await client.check()).toBe(serving);
  expect(await client.watch()).toBe(serving);
});

it('is a whole server by itself, and responds 503 once it has stopped', async () => {
  const holdfast = await serveForTest([greeter]);
  const url = await listening(holdfast.listener);
  expect((await fetch(`${url}/ready`)).status).toBe(200);
  expect((await fetch(`${url}/greeter/secret`, { method: 'POST' })).status).toBe(404);

  await holdfast.stop();
  expect((await fetch(`${url}/ready`)).status).toBe(503);
});

it("admits an operator only with the cluster key, or with the token in its data folder's claim", async () => {
  const dataFolder = mkdtempSync(join(tmpdir(), 'holdfast-serve-'));
  onTestFinished(() => rmSync(dataFolder, { recursive: true }));
  const { listener, upgrade } = await serveForTest([greeter], { dataFolder });
  const servicesUrl = (await listening(listener, upgrade)) + hostedServicesPath;

  expect.soft((await fetch(servicesUrl)).status).toBe(401);
  const tunnel = new WebSocket(`${servicesUrl}/greeter?caller=friend`);
  onTestFinished(() => tunnel.terminate());
  await expect.soft(once(tunnel, 'open')).rejects.toThrow('401');

  const [{ operatorAddress }] = listDataClaims(dataFolder);
  const [, socketName, token] = operatorAddress.split(':');
  async function statusOf(method, path, key) {
    const socketPath = localServeSocketPath(socketName);
    const sent = request({ socketPath, method, path, headers: { 'x-holdfast-key': key }, agent: false });
    const [{ statusCode, socket }] = await once(sent.end(), method === 'CONNECT' ? 'connect' : 'response');
    socket.destroy();
    return statusCode;
  }

  expect([
    await statusOf('GET', '/status', token),
    await statusOf('GET', '/status', 'wrong'),
    await statusOf('CONNECT', 'greeter', 'wrong'),
  ]).toEqual([200, 401, 401]);
});

it('runs a job that the other server enqueues, and gives it typed clients', async () => {
  const Welcome = defineJob('welcome', Name);
  const { promise: welcomed, resolve } = Promise.withResolvers();
  const mailer = implement(defineApi('mailer', { ping: {} }), {
    jobs: { welcome: { on: Welcome, effect: ({ payload }) => resolve(payload) } },
    handlers: { ping() {} },
  });
  const holdfast = await serveForTest([greeter, mailer]);

  await holdfast.database('mailer').enqueue(Welcome, { name: 'Ada' });
  expect(await welcomed).toEqual({ name: 'Ada' });
  expect(await holdfast.client(Greeter).secret()).toBe('the secret');
});

it('holds a list of callers, over HTTP and over a link', async () => {
  const callerNamed = (name) => {
    const Api = defineApi(name, { ask: { output: z.string() } });
    const handlers = { ask: (_, { greeter }) => greeter.secret().catch(({ code }) => code) };
    return { Api, service: implement(Api, { uses: { greeter: Greeter }, handlers }) };
  };
  const [friend, stranger] = [callerNamed('friend'), callerNamed('stranger')];
  const holdfast = await serveForTest([greeter, friend.service, stranger.service]);

  // The first calls use HTTP, while the persistent connection between the services is being opened.
  for (let round = 0; round < 20; round++) {
    expect(await holdfast.client(friend.Api).ask()).toBe('the secret');
    expect(await holdfast.client(stranger.Api).ask()).toBe('permission_denied');
  }
});

it('lets a service call another while both start', async () => {
  const early = implement(defineApi('early', { state: { output: z.string() } }), {
    uses: { greeter: Greeter },
    start: ({ greeter }) => greeter.greet({ name: 'Ada' }),
    handlers: { state: (_, { state }) => state },
  });
  const holdfast = await serveForTest([early, greeter]);
  expect(await holdfast.client(early.api).state()).toMatch(/^Hello, Ada/);
});

it('refuses a service whose instances must reach each other, and stops the others', async () => {
  let hasStopped = false;
  const plain = defineService({
    name: 'plain',
    http: (app) => void app.addHook('onClose', async () => (hasStopped = true)),
  });
  const replica = defineService({
    name: 'replica',
    http: (_app, { acceptConnections }) => acceptConnections(Buffer.from('own'), () => {}),
  });

  await expect(serveForTest([plain, replica])).rejects.toThrow(/replica cannot start: .*acceptConnections/);
  expect(hasStopped).toBe(true);
});
