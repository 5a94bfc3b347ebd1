import { execSync, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import http2 from 'node:http2';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import * as z from 'zod';
import { defineApi, implement } from '../../application/api/index.ts';
import { defineService, startService } from '../../application/service/index.ts';
import { defineSaga } from '../../application/transactions/index.ts';
import { simulate as simulateIn } from '../../operations/scenario/index.ts';
import { createSimulation } from '../simulator/index.ts';

const reportFolder = mkdtempSync(join(tmpdir(), 'holdfast-pages-'));
afterAll(() => rmSync(reportFolder, { recursive: true }));
const simulate = (options) => simulateIn({ reportFolder, ...options });

/** A counter service. Without an idempotency key, a repeated `add` takes effect twice. */
function counter(terms) {
  const api = defineApi('counter', { add: { input: z.string(), ...terms } });
  const add = (_id, { tx, database }) => (tx ?? database).insertInto('adds').values({ n: 1 }).execute();
  const database = { migrations: ['CREATE TABLE adds (n INTEGER)'] };
  return {
    services: [implement(api, { database, handlers: { add } })],
    workload: ({ client }) => Promise.allSettled([client(api).add('a'), client(api).add('b')]),
    invariant: async (simulated) =>
      (await simulated.database('counter').selectFrom('adds').selectAll().execute()).length <= 2,
  };
}

const serving = (handler) => ({
  services: [
    defineService({ name: 'a', http: (app, context) => void app.get('/', () => handler(context)) }),
  ],
  workload: ({ request }) => request('a', { path: '/' }),
  invariant: () => true,
  faults: [],
  seeds: 1,
});

it('lets a workload upload, download and read a stream', async () => {
  const terms = { bytesMax: 100 };
  const api = defineApi(
    'media',
    {
      put: { http: 'PUT /file', upload: terms, output: z.string() },
      get: { http: 'GET /file', download: terms },
      count: { http: 'GET /count', input: z.object({ to: z.int() }), stream: z.int() },
      search: { abortable: true, output: z.string() },
    },
    { prefix: '/media' },
  );
  const handlers = {
    put: async (_, { file }) => String(await file.bytes()),
    get: () => ({ type: 'text/plain', body: 'down' }),
    async *count({ to }) {
      for (let n = 1; n <= to; n++) yield n;
    },
    search: () => 'found',
  };
  const results: unknown[] = [];
  const workload = async ({ client }) => {
    const { put, get, count, search } = client(api);
    results.push(await put(undefined, { file: new Blob(['up']) }), await (await get()).text());
    results.push(await Array.fromAsync(count({ to: 2 })), await search());
  };
  const services = [implement(api, { handlers })];
  await simulate({ services, workload, invariant: () => true, faults: [], seeds: 1 });
  expect(results).toEqual(['up', 'down', [1, 2], 'found']);
});

it('passes correct services, the same way for the same seeds', async () => {
  const options = { ...counter({ idempotencyKey: (id) => id }), seeds: 20 };
  const summary = await simulate(options);
  expect(Object.keys(summary.faults).length).toBeGreaterThan(3);
  expect(await simulate(options)).toEqual(summary);
});

it('gives the same trace for the handshakes of a WebSocket client that was loaded before', async () => {
  const workload = ({ address }) => once(new WebSocket(address('a')), 'error');
  const options = { ...serving(() => ({})), workload };
  expect(await simulate(options)).toEqual(await simulate(options));
});

it('reduces a failure to one fault, writes its page, and replays it from its seed', async () => {
  const options = counter({ idempotent: true });
  const failure = await simulate(options).catch((error) => error);
  expect(failure.message).toMatch(/^Seed \d+ fails: The invariant returned false.*\n! .*Replay it/s);
  expect(failure.faults).toHaveLength(1);
  expect(readFileSync(failure.page, 'utf8')).toMatch(
    /class="request right".*POST \/rpc\/add.*insert into/s,
  );
  await expect(simulate({ ...options, seed: failure.seed })).rejects.toThrow(failure.message);
});

it('finds a repeated effect with duplicates as the only kind of fault', async () => {
  const failure = await simulate({ ...counter({ idempotent: true }), faults: ['duplicate'] }).catch(
    (error) => error,
  );
  expect(failure.faults).toEqual([expect.stringContaining('will send POST /rpc/add again')]);
});

it.each([
  ['connected to api.example.com:443', () => fetch('https://api.example.com/').catch(() => {})],
  ['connected to example.com:443', () => fetch('https://example.com/').catch(() => {})],
  ['used HTTP/2 over TLS', () => http2.connect('https://api.example.com')],
  ['used fs.cp', () => cp(import.meta.filename, join(reportFolder, 'copy'))],
  ['used the real network', () => createSocket('udp4').send('x', 9, '127.0.0.1')],
  ['started a process', () => spawn('true')],
  ['started a process', () => execSync('true')],
])('ends the run, and names the line, when code %s', async (what, handler) => {
  const { message } = await simulate(serving(handler)).catch((error) => error);
  expect(message).toMatch(/^The code left the simulation at .*simulate.test.ts:\d+:\d+: /);
  expect(message).toContain(`: it ${what}.`);
});

const webhooks = (targetOf) => {
  const api = defineApi('hooks', { ping: { input: z.object({ url: z.url() }), output: z.boolean() } });
  const ping = ({ url }) =>
    fetch(targetOf(url)).then(
      ({ ok }) => ok,
      () => false,
    );
  return { services: [implement(api, { handlers: { ping } })], faults: [], seeds: 1 };
};

it('refuses the connection to a generated URL, and reports the run as incomplete', async () => {
  const { result, untested } = await simulate(webhooks((url) => url));
  expect(result).toBe('incomplete');
  expect(untested).toMatchObject([{ subject: 'example.com' }]);
});

it('sends a generated URL to its stand-in', async () => {
  const externals = { 'https://example.com': () => new Response() };
  expect((await simulate({ ...webhooks((url) => url), externals })).result).toBe('passed');
});

it('ends a run with generated calls at any other host', async () => {
  await expect(simulate(webhooks(() => 'https://api.example.com'))).rejects.toThrow('left the simulation');
});

it('never connects to a real server on loopback', async () => {
  let connections = 0;
  const server = createServer(() => connections++).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await expect(simulate(serving(() => connect(port, '127.0.0.1')))).rejects.toThrow(
    `connected to 127.0.0.1:${port}`,
  );
  await new Promise((resolve) => server.close(resolve));
  expect(connections).toBe(0);
});

it('never writes to a real connection that was opened before', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const socket = connect(server.address().port, '127.0.0.1');
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(socket, 'connect')]);
  const received = text(accepted);
  await expect(simulate(serving(() => socket.write('x')))).rejects.toThrow(
    /test.ts:\d+:\d+: it wrote to a real connection/,
  );
  socket.destroy();
  expect(await received).toBe('');
  server.close();
});

it.each([
  ['an uncaught exception', () => setTimeout(() => JSON.parse('{'), 10)],
  ['an unhandled rejection', () => Promise.resolve().then(() => JSON.parse('{'))],
])('fails the seed on %s in a service', async (_, start) => {
  const run = simulate(serving(() => void start() ?? {}));
  await expect(run).rejects.toMatchObject({ seed: 1, cause: { name: 'SyntaxError' } });
});

it('fails with the most common error when every call fails, unless that is allowed', async () => {
  const api = defineApi('users', { add: { errors: { taken: z.null() } }, find: {} });
  const options = (add) => ({
    services: [implement(api, { handlers: { add, find: () => undefined.name } })],
    workload: ({ client }) =>
      Promise.allSettled([client(api).add(), client(api).find(), client(api).find()]),
    invariant: () => true,
    faults: [],
    seeds: 2,
  });
  const broken = options(() => undefined.name);
  await expect(simulate(broken)).rejects.toThrow(
    /tested nothing.*most common one is users.find: .*Cannot read/s,
  );
  expect((await simulate({ ...broken, allowOnlyErrors: true })).seeds).toBe(2);
  expect(await simulate(options((_, { fail }) => Promise.reject(fail('taken', null))))).toMatchObject({
    outcomes: { 'users.add': { taken: 2 }, 'users.find': { internal: 4 } },
    warnings: ['users.add never succeeded: taken 2.', 'users.find never succeeded: internal 4.'],
  });
});

it('gives each instance of a module its own variables, and loses them in a crash', async () => {
  const incarnations = [];
  await simulate({
    services: [new URL('./testing/fixtures/memory.ts', import.meta.url)],
    faults: ['crash'],
    seeds: 12,
    async workload({ request, sleep }) {
      const responses = [];
      for (let id = 0; id < 40; id++) {
        await request('memory', { method: 'POST', path: `/${id}` }).then(
          (response) => responses.push(response.json()),
          () => {},
        );
        await sleep(400);
      }
      incarnations.push([
        ...Map.groupBy(responses, ({ instance, startedAt }) => `${instance} ${startedAt}`).values(),
      ]);
    },
    invariant: () => true,
  });
  expect(Math.max(...incarnations.map(({ length }) => length))).toBeGreaterThan(2);
  for (const responses of incarnations.flat()) {
    expect(responses.map(({ count, size }) => [count, size])).toEqual(
      responses.map((_, index) => [index + 1, index + 1]),
    );
  }
});

it('injects delays, outages, refusals, errors and lost responses into an outside API', async () => {
  const seen = new Set();
  const origin = 'https://pay.example.com';
  await simulate({
    ...serving(() => ({})),
    externals: { [origin]: () => new Response('paid') },
    faults: ['external'],
    seeds: 12,
    async workload({ received }) {
      for (let count = 0; count < 40; count++) {
        const [before, startMs] = [received(origin).length, Date.now()];
        const status = await fetch(origin, { method: 'POST' }).then(
          ({ status }) => status,
          () => 'reset',
        );
        const [isSlow, isApplied] = [Date.now() - startMs > 100, received(origin).length > before];
        seen.add(`${status}${isSlow ? ' slow' : ''}${isApplied ? ' applied' : ''}`);
      }
    },
  });
  expect([...seen].sort()).toEqual([
    '200 applied',
    '200 slow applied',
    '429',
    '500',
    'reset',
    'reset applied',
  ]);
});

it('refuses bad options, and startService refuses a simulated host', async () => {
  const options = serving(() => ({}));
  await expect(simulate({ ...options, seeds: 0 })).rejects.toThrow('seeds must be a whole number');
  await expect(simulate({ ...options, faults: ['flood'] })).rejects.toThrow('There is no fault flood');
  await expect(simulate({ ...options, services: ['./nope.ts'] })).rejects.toThrow(
    'There is no file ./nope.ts',
  );
  await expect(simulate({ ...options, externals: { 'pay.example.com': fetch } })).rejects.toThrow(
    'externals must map',
  );
  const host = createSimulation({ seed: 1 }).host('a');
  await expect(startService(options.services[0], { host })).rejects.toThrow('use simulate()');
});

it('runs a 30-day timer, and a step that keeps failing becomes stuck until it is retried', async () => {
  let isBroken = true;
  const run = () => (isBroken ? Promise.reject(new Error('The printer is on fire.')) : 'printed');
  const saga = defineSaga('print')
    .sleep('month', 30 * 86_400_000)
    .step('print', { run, pivot: true });
  const api = defineApi('office', { start: { output: z.string() } });
  const office = implement(api, {
    sagas: { saga },
    handlers: { start: (_, { sagas }) => sagas.saga.start() },
  });
  const workload = async ({ client, request, sleep, skip }) => {
    const headers = { 'x-holdfast-key': 'simulated-cluster-key' };
    const send = async (method, path) =>
      (await request('office', { method, path: `/_holdfast/transactions${path}`, headers })).json();
    const id = await client(api).start();
    await sleep(1_000);
    skip(30 * 86_400_000);
    await sleep(90_000);
    const waiting = await client(api).start();
    const [first, second] = await send('GET', '');
    expect(first).toMatchObject({ id, state: 'stuck', steps: [{}, { error: 'The printer is on fire.' }] });
    expect(second.id).toBe(waiting);
    expect(await send('POST', `/${id}/cancel`)).toMatchObject({ error: { code: 'aborted' } });
    isBroken = false;
    await send('POST', `/${id}/retry`);
    await sleep(100);
    return (await send('GET', `/${id}`)).state;
  };
  await simulate({
    services: [office],
    faults: [],
    seeds: 1,
    workload,
    invariant: ({ result }) => result === 'committed',
  });
});
