import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { currentContext } from '../../../network/calls/index.ts';
import { isPortRefused } from '../testing/raw-connection.ts';
import { startUnderTest } from '../testing/service-under-test.ts';

/**
 * Starts a service in which both the fast path and Fastify serve `PUT /notes/:id`, and each response says
 * which did. The response for the id `held` is deferred in the array `held`.
 */
async function start(limits = {}) {
  const held = [];
  const handle = ({ params: { id }, body }, reply) => {
    if (id === 'taken') throw new HoldfastError('already_exists', 'It is taken.');
    const { deadlineMs, traceId } = currentContext();
    const text = JSON.stringify({ by: 'direct', id, body: String(body), deadlineMs, traceId });
    if (id === 'held') held.push(() => reply.send(text));
    else reply.code(201).send(text);
  };
  const http = async (app, context) => {
    app.put('/notes/:id', ({ params }) => ({ by: 'app', id: params.id }));
    await context.serveDirectly([{ method: 'PUT', path: '/notes/:id', handle }]);
  };
  const subject = await startUnderTest({ http }, { limits });
  onTestFinished(subject.stop);
  return { ...subject, held };
}

const next = async (connection) => JSON.parse((await connection.answer()).body);
const head = 'PUT /notes/a HTTP/1.1\r\nHost: test\r\n';

it('serves ordinary requests with their deadline, trace, errors and metrics', async () => {
  const { connect, url } = await start();
  const traceId = 'ab'.repeat(16);
  const headers = [`traceparent: 00-${traceId}-${'1'.repeat(16)}-00`, 'x-holdfast-timeout-ms: 500'];
  const connection = (await connect()).send('PUT', '/notes/a', headers, '"é"');
  const deadlineMs = expect.any(Number);
  expect(await next(connection)).toEqual({ by: 'direct', id: 'a', body: '"é"', deadlineMs, traceId });
  expect(await connection.send('PUT', '/notes/taken').answer()).toMatchObject({
    status: 409,
    body: '{"error":{"code":"already_exists","message":"It is taken."}}',
  });
  expect(await next(connection.send('PUT', '/notes/b'))).toMatchObject({ by: 'direct', id: 'b' });
  const metrics = await (await fetch(url('/metrics'))).text();
  expect(metrics).toMatch(/_count\{.*route="\/notes\/:id".*="201".*\} 2\n/);
});

it.each([
  ['an encoded path', 'PUT /notes/%61 HTTP/1.1\r\nHost: test\r\n\r\n'],
  ['a query', 'PUT /notes/a?b HTTP/1.1\r\nHost: test\r\n\r\n'],
  ['HTTP/1.0', 'PUT /notes/a HTTP/1.0\r\n\r\n'],
  ['a repeated header', `${head}A: 1\r\nA: 2\r\n\r\n`],
  ['chunks', `${head}Transfer-Encoding: chunked\r\n\r\n1\r\n1\r\n0\r\n\r\n`],
  [
    'a compressed body',
    `${head}Content-Encoding: gzip\r\nContent-Length: 21\r\n\r\n${gzipSync('1').toString('latin1')}`,
  ],
])('passes %s to the Fastify app instead of serving it directly', async (_, text) => {
  const connection = (await (await start()).connect()).send('PUT', '/notes/first');
  expect(await next(connection)).toMatchObject({ by: 'direct' });
  expect(await next(connection.write(Buffer.from(text, 'latin1')))).toEqual({ by: 'app', id: 'a' });
});

it('passes a request with an incomplete body to the Fastify app, which responds 408', async () => {
  const { connect } = await start({ requestTimeoutMs: 100, headersTimeoutMs: 100, timeoutCheckMs: 20 });
  const connection = (await connect()).write(`${head}Content-Length: 2\r\n\r\n1`);
  expect((await connection.answer()).status).toBe(408);
});

it('responds to pipelined requests in order', async () => {
  const { connect, held, url } = await start();
  const connection = (await connect()).send('PUT', '/notes/held');
  await expect.poll(() => held.length).toBe(1);
  connection.send('PUT', '/notes/b').send('PUT', '/notes/c');
  await fetch(url('/health'));
  held[0]();
  for (const id of ['held', 'b', 'c']) expect(await next(connection)).toMatchObject({ id });
});

it('sheds beyond the limit, and frees the slot of a client that has left', async () => {
  const { connect, held } = await start({ requestsInFlightMax: 1 });
  const leaving = (await connect()).send('PUT', '/notes/held');
  await expect.poll(() => held.length).toBe(1);
  leaving.close();
  expect((await (await connect()).send('PUT', '/notes/a').answer()).status).toBe(503);
  held[0]();
  expect((await (await connect()).send('PUT', '/notes/a').answer()).status).toBe(201);
});

it('finishes a request in a drain, and closes idle connections', async () => {
  const { connect, held, service } = await start();
  const idle = (await connect()).send('PUT', '/notes/a');
  await idle.answer();
  const busy = (await connect()).send('PUT', '/notes/held');
  await expect.poll(() => held.length).toBe(1);
  const drained = service.drain();
  await idle.ended();
  expect(await isPortRefused(service.port)).toBe(true);
  held[0]();
  expect(await busy.answer()).toMatchObject({ status: 200, headers: { connection: 'close' } });
  await Promise.all([busy.ended(), drained]);
});
