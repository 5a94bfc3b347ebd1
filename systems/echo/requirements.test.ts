import { startService } from 'holdfast/service';
import { describe, expect, it, onTestFinished } from 'vitest';
import { steadyHost } from '../../src/application/service/testing/index.ts';
import { createLogger } from '../../src/foundation/telemetry/index.ts';
import { echoServiceA } from './service-a/service.ts';
import { echoServiceB } from './service-b/service.ts';
import echo from './system.ts';

/** Tests the requirements of echo, with both services in this process. */

const host = steadyHost();
const clusterKey = 'the-key-of-this-test';

async function start(definition, env = {}) {
  const lines = [];
  const write = (line) => lines.push(line);
  const service = await startService(definition, {
    host,
    env: { HOLDFAST_REGISTRY: 'none', CLUSTER_KEY: clusterKey, ...env },
    log: createLogger({ format: 'text', level: 'info', service: definition.label, write }),
  });
  onTestFinished(() => service.drain());

  async function ask(path, request) {
    const response = await fetch(service.address + path, request);
    return [response.status, await response.json()];
  }
  return { service, lines, ask };
}

async function startBoth(via) {
  const a = await start(echoServiceA({ delaySeconds: 0 }));
  const b = await start(echoServiceB({ via }), { SERVICE_A_URL: a.service.address });
  return { a, b };
}

const healthy = [200, { status: 'ok' }];
const unavailable = (error) => [503, { service_b: 'ok', service_a: 'unavailable', error }];

it('A has port 8080, and B has port 8081', () => {
  expect([echo.services['echo-a'].ports[0], echo.services['echo-b'].port]).toEqual([8080, 8081]);
});

it('the gateway has a route to each service', () => {
  for (const service of ['echo-a', 'echo-b'])
    expect(echo.routes).toContainEqual({ prefix: `/${service}`, service });
});

describe.each([
  ['http', 'endpoint=/echo'],
  ['grpc', 'procedure=Echo'],
])('over %s', (via, target) => {
  it('B returns the echo of A, and each logs the request', async () => {
    const { a, b } = await startBoth(via);

    expect([await a.ask('/health'), await b.ask('/health')]).toEqual([healthy, healthy]);
    expect(await b.ask('/call-echo?msg=a%26b')).toEqual([
      200,
      { service_b: 'ok', service_a: { echo: 'a&b' } },
    ]);
    expect(a.lines.join('\n')).toMatch(new RegExp(`service=A ${target} status=ok .*latency_ms=\\d`));
    expect(b.lines.join('\n')).toMatch(/service=B endpoint=\/call-echo status=ok latency_ms=\d/);
  });

  it('B responds 503 and stays up when A is slower than a second, or stopped', async () => {
    const { a, b } = await startBoth(via);
    const delay = { method: 'PUT', body: '{"seconds":1.5}' };
    expect((await a.ask('/delay', delay))[0]).toBe(401);
    await a.ask('/delay', { ...delay, headers: { 'x-holdfast-key': clusterKey } });

    expect(await b.ask('/call-echo')).toEqual(unavailable('Request timed out'));
    expect(b.lines.join('\n')).toMatch(/service=B endpoint=\/call-echo status=error .*latency_ms=\d/);

    await a.service.drain();
    expect(await b.ask('/call-echo')).toEqual(unavailable('Provider is down or unreachable'));
    expect(await b.ask('/health')).toEqual(healthy);
  });
});
