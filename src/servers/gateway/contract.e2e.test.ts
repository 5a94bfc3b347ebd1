import type { RequestListener } from 'node:http';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { type RunningService, startService } from '../../application/service/index.ts';
import type { Host } from '../../foundation/host/index.ts';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { steadyHost } from '../../foundation/host/testing/index.ts';
import { createLogger } from '../../foundation/telemetry/index.ts';
import type { GatewayConfig } from '../../operations/topology/index.ts';
import { fixedConfigSource } from './config/index.ts';
import { gatewayService } from './service.ts';
import { addCleanup, startHttpUpstream, startRegistryWithInstances } from './testing/stage.ts';

/** Starts a gateway with the legacy error format in front of these instances of `authen`. */
async function serve(
  answers: readonly RequestListener[],
  options: { readonly env?: Record<string, string>; readonly route?: object; readonly host?: Host } = {},
): Promise<{ service: RunningService; ports: readonly number[]; lines: readonly string[] }> {
  const ports: number[] = [];
  for (const answer of answers) ports.push((await startHttpUpstream(answer)).port);
  const config: GatewayConfig = {
    routes: [
      { prefix: '/authen', service: 'authen', ...options.route },
      { prefix: '/chat', service: 'chat' },
    ],
    defaults: { errors: 'detail' },
    services: {
      authen: { label: 'authenService', inFlightMax: 10, queueLengthMax: 0 },
      chat: { label: 'chatService' },
    },
  };
  const lines: string[] = [];
  const registry = await startRegistryWithInstances('authen', ports);
  const service = await startService(gatewayService(fixedConfigSource(config, options.env)), {
    host: options.host ?? nodeHost({ faultsAllowed: false }),
    env: { HOLDFAST_REGISTRY: registry },
    log: createLogger({
      format: 'text',
      level: 'info',
      service: 'gateway',
      write: (line) => lines.push(line),
    }),
  });
  addCleanup(() => service.drain(100));
  return { service, ports, lines };
}

const ask = async (service: RunningService, path: string, method = 'GET') => {
  const reply = await fetch(service.address + path, { method });
  return { status: reply.status, body: await reply.json(), retryAfter: reply.headers.get('retry-after') };
};

const alive: RequestListener = (_, response) => response.end('{}');
const silent: RequestListener = () => {};

describe('gateway contract with legacy clients', () => {
  it('returns 504 on a timeout, after retrying a GET but not a POST on another instance', async () => {
    const asked: string[] = [];
    const sleepy: RequestListener = ({ method, socket }) => asked.push(`${method} ${socket.localPort}`);
    const host = steadyHost();
    const { service, ports, lines } = await serve([sleepy, sleepy], { env: { TIMEOUT_MS: '100' }, host });
    const beganMs = host.clock.nowMs();
    const post = await ask(service, '/authen/utilities/sleepy', 'POST');
    expect(post.status).toBe(504);
    expect(asked).toHaveLength(1);
    const [first = ''] = asked;
    const port = first.split(' ')[1];
    expect(post.body).toEqual({ detail: `Request passed to 127.0.0.1:${port} has timed out.` });
    const get = await ask(service, '/authen/utilities/sleepy?x=1');
    expect([get.status, asked.length]).toEqual([504, 3]);
    expect(new Set(asked.slice(1))).toEqual(new Set(ports.map((each) => `GET ${each}`)));
    expect(host.clock.nowMs() - beganMs).toBeLessThan(2_000);
    const text = `Attempt 1 - Error on requesting POST http://127.0.0.1:${port}/utilities/sleepy: `;
    expect(lines.join('\n')).toContain(text);
  });

  it('returns 503 with Retry-After when a service is at its task limit', async () => {
    const { service, ports } = await serve([silent], { env: { TASK_LIMIT_PER_SERVICE: '2' } });
    const leaving = new AbortController();
    const taken = [1, 2].map(() => fetch(`${service.address}/authen/x`, { signal: leaving.signal }));
    const calls = async () => (await fetch(`${service.address}/_holdfast/calls`)).text();
    await expect.poll(calls).toContain('"inFlight":2');
    expect(await ask(service, '/authen/x')).toEqual({
      status: 503,
      body: { detail: `Service at 127.0.0.1:${ports[0]} is too busy to process the request passed.` },
      retryAfter: '1',
    });
    leaving.abort();
    await Promise.allSettled(taken);
  });

  it('sheds requests by route priority as a service nears its in-flight limit', async () => {
    const { port } = await startHttpUpstream(silent);
    const config: GatewayConfig = {
      routes: [
        { path: '/pay', service: 'authen', priority: 'critical' },
        { path: '/look', service: 'authen' },
        { path: '/advertise', service: 'authen', priority: 'sheddable' },
      ],
      services: { authen: { inFlightMax: 10 } },
    };
    const service = await startService(gatewayService(fixedConfigSource(config)), {
      host: nodeHost({ faultsAllowed: false }),
      env: { HOLDFAST_REGISTRY: await startRegistryWithInstances('authen', [port]), LOG_LEVEL: 'silent' },
    });
    addCleanup(() => service.drain(100));
    const leaving = new AbortController();
    const calls = async () => (await fetch(`${service.address}/_holdfast/calls`)).text();
    const fillTo = async (count: number, more: number): Promise<void> => {
      for (let added = 0; added < more; added++) {
        fetch(`${service.address}/pay`, { signal: leaving.signal }).catch(() => {});
      }
      await expect.poll(calls).toContain(`"inFlight":${count}`);
    };
    await fillTo(7, 7);
    expect((await ask(service, '/advertise')).status).toBe(503);
    await fillTo(9, 2);
    expect(await ask(service, '/look')).toMatchObject({ status: 503, retryAfter: '1' });
    await fillTo(10, 1);
    leaving.abort();
  });

  it("returns 503 with the service's label when it has no instances", async () => {
    const { service } = await serve([]);
    for (const name of ['authen', 'chat']) {
      const { status, body } = await ask(service, `/${name}/x`);
      expect([status, body]).toEqual([503, { detail: `No available ${name}Service instances.` }]);
    }
  });

  it('never retries a 4xx response, and retries a 5xx to a GET on another instance', async () => {
    const asked: number[] = [];
    const failing = (status: number): RequestListener => {
      return (_, response) => {
        asked.push(status);
        response.writeHead(status).end(`{"from":${status}}`);
      };
    };
    const { service } = await serve([failing(404), failing(404)]);
    expect(await ask(service, '/authen/x')).toMatchObject({ status: 404, body: { from: 404 } });
    expect(asked).toEqual([404]);
    const { service: other } = await serve([failing(500), alive]);
    for (let time = 0; time < 4; time++) expect((await ask(other, '/authen/x')).status).toBe(200);
    const { service: broken } = await serve([failing(500), failing(501 + 1)]);
    const last = await ask(broken, '/authen/x');
    expect([500, 502]).toContain(last.status);
    expect(last.body).toEqual({ from: last.status });
    const before = asked.length;
    await ask(broken, '/authen/x', 'POST');
    expect(asked.length).toBe(before + 1);
  });

  it('ejects an instance that keeps failing, and restores it after a successful probe', async () => {
    let isWell = false;
    const moody: RequestListener = (_, response) => response.writeHead(isWell ? 200 : 500).end('{}');
    const { service, ports, lines } = await serve([moody, alive], { route: { rateLimit: false } });
    const tripped = `Tripped the circuit for authen at 127.0.0.1:${ports[0]}`;
    const isLogged = async (text: string): Promise<boolean> => {
      await ask(service, '/authen/x');
      return lines.some((line) => line.includes(text));
    };
    await expect.poll(() => isLogged(tripped), { interval: 1 }).toBe(true);
    isWell = true;
    await expect.poll(() => isLogged('restored'), { interval: 20 }).toBe(true);
  });

  it('logs one alert per second when an instance exceeds its load threshold', async () => {
    const env = { LOAD_THRESHOLD_PER_S_PER_SERVICE: '5' };
    const { service, ports, lines } = await serve([alive], { env });
    for (let time = 0; time < 5; time++) await ask(service, '/authen/x');
    const alerts = () => lines.filter((line) => line.includes('ALERT'));
    expect(alerts()).toEqual([]);
    for (let time = 0; time < 5; time++) await ask(service, '/authen/x');
    expect(alerts()).toHaveLength(1);
    const text = `ALERT: Load on authen [127.0.0.1:${ports[0]}] has exceeded 5 req/s`;
    expect(alerts()[0]).toContain(text);
  });

  it('returns 429 with Retry-After when a client exceeds its rate limit', async () => {
    const { service } = await serve([alive], { route: { rateLimit: { perS: 0.5, burst: 2 } } });
    await ask(service, '/authen/x');
    await ask(service, '/authen/x');
    expect(await ask(service, '/authen/x')).toEqual({
      status: 429,
      body: { detail: 'Too many requests.' },
      retryAfter: '2',
    });
  });
});

it('retries a with-key POST only with an Idempotency-Key, and forwards the CORS cookie grant', async () => {
  const granted: unknown[] = [];
  const failing: RequestListener = ({ headers }, response) => {
    granted.push(headers['x-holdfast-allowed-cookies']);
    response.writeHead(503).end();
  };
  const origin = 'https://shop.example';
  const route = { idempotent: 'with-key', cors: { origins: [origin], credentials: true } };
  const { service } = await serve([failing, failing], { route });
  for (const headers of [{}, { 'idempotency-key': 'k', origin }]) {
    await fetch(`${service.address}/authen/x`, { method: 'POST', headers });
  }
  expect(granted).toEqual([undefined, origin, origin]);
});

it('with keepLateAttempts lets the first attempt win, unless its retry fails first', async () => {
  const bodies: string[] = [];
  const slow: RequestListener = async (request, response) => {
    const body = await text(request);
    const isFirst = !bodies.includes(body);
    bodies.push(body);
    if (isFirst) setTimeout(() => response.end('first'), body === 'retry hangs' ? 2_500 : 5_000).unref();
    else if (body === 'retry fails') response.writeHead(500).end('second');
  };
  const put = async (body: string) => {
    const { service } = await serve([slow, slow], {
      route: { keepLateAttempts: true, idempotent: 'keyed' },
    });
    return (await fetch(`${service.address}/authen/x`, { method: 'PUT', body })).text();
  };
  expect(await Promise.all([put('retry hangs'), put('retry fails')])).toEqual(['first', 'second']);
  expect(bodies.sort()).toEqual(['retry fails', 'retry fails', 'retry hangs', 'retry hangs']);
});

it.each(['normal', 'sheddable'])('open event streams do not block %s requests', async (priority) => {
  const events: RequestListener = ({ url }, response) => {
    if (url === '/events')
      response.writeHead(200, { 'content-type': 'text/event-stream' }).write(': open\n\n');
    else response.end('{}');
  };
  const { service } = await serve([events], { route: { priority } });
  const streams: Response[] = [];
  while (streams.length < 15) streams.push(await fetch(`${service.address}/authen/events`));
  expect(streams.map(({ status }) => status)).toEqual(Array(15).fill(200));
  expect((await ask(service, '/authen/x')).status).toBe(200);
  const calls = async () => (await fetch(`${service.address}/_holdfast/calls`)).text();
  await Promise.all(streams.map(({ body }) => body?.cancel()));
  await expect.poll(calls).toMatch(/"inFlight":0,.*"streams":0/);
});

it('does not grant cookies to an origin that only the wildcard allows', async () => {
  const echo: RequestListener = ({ headers }, response) =>
    response.end(headers['x-holdfast-allowed-cookies'] ?? 'none');
  const { service } = await serve([echo], { route: { cors: { origins: ['*'], credentials: true } } });
  const init = { method: 'POST', headers: { origin: 'https://other.example' } };
  expect(await (await fetch(`${service.address}/authen/x`, init)).text()).toBe('none');
});
