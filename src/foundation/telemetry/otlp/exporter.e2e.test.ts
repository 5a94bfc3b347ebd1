import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../host/node/index.ts';
import { Meter } from '../metrics/meter.ts';
import { Exporter } from './exporter.ts';

it('resends a batch unchanged even if the resource attributes changed meanwhile', async () => {
  const resource: Record<string, string> = {};
  const bodies: string[] = [];
  const again = Promise.withResolvers<void>();
  const server = createServer(async (request, response) => {
    if (bodies.push(await text(request)) === 2) again.resolve();
    resource['service.instance.id'] = 'a-1';
    response.writeHead(503).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const exporter = new Exporter({
    host: nodeHost({ faultsAllowed: false }),
    settings: { endpoint, headers: {}, logs: true, traces: false, metrics: false, metricsEveryMs: 1 },
    meter: new Meter(),
    resource: () => resource,
  });
  onTestFinished(() => exporter.close(0).finally(() => server.close()));
  exporter.addLog?.({ wallMs: 1, level: 'info', text: ' starts', fields: {}, bound: {}, trace: undefined });
  await again.promise;
  expect(bodies[1]).toBe(bodies[0]);
});
