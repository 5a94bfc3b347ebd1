import { on, once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { afterEach, expect, it } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { createCalls } from './calls.ts';
import { fixedDiscovery, instanceAt } from './discovery.ts';

/** The default response delay, which the request path can override. */
const answersAfterMs = 100;

/** A server on a worker thread, so that it responds while this thread is blocked. It reports each request. */
const program = `
  const { createServer } = require('node:http');
  const { parentPort } = require('node:worker_threads');
  const server = createServer(({ url }, response) => {
    parentPort.postMessage(url);
    setTimeout(() => response.end('ok'), Number(url.slice(1) || ${answersAfterMs}));
  });
  server.listen(0, '127.0.0.1', () => parentPort.postMessage(server.address().port));
`;

const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function callsToThread() {
  const worker = new Worker(program, { eval: true });
  cleanups.push(() => worker.terminate());
  const [port] = await once(worker, 'message');
  const messages = on(worker, 'message');
  const address = `http://127.0.0.1:${port}`;
  const discovery = fixedDiscovery({ a: [instanceAt('a', address)] });
  const calls = createCalls({ host: nodeHost({ faultsAllowed: false }), discovery });
  cleanups.push(() => calls.close());
  const received = async (count: number): Promise<void> => {
    for (let number = 1; number <= count; number++) await messages.next();
  };
  await calls.request('a', { path: '/' });
  await received(1);
  return { calls, received };
}

/**
 * Blocks this thread, as a long computation or a GC pause does. It starts in the phase after which the event
 * loop runs its timers before it polls its sockets.
 */
async function standStill(ms: number): Promise<void> {
  await setImmediate();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

it('reads responses that arrived during a process pause before it applies deadlines', async () => {
  const { calls, received } = await callsToThread();
  const answers = Array.from({ length: 20 }, () => calls.request('a', { path: '/', timeoutMs: 300 }));
  await received(20);
  // The deadlines pass while the thread is blocked.
  await standStill(500);
  expect((await Promise.all(answers)).map(({ status }) => status)).toEqual(Array(20).fill(200));
});

it('times out a call after a process pause if no response has arrived', async () => {
  const { calls, received } = await callsToThread();
  // The response is delayed enough that it cannot arrive even on a busy machine.
  const call = calls.request('a', { path: '/5000', timeoutMs: 50 });
  await received(1);
  await standStill(60);
  await expect(call).rejects.toMatchObject({ code: 'deadline_exceeded' });
});
