import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type CollectorUnderTest, startCollector } from '../testing/collector.ts';
import { decompressionBombRequests } from '../testing/expanding.ts';
import { encodeOtlpLogsRequest } from '../testing/messages.ts';

let collector: CollectorUnderTest;

beforeAll(async () => {
  collector = await startCollector();
});
afterAll(() => collector?.stop());

it.each(decompressionBombRequests(Date.now()))('responds 413 to %s in %s', async (_what, signal, make) => {
  const body = make();
  const type = typeof body === 'string' ? 'application/json' : 'application/x-protobuf';
  const headers = { 'content-type': type, 'content-encoding': 'gzip' };
  const { status, bytes } = await collector.send(signal, gzipSync(body), headers);
  expect([status, bytes.toString()]).toEqual([413, expect.stringMatching(/it may have \d+/)]);
});

it('stores none of the rejected requests, and still accepts a large ordinary one', async () => {
  expect((await collector.get('/v1/logs')).body.records).toEqual([]);
  const line = { timeMs: Date.now(), body: 'word '.repeat(100), fields: { path: '/a'.repeat(100) } };
  const { status, bytes } = await collector.send('logs', encodeOtlpLogsRequest(Array(10_000).fill(line)));
  expect([status, bytes.length]).toEqual([200, 0]);
});
