import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import { limits } from '../limits.ts';
import { startCollector } from '../testing/collector.ts';
import { encodeOtlpLogsRequest } from '../testing/messages.ts';
import { TelemetryForwarder } from './forwarder.ts';

const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

/** Starts an OTLP backend that returns these statuses in order, and then repeats the last. */
async function backend(...statuses: readonly number[]) {
  const left = [...statuses];
  const asked: {
    readonly url: string;
    readonly headers: IncomingMessage['headers'];
    readonly body: string;
  }[] = [];
  const server = createServer(async (request: IncomingMessage, response: ServerResponse) => {
    // An aborted request counts as an empty body.
    const body = Buffer.concat(await request.toArray().catch(() => [])).toString('latin1');
    asked.push({ url: request.url ?? '', headers: request.headers, body });
    response.writeHead((left.length > 1 ? left.shift() : left[0]) ?? 200).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  closers.push(() => server.closeAllConnections() ?? server.close());
  return { endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, asked };
}

function forwarder(endpoint: string): TelemetryForwarder {
  const log = createLogger({ format: 'text', level: 'silent' });
  return new TelemetryForwarder({ endpoint, headers: {}, host: nodeHost({ faultsAllowed: false }), log });
}

const parcel = (body: Uint8Array) => ({ signal: 'logs' as const, isJson: false, isGzipped: false, body });

it('forwards accepted requests unchanged, with their unknown fields, and no rejected ones', async () => {
  const { endpoint, asked } = await backend(200);
  const env = { OTEL_FORWARD_ENDPOINT: endpoint, OTEL_FORWARD_HEADERS: 'api-key=a%20secret' };
  const collector = await startCollector(env);
  closers.unshift(() => collector.stop());
  const unknownField = Buffer.from([(15 << 3) | 2, 3, ...Buffer.from('new')]);
  const body = Buffer.concat([
    encodeOtlpLogsRequest([{ timeMs: Date.now(), body: 'hello' }]),
    unknownField,
  ]);
  await collector.send('logs', 'garbage');
  await collector.send('logs', body);
  await expect.poll(() => asked.length).toBe(1);
  expect(asked[0]).toMatchObject({
    url: '/v1/logs',
    headers: { 'api-key': 'a secret', 'content-type': 'application/x-protobuf' },
    body: Buffer.from(body).toString('latin1'),
  });
  await expect
    .poll(async () => (await collector.get('/v1/status')).body.forwarding)
    .toEqual({ sent: 1, dropped: 0, refused: 0, waitingBytes: 0 });
});

it('retries a forward after 503 and 429, but not after 400', async () => {
  const { endpoint, asked } = await backend(503, 429, 400, 200);
  const subject = forwarder(endpoint);
  subject.offer(parcel(Buffer.from('a')));
  await expect.poll(() => subject.tally).toEqual({ sent: 0, dropped: 0, refused: 1 });
  subject.offer(parcel(Buffer.from('b')));
  await expect.poll(() => subject.tally).toEqual({ sent: 1, dropped: 0, refused: 1 });
  expect(asked.map(({ body }) => body).join('')).toBe('aaab');
  await subject.close();
});

it('bounds its queue while the backend is down, and counts the dropped requests', async () => {
  const { endpoint } = await backend(503);
  const subject = forwarder(endpoint);
  const body = Buffer.alloc(limits.forwardBytesMax / 8);
  for (let count = 0; count < 20; count++) {
    subject.offer(parcel(body));
    expect(subject.waitingBytes).toBeLessThanOrEqual(limits.forwardBytesMax);
  }
  await subject.close();
  expect(subject.tally).toEqual({ sent: 0, dropped: 20, refused: 0 });
});
