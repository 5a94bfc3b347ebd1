import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it } from 'vitest';
import { ServiceProcess } from '../../application/service/testing/index.ts';
import { encodeOtlpLogsRequest } from './testing/messages.ts';

it('keeps all acknowledged log records after SIGKILL', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-collector-'));
  const collector = new ServiceProcess('src/servers/collector/main.ts', { env: { HOLDFAST_DATA: folder } });
  const protobuf = { 'content-type': 'application/x-protobuf' };
  try {
    let acknowledged = 0;
    let sent = 0;
    let isDead = false;
    await collector.start();
    const senders = Array.from({ length: 3 }, async () => {
      while (!isDead) {
        sent += 1;
        const lines = Array.from({ length: 10 }, () => ({ timeMs: Date.now(), body: 'kept' }));
        const answer = await collector
          .ask('POST', '/v1/logs', encodeOtlpLogsRequest(lines), protobuf)
          .catch(() => undefined);
        if (answer?.status === 200) acknowledged += 1;
        else isDead = true;
        // The kill hits while the other senders have requests in flight.
        if (acknowledged === 50) void collector.kill();
      }
    });
    await Promise.all(senders);
    await collector.ended();
    await collector.start();
    const { body } = await collector.ask('GET', '/v1/logs/counts?text=kept');
    expect(acknowledged).toBeGreaterThanOrEqual(50);
    expect(body.total).toBeGreaterThanOrEqual(acknowledged * 10);
    expect(body.total).toBeLessThanOrEqual(sent * 10);
  } finally {
    await collector.stop();
    rmSync(folder, { recursive: true, force: true });
  }
});
