import { once } from 'node:events';
import { createServer, get, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import fastify from 'fastify';
import { expect, it } from 'vitest';
import { addTelemetryProxyRoutes } from './telemetry.ts';

it('proxies queries to the collector without the console token', async () => {
  const asked: string[] = [];
  const collector = createServer(({ url = '' }, response) => {
    asked.push(url);
    response.end('{}');
  }).listen(0, '127.0.0.1');
  await new Promise((resolve) => collector.once('listening', resolve));
  const { port } = collector.address() as AddressInfo;
  const app = fastify();
  addTelemetryProxyRoutes(app, { collector: () => `http://127.0.0.1:${port}`, clusterKey: 'the-key' });
  for (const path of ['logs?token=secret', 'logs?text=a%26b&token=secret&field=x=y', 'traces'])
    await app.inject(`/api/telemetry/${path}`);
  await app.inject('/api/tail?token=secret&level=warn');
  expect(asked).toEqual([
    '/v1/logs',
    '/v1/logs?text=a%26b&field=x=y',
    '/v1/traces',
    '/v1/logs/tail?level=warn',
  ]);
  await app.close();
  collector.close();
  collector.closeAllConnections();
});

it('closes the collector tail when the page disconnects before the response', async () => {
  const collector = createServer().listen(0, '127.0.0.1');
  await once(collector, 'listening');
  const { port } = collector.address() as AddressInfo;
  const app = fastify();
  addTelemetryProxyRoutes(app, { collector: () => `http://127.0.0.1:${port}`, clusterKey: undefined });
  const left = new Promise<void>((resolve) => {
    app.addHook('onRequestAbort', async (_request) => resolve());
  });
  const page = get(`${await app.listen({ port: 0 })}/api/tail`);
  page.on('error', () => {});
  const [, answer] = (await once(collector, 'request')) as [unknown, ServerResponse];
  const end = once(answer, 'close');
  page.destroy();
  await left;
  answer.flushHeaders();
  await end;
  await app.close();
  collector.close();
});

it('sends the headers of a live tail before the first log record', async () => {
  const collector = createServer((_, response) => response.flushHeaders()).listen(0, '127.0.0.1');
  await once(collector, 'listening');
  const { port } = collector.address() as AddressInfo;
  const app = fastify();
  const endTails = addTelemetryProxyRoutes(app, {
    collector: () => `http://127.0.0.1:${port}`,
    clusterKey: undefined,
  });
  const page = get(`${await app.listen({ port: 0 })}/api/tail`);
  const [answer] = (await once(page, 'response')) as [IncomingMessage];
  expect(answer.headers['content-type']).toMatch(/^text\/event-stream/);
  endTails();
  await once(answer.resume(), 'end');
  await app.close();
  collector.close();
});
