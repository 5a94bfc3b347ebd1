import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import {
  type CallsEvent,
  fixedDiscovery,
  instanceAt,
  type UpstreamState,
} from '../../../network/calls/index.ts';
import { startUnderTest } from '../testing/service-under-test.ts';
import { logUpstreamChanges } from './calls.ts';

const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function answering(status: number): Promise<string> {
  const server = createServer((_, response) => {
    response.statusCode = status;
    response.end('{}');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  cleanups.push(() => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function caller(key?: string) {
  const address = await answering(200);
  const made = await startUnderTest(
    {
      upstreams: { backend: { balance: 'round-robin', inFlightMax: 7 } },
      addresses: () => ({ backend: address }),
      http(app, { calls }) {
        app.get('/pass', async () => (await calls.request('backend', { path: '/' })).status);
      },
    },
    key === undefined ? {} : { env: { HOLDFAST_REGISTRY: 'none', CLUSTER_KEY: key } },
  );
  cleanups.push(() => made.stop());
  return made;
}

describe('GET /_holdfast/calls', () => {
  it('reports the policy of an upstream and the state of each instance', async () => {
    const made = await caller();
    for (let index = 0; index < 3; index++) await fetch(made.url('/pass'));
    const response = await fetch(made.url('/_holdfast/calls?service=backend'));
    const { upstreams } = (await response.json()) as { upstreams: UpstreamState[] };
    expect(upstreams).toEqual([
      expect.objectContaining({
        service: 'backend',
        balance: 'round-robin',
        inFlightMax: 7,
        lookup: 'known',
        instances: [
          expect.objectContaining({
            id: 'backend',
            use: 'preferred',
            why: 'healthy',
            picks: 3,
            good: 3,
            bad: 0,
          }),
        ],
      }),
    ]);
  });

  it('returns nothing for an unknown service, and all upstreams without a filter', async () => {
    const made = await caller();
    const upstreamsAt = async (query: string): Promise<unknown[]> =>
      ((await (await fetch(made.url(`/_holdfast/calls${query}`))).json()) as { upstreams: unknown[] })
        .upstreams;
    expect(await upstreamsAt('?service=nobody')).toEqual([]);
    expect(await upstreamsAt('')).toHaveLength(1);
  });

  it('includes the upstreams of clients made with callsBy', async () => {
    const address = await answering(200);
    const discovery = fixedDiscovery({ 'backend-1': [instanceAt('backend-1', address)] });
    const made = await startUnderTest({
      http(_app, context) {
        const own = context.callsBy(discovery);
        own.prepare('backend-1');
        context.onDrain(() => void own.close());
      },
    });
    cleanups.push(() => made.stop());
    const { upstreams } = (await (await fetch(made.url('/_holdfast/calls'))).json()) as {
      upstreams: UpstreamState[];
    };
    expect(upstreams.map(({ service }) => service)).toEqual(['backend-1']);
  });

  it('requires the cluster key and rejects more than one service name', async () => {
    const made = await caller('k'.repeat(32));
    expect((await fetch(made.url('/_holdfast/calls'))).status).toBe(401);
    const headers = { 'x-holdfast-key': 'k'.repeat(32) };
    expect((await fetch(made.url('/_holdfast/calls'), { headers })).status).toBe(200);
    const twice = await fetch(made.url('/_holdfast/calls?service=a&service=b'), { headers });
    expect(twice.status).toBe(400);
    expect(JSON.stringify(await twice.json())).toContain('Name one service: ?service=echo-a');
  });
});

it('logs a failed attempt with its error and the skipped instances', () => {
  const lines: unknown[] = [];
  const log = { enables: () => true, debug: (...line: unknown[]) => lines.push(line) };
  const attempt: CallsEvent = {
    type: 'attempt-ended',
    service: 'echo-a',
    instance: 'echo-a-1',
    host: '127.0.0.1',
    port: 8080,
    operation: 'GET',
    path: '/echo',
    attempt: 2,
    by: 'p2c',
    passedOver: [{ instance: 'echo-a-2', why: 'tried' }],
    endedAtMs: 100,
    latencyMs: 7.4,
    waitedMs: 7.4,
    result: 'error',
    status: undefined,
    error: new HoldfastError('unavailable', 'echo-a-1 disconnected before its response was complete.'),
    spanId: '',
  };
  logUpstreamChanges(attempt, log as unknown as Logger);
  expect(lines).toEqual([
    [
      'attempt',
      {
        of: 'echo-a',
        instance: 'echo-a-1',
        attempt: 2,
        by: 'p2c',
        passed_over: 'echo-a-2 (tried)',
        result: 'error',
        latency_ms: 7,
        error: 'echo-a-1 disconnected before its response was complete.',
      },
    ],
  ]);
});
