import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { findLogs } from './query/logs.ts';
import { startCollector } from './testing/collector.ts';
import { encodeOtlpLogsRequest } from './testing/messages.ts';
import { createTestLogQuery, TelemetryStoreUnderTest } from './testing/store.ts';

it('an acknowledged log line is stored, is shipped to Logstash, and is read only with the key', async () => {
  const shipped = [];
  const logstash = createServer(async (request, response) => {
    shipped.push(await text(request));
    response.end('ok');
  });
  await once(logstash.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => logstash.close().closeAllConnections());

  const folder = mkdtempSync(join(tmpdir(), 'holdfast-collector-'));
  const store = new TelemetryStoreUnderTest({ folder });
  onTestFinished(() => store.remove());
  const LOGSTASH_URL = `http://127.0.0.1:${logstash.address().port}`;
  const collector = await startCollector({ HOLDFAST_DATA: folder, LOGSTASH_URL });
  onTestFinished(() => collector.stop());

  const { status } = await collector.send(
    'logs',
    encodeOtlpLogsRequest([{ timeMs: Date.now(), body: 'kept' }]),
  );

  expect(status).toBe(200);
  expect(findLogs(store.archive, createTestLogQuery()).records).toMatchObject([{ body: 'kept' }]);
  await expect.poll(() => shipped.join()).toContain('"message":"kept"');
  for (const path of ['/v1/logs', '/v1/logs/tail', '/v1/traces', '/v1/status'])
    expect((await fetch(collector.address + path)).status, path).toBe(401);
});

it('goes on with an empty folder when its folder is deleted', async () => {
  const collector = await startCollector();
  onTestFinished(() => collector.stop());
  const send = (body) => collector.send('logs', encodeOtlpLogsRequest([{ timeMs: Date.now(), body }]));
  const stored = async () => (await collector.get('/v1/logs')).body.records.map(({ body }) => body);
  await send('before');
  expect(await stored()).toEqual(['before']);

  rmSync(collector.folder, { recursive: true });
  expect(await stored()).toEqual([]);
  expect((await collector.get('/v1/status')).body.storage.files).toBe(0);

  expect((await send('after')).status).toBe(200);
  expect(await stored()).toEqual(['after']);
  expect(collector.logged.join('')).toContain('It was deleted.');
});
