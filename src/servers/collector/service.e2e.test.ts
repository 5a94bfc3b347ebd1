import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { RawConnection } from '../../application/service/testing/index.ts';
import { type CollectorUnderTest, clusterKey, startCollector } from './testing/collector.ts';
import { encodeOtlpLogsRequest, encodeOtlpTracesRequest, msToNanoseconds } from './testing/messages.ts';

let collector: CollectorUnderTest;

beforeAll(async () => {
  collector = await startCollector();
});
afterAll(() => collector.stop());

it('queries need the cluster key', async () => {
  for (const path of [
    '/v1/logs',
    '/v1/logs/counts',
    '/v1/logs/tail',
    '/v1/traces',
    '/v1/metrics',
    '/v1/status',
  ]) {
    expect((await fetch(`${collector.address}${path}`)).status, path).toBe(401);
  }
});

it('serves /metrics right after a start with a new data folder', async () => {
  const folder = path.join(mkdtempSync(path.join(tmpdir(), 'holdfast-collector-')), 'new');
  const fresh = await startCollector({ HOLDFAST_DATA: folder });
  expect((await fresh.get('/metrics')).status).toBe(200);
  await fresh.stop();
  rmSync(path.dirname(folder), { recursive: true });
});

it('refuses to start a second collector on the same folder', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-collector-'));
  const env = { HOLDFAST_DATA: folder };
  const first = await startCollector(env);
  await expect(startCollector(env)).rejects.toThrow(
    `Another collector keeps its telemetry in ${folder}. Stop that one, or set HOLDFAST_DATA`,
  );
  await first.stop();
  rmSync(folder, { recursive: true });
});

it.each([
  ['/v1/logs?tex=a', 'There is no parameter "tex". Did you mean text?'],
  ['/v1/logs?level=loud', 'level is one of unset, trace, debug, info, warn, error, fatal, not "loud".'],
  ['/v1/logs?from=tomorrow', 'from is milliseconds since 1970'],
  ['/v1/logs?from=5m&to=10m', 'from has to lie before to'],
  ['/v1/logs?limit=0', 'limit is a number from 1 to 1000, not "0".'],
  ['/v1/logs?text=-a', 'The search needs at least one term'],
  ['/v1/logs?after=x', 'after must be the value of next from the previous page.'],
  ['/v1/logs?field=x', 'field is like http.route=/orders'],
  ['/v1/logs?trace=x', 'A trace id has 32 hex digits'],
  ['/v1/traces?error=maybe', 'error is one of true, false'],
  ['/v1/metrics/x?stepMs=1000&from=1d', 'These are over 1500 steps'],
  ['/v1/metrics/x?quantile=99', 'quantile is a share such as 0.99'],
])('returns 400 for the invalid query %s', async (target, message) => {
  const { status, body } = await collector.get(target);
  expect(status).toBe(400);
  expect(body).toMatchObject({ error: { message: expect.stringContaining(message) } });
});

it('filters traces by each criterion, and returns all spans of a trace', async () => {
  const now = Date.now();
  const traceId = Buffer.alloc(16, 7);
  const span = (id: number, parent: number, name: string, startMs: number, durationMs: number) => ({
    traceId,
    spanId: Buffer.alloc(8, id),
    parentSpanId: parent === 0 ? Buffer.alloc(0) : Buffer.alloc(8, parent),
    name,
    kind: 2,
    startTimeUnixNano: msToNanoseconds(now + startMs) + 500_000n,
    endTimeUnixNano: msToNanoseconds(now + startMs + durationMs) + 500_000n,
  });
  const failed = { ...span(3, 2, 'take stock', 4, 2), status: { code: 2, message: 'none left' } };
  const stock = { 'service.name': 'stock', 'service.instance.id': 'stock-1' };
  await collector.send(
    'traces',
    encodeOtlpTracesRequest([span(2, 1, 'call stock', 2, 10), span(1, 0, 'GET /buy', 0, 20)]),
  );
  // The span is sent twice, as after a lost response.
  for (const _ of [1, 2]) await collector.send('traces', encodeOtlpTracesRequest([failed], stock));
  // This is a background call, outside any served request.
  const own = { ...span(9, 0, 'other', 0, 1), traceId: Buffer.alloc(16, 9), kind: 3 };
  await collector.send('traces', encodeOtlpTracesRequest([own]));

  const summary = {
    traceId: traceId.toString('hex'),
    startMs: now + 0.5,
    durationMs: 20,
    service: 'shop',
    name: 'GET /buy',
    spans: 3,
    errors: 1,
    isFailed: false,
    services: ['shop', 'stock'],
  };
  const respects = ['service=stock', 'error=true', 'name=BUY', 'durationMinMs=15', 'instance=stock-1'];
  for (const query of [...respects, 'served=true']) {
    expect((await collector.get(`/v1/traces?${query}`)).body.traces, query).toEqual([summary]);
  }
  expect((await collector.get('/v1/traces')).body.traces).toHaveLength(2);
  expect((await collector.get('/v1/traces?service=stock&error=false&name=buy')).body.traces).toEqual([]);
  const { spans } = (await collector.get(`/v1/traces/${summary.traceId}`)).body;
  expect(spans).toMatchObject([
    {
      name: 'GET /buy',
      service: 'shop',
      kind: 'server',
      startMs: now + 0.5,
      durationMs: 20,
      isError: false,
    },
    { name: 'call stock', parentId: '0101010101010101' },
    { name: 'take stock', service: 'stock', isError: true, statusText: 'none left' },
  ]);
  expect((await collector.get(`/v1/traces/${'a'.repeat(32)}`)).status).toBe(404);

  // The first trace recovered from its failed span. In this one the root span fails.
  const inVain = { ...span(8, 0, 'GET /buy', 0, 1), traceId: Buffer.alloc(16, 8), status: { code: 2 } };
  await collector.send('traces', encodeOtlpTracesRequest([inVain]));
  const { body } = await collector.get('/v1/traces?failed=true');
  expect(body.traces).toMatchObject([{ traceId: '08'.repeat(16), isFailed: true }]);
});

it('skips no trace from page to page', async () => {
  const startMs = Date.now() - 10_000;
  const spans = [0, 1_000, 2_000, 3_000, 5_000].map((afterMs, index) => ({
    traceId: Buffer.alloc(16, 0xa0 + (index % 4) * 0x10),
    spanId: Buffer.alloc(8, index + 1),
    name: 'paged',
    startTimeUnixNano: msToNanoseconds(startMs + afterMs),
    endTimeUnixNano: msToNanoseconds(startMs + afterMs),
  }));
  await collector.send('traces', encodeOtlpTracesRequest(spans));
  const pages: string[] = [];
  let after: string | undefined = '';
  while (after !== undefined && pages.length < spans.length) {
    const { body } = await collector.get(`/v1/traces?name=paged&limit=2&after=${after}`);
    pages.push((body.traces as { traceId: string }[]).map(({ traceId }) => traceId[0]).join(''));
    after = body.next as string | undefined;
  }
  expect(pages).toEqual(['da', 'cb', 'a']);
});

it('lists the instances that have sent telemetry', async () => {
  await collector.send('logs', encodeOtlpLogsRequest([{ timeMs: Date.now(), body: 'hello' }]));
  const { instances } = (await collector.get('/v1/instances')).body;
  expect(instances).toContainEqual({
    service: 'shop',
    instance: 'shop-1',
    resource: {},
    firstMs: expect.any(Number),
    lastMs: expect.any(Number),
  });
});

it('counts received, stored and rejected telemetry on /metrics', async () => {
  const own = await startCollector();
  try {
    const ancient = { timeMs: Date.now() - 25 * 3_600_000, body: 'old' };
    const body = encodeOtlpLogsRequest([{ timeMs: Date.now(), body: 'new' }, ancient]);
    await own.send('logs', body);
    await own.send('logs', 'garbage');
    const lines = (await own.get('/metrics')).bytes.toString().split('\n');
    for (const line of [
      'holdfast_collector_records_total{holdfast_signal="logs",holdfast_outcome="stored"} 1',
      'holdfast_collector_records_total{holdfast_signal="logs",holdfast_outcome="ancient"} 1',
      'holdfast_collector_requests_refused_total{holdfast_signal="logs",holdfast_outcome="bad"} 1',
      `holdfast_collector_received_bytes_total{holdfast_signal="logs"} ${body.length + 'garbage'.length}`,
      'holdfast_collector_queue_bytes 0',
      'holdfast_collector_files_dropped_total{holdfast_outcome="budget"} 0',
    ]) {
      expect(lines).toContain(line);
    }
    expect(lines.find((line) => line.startsWith('holdfast_collector_disk_bytes '))).toMatch(/ [1-9]\d+$/);
  } finally {
    await own.stop();
  }
});

it('streams matching log records to a live tail', async () => {
  const tail = await fetch(`${collector.address}/v1/logs/tail?text=wanted&level=error`, {
    headers: { 'x-holdfast-key': clusterKey },
  });
  expect(tail.headers.get('content-type')).toBe('text/event-stream; charset=utf-8');
  const line = (body: string, severity: number) => ({ timeMs: Date.now(), body, severity });
  await collector.send(
    'logs',
    encodeOtlpLogsRequest([line('wanted', 9), line('other', 17), line('wanted too', 17)]),
  );
  const reader = (tail.body as ReadableStream<Uint8Array>).getReader();
  let text = '';
  while (!text.includes('\n\n')) text += Buffer.from((await reader.read()).value ?? []).toString();
  const [, event, data = ''] = /^event: (.*)\ndata: (.*)\n\n/.exec(text) ?? [];
  expect(event).toBe('records');
  expect(JSON.parse(data)).toMatchObject({ records: [{ body: 'wanted too', service: 'shop' }], left: 0 });
  await reader.cancel();
});

it('disconnects a live tail that does not read, without blocking ingestion', async () => {
  const slow = await RawConnection.open(Number(new URL(collector.address).port));
  slow.write(`GET /v1/logs/tail HTTP/1.1\r\nhost: x\r\nx-holdfast-key: ${clusterKey}\r\n\r\n`);
  slow.socket.pause();
  const body = 'x'.repeat(100_000);
  await expect
    .poll(async () => {
      const lines = Array.from({ length: 50 }, () => ({ timeMs: Date.now(), body }));
      await collector.send('logs', encodeOtlpLogsRequest(lines));
      return collector.logged.join('');
    })
    .toContain('tail ended');
  slow.close();
});
