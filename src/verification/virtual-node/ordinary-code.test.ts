import crypto, { scrypt } from 'node:crypto';
import dns from 'node:dns';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import http from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import timers from 'node:timers/promises';
import { promisify } from 'node:util';
import zlib from 'node:zlib';
import express from 'express';
import Fastify from 'fastify';
import { expect, it } from 'vitest';
import { WebSocketServer, WebSocket as WsSocket } from 'ws';
import { createSigningKey, KeySet, TokenIssuer } from '../../network/identity/index.ts';
import { runHandlerInSimulatedService } from './testing/observe.ts';

// Copies made before the simulation starts, as libraries make them.
const [hash, gzip, gunzip] = [promisify(scrypt), promisify(zlib.gzip), promisify(zlib.gunzip)];
const { setTimeout: copiedSetTimeout } = globalThis;

const listening = async (server) => {
  await once(server.listen(0), 'listening');
  return `127.0.0.1:${server.address().port}`;
};

it('runs every kind of timer on virtual time', async () => {
  const [seen] = await runHandlerInSimulatedService(async () => {
    const elapsed = async (wait) => {
      const [wall, monotonic, precise] = [Date.now(), performance.now(), process.hrtime.bigint()];
      await wait();
      const all = [
        Date.parse(new Date().toISOString()) - wall,
        performance.now() - monotonic,
        Number(process.hrtime.bigint() - precise) / 1e6,
      ];
      return [...new Set(all.map(Math.round))].join();
    };
    const order = [];
    clearTimeout(setTimeout(() => order.push('cleared'), 1));
    clearImmediate(setImmediate(() => order.push('cleared')));
    setTimeout(() => order.push('timeout'), 0);
    setImmediate(() => order.push('immediate'));
    process.nextTick(() => order.push('tick'));
    return {
      year: new Date().getUTCFullYear(),
      copied: await elapsed(() => new Promise((resolve) => copiedSetTimeout(resolve, 20_000))),
      promise: await elapsed(() => timers.setTimeout(3_000)),
      signal: await elapsed(() => once(AbortSignal.timeout(4_000), 'abort')),
      interval: await elapsed(async () => {
        let count = 0;
        for await (const _ of timers.setInterval(1_000)) if (++count === 5) break;
      }),
      refreshed: await elapsed(async () => {
        const { promise, resolve } = Promise.withResolvers();
        const timer = setTimeout(resolve, 1_000);
        await timers.setTimeout(600);
        timer.refresh();
        await promise;
      }),
      order,
    };
  });
  expect(seen).toEqual({
    year: 2030,
    copied: '20000',
    promise: '3000',
    signal: '4000',
    interval: '5000',
    refreshed: '1600',
    order: ['tick', 'immediate', 'timeout'],
  });
});

it('shows virtual time in Intl and Temporal, and compiles WebAssembly', async () => {
  const seen = await runHandlerInSimulatedService(async () => {
    await WebAssembly.compile(Buffer.from('0061736d01000000', 'hex'));
    const year = new Intl.DateTimeFormat('en', { year: 'numeric', timeZone: 'UTC' });
    return [year.format(), year.formatToParts()[0].value, String(Temporal.Now.plainDateISO('UTC'))];
  });
  expect(seen).toEqual([['2030', '2030', '2030-01-01']]);
});

it('ends loops that wait for the clock', async () => {
  const seen = await runHandlerInSimulatedService(async () => {
    for (const endMs = Date.now() + 50; Date.now() < endMs;);
    let isDue = false;
    setTimeout(() => (isDue = true), 50);
    while (!isDue) await timers.setImmediate();
    return 'done';
  });
  expect(seen).toEqual(['done']);
});

it('takes random values and generated keys from the seed', async () => {
  const { subtle } = globalThis.crypto;
  const exported = async (algorithm, usages) => {
    const made = await subtle.generateKey(algorithm, true, usages);
    return subtle.exportKey('jwk', made.privateKey ?? made);
  };
  const draw = async ({ host }) => {
    const rsa = await promisify(crypto.generateKeyPair)('rsa', { modulusLength: 1_024 });
    const signature = crypto.sign('sha256', Buffer.from('x'), rsa.privateKey);
    const issuer = new TokenIssuer('a', new KeySet([await createSigningKey()]), host.clock);
    return [
      crypto.verify('sha256', Buffer.from('x'), rsa.publicKey, signature) && signature.toString('hex'),
      Math.random(),
      crypto.randomUUID(),
      globalThis.crypto.randomUUID(),
      crypto.randomInt(1e9),
      (await promisify(crypto.randomBytes)(8)).toString('hex'),
      crypto.getRandomValues(new Uint32Array(2)).join(),
      crypto.createECDH('prime256v1').generateKeys('hex'),
      (await exported({ name: 'ECDSA', namedCurve: 'P-256' }, ['sign', 'verify'])).d,
      (await exported({ name: 'AES-GCM', length: 256 }, ['encrypt'])).k,
      await issuer.issue({ user: 'ada', audience: 'a', lifetimeMs: 1_000 }),
    ];
  };
  const [first, second] = await runHandlerInSimulatedService(draw, { seeds: 2 });
  expect(first).toHaveLength(11);
  expect(first.filter((value, index) => value === second[index])).toEqual([]);
  expect(await runHandlerInSimulatedService(draw, { seed: 2 })).toEqual([second]);
});

it('runs thread pool tasks, and delivers their results in an order that the seed decides', async () => {
  const work = async () => {
    const order = [];
    const tasks = {
      scrypt: hash('secret', 'salt', 8, { N: 4_096 }).then((key) => key.toString('hex')),
      digest: crypto.subtle
        .digest('SHA-1', Buffer.from('abc'))
        .then((bytes) => Buffer.from(bytes).toString('hex', 0, 4)),
      zlib: gzip('tea'.repeat(50_000))
        .then(gunzip)
        .then(({ length }) => length),
      broken: gunzip(Buffer.from('not gzip')).catch(({ code }) => code),
      file: readFile(import.meta.filename, 'utf8').then((source) => source.slice(0, 6)),
    };
    const results = Object.entries(tasks).map(async ([name, task]) => [
      name,
      await task.finally(() => order.push(name)),
    ]);
    return { results: Object.fromEntries(await Promise.all(results)), order: order.join() };
  };
  const seen = await runHandlerInSimulatedService(work, { seeds: 3 });
  expect(seen[0].results).toEqual({
    scrypt: crypto.scryptSync('secret', 'salt', 8, { N: 4_096 }).toString('hex'),
    digest: 'a9993e36',
    zlib: 150_000,
    broken: 'Z_DATA_ERROR',
    file: 'import',
  });
  expect(new Set(seen.map(({ order }) => order)).size).toBeGreaterThan(1);
  expect(await runHandlerInSimulatedService(work, { seeds: 3 })).toEqual(seen);
});

it('runs Express, Fastify with plugins, HTTP/2 and WebSockets on the simulated network', async () => {
  const [seen] = await runHandlerInSimulatedService(async () => {
    const app = express().use(express.json({ limit: '5mb' }));
    app.post('/', ({ body }, response) => response.json(body.text.length));
    const body = JSON.stringify({ text: 'x'.repeat(2_000_000) });
    const posted = await fetch(`http://${await listening(http.createServer(app))}/`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
    });

    const fastify = Fastify().addHook(
      'onSend',
      async (_request, _reply, payload) => `${payload} with a hook`,
    );
    await fastify.register(async (scope) => scope.get('/', () => 'a plugin'), { prefix: '/p' });
    const [response] = await once(http.get(`${await fastify.listen()}/p`), 'response');

    const streams = http2.createServer((request, reply) => request.pipe(reply));
    const stream = http2.connect(`http://${await listening(streams)}`).request({ ':method': 'POST' });

    const order = [];
    for (const name of ['response', 'data']) stream.once(name, () => order.push(name));

    const server = http.createServer();
    new WebSocketServer({ server }).on('connection', (socket) =>
      socket.on('message', (data) => socket.send(`${data}!`)),
    );
    const address = await listening(server);
    const echo = async (socket) => {
      await once(socket, 'open');
      socket.send('hi');
      return new Promise((resolve) => socket.addEventListener('message', ({ data }) => resolve(data)));
    };
    return [
      await posted.json(),
      await text(response),
      (await text(stream.end('y'.repeat(300_000)))).length,
      order.join(),
      await echo(new WsSocket(`ws://${address}`)),
      await echo(new WebSocket(`ws://${address}`)),
    ];
  });
  expect(seen).toEqual([2_000_000, 'a plugin with a hook', 300_000, 'response,data', 'hi!', 'hi!']);
});

it('serves an origin from externals to fetch and to node:https, with timeouts on virtual time', async () => {
  const pay = async (request) => {
    if (request.url.endsWith('/slow')) await timers.setTimeout(60_000);
    return Response.json({ url: request.url, body: await request.text() }, { status: 201 });
  };
  const call = async () => {
    const fetched = await fetch('https://pay.example.com/charges?a=1', { method: 'POST', body: 'five' });
    const [response] = await once(https.get('https://pay.example.com/balance'), 'response');
    const slow = await fetch('https://pay.example.com/slow', { signal: AbortSignal.timeout(30_000) }).catch(
      ({ name }) => name,
    );
    return [fetched.status, await fetched.json(), JSON.parse(await text(response)).url, slow];
  };
  expect(
    await runHandlerInSimulatedService(call, { externals: { 'https://pay.example.com': pay } }),
  ).toEqual([
    [
      201,
      { url: 'https://pay.example.com/charges?a=1', body: 'five' },
      'https://pay.example.com/balance',
      'TimeoutError',
    ],
  ]);
});

it('leaves code outside the simulation on real time and the real network', async () => {
  const server = http.createServer((_request, response) => response.end('real'));
  const address = await listening(server);
  const before = [Date, Math.random, fetch, process.env];
  const simulated = runHandlerInSimulatedService(() => timers.setTimeout(500_000, 'virtual'));
  const body = await (await fetch(`http://${address}`)).text();
  expect([body, Math.abs(Date.now() - performance.timeOrigin - performance.now()) < 60_000]).toEqual([
    'real',
    true,
  ]);
  expect(await simulated).toEqual(['virtual']);
  expect(
    [Date, Math.random, fetch, process.env].map((each, index) => each === before[index]),
  ).not.toContain(false);
  server.close();
});

it('answers the address queries that a mail library asks', async () => {
  const [seen] = await runHandlerInSimulatedService(async () => {
    const resolver = new dns.Resolver();
    const missing = await dns.promises.resolve6('mail.example').catch(({ code }) => code);
    return [await promisify(resolver.resolve4.bind(resolver))('mail.example'), missing];
  });
  expect(seen).toEqual([['127.0.0.1'], 'ENODATA']);
});
