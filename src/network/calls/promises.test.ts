import { afterEach, expect, it } from 'vitest';
import { steadyHost } from '../../foundation/host/testing/index.ts';
import { contextFromHeaders, runInContext } from './context.ts';
import { CallsFixture, rejectionOf } from './testing/stage.ts';

/** Tests over real sockets what the architecture promises about deadlines and retries. */

const stage = new CallsFixture(steadyHost());
const { clock, random } = stage.host;

afterEach(() => stage.clear());

/** Starts two instances that share a handler, and records the headers of their requests. */
async function startInstances(handle) {
  const heard = [];
  const start = () =>
    stage.http((request, response) => {
      heard.push(request.headers);
      handle(request, response);
    });
  return { heard, calls: stage.calls([await start(), await start()]) };
}

const failing = (_, response) => response.writeHead(503).end();
const whileHandling = (headers, work) => runInContext(contextFromHeaders(headers, clock, random), work);

it.each([
  ['GET', undefined, 2],
  ['PUT', undefined, 1],
  ['DELETE', undefined, 1],
  ['PUT', true, 2],
  ['POST', undefined, 1],
  ['PATCH', undefined, 1],
  ['POST', true, 2],
  ['GET', false, 1],
])(
  'after a lost connection, a %s with idempotent %s is sent %i times',
  async (method, idempotent, count) => {
    const { calls, heard } = await startInstances((request) => request.socket.destroy());

    await rejectionOf(calls.request('a', { method, path: '/', idempotent, timeoutMs: 60_000 }));

    expect(heard).toHaveLength(count);
  },
);

it('marks a retry, and does not retry while it handles one', async () => {
  const { calls, heard } = await startInstances(failing);
  const call = () => calls.request('a', { path: '/', timeoutMs: 60_000 });
  await call();
  const [first, retry] = heard.splice(0);
  expect([first['x-holdfast-attempt'], retry['x-holdfast-attempt']]).toEqual([undefined, '2']);

  await whileHandling(retry, call);

  expect(heard).toHaveLength(1);
});

it('ends a call by the deadline of the request that it serves, and passes on no later one', async () => {
  const { calls, heard } = await startInstances(() => {});
  const startMs = clock.nowMs();

  const call = () => calls.request('a', { method: 'POST', path: '/', timeoutMs: 2_000 });
  const error = await rejectionOf(whileHandling({ 'x-holdfast-timeout-ms': '300' }, call));

  expect(error.code).toBe('deadline_exceeded');
  expect(clock.nowMs() - startMs).toBeLessThan(400);
  expect(Number(heard[0]['x-holdfast-timeout-ms'])).toBeLessThanOrEqual(300);
});
