import { freePort, ServiceProcess, until } from 'holdfast/service/testing';
import { afterEach, describe, expect, it } from 'vitest';
import { type FakeEchoServiceA, startCannedResponseServer, startHttp2Server } from './testing/fake-a.ts';

const serviceA = 'systems/echo/service-a/main.ts';
const serviceB = 'systems/echo/service-b/main.ts';
const registryMain = 'src/servers/registry/main.ts';
const key = 'test-key-test-key-test-key-test-key';

const running: (ServiceProcess | FakeEchoServiceA)[] = [];

afterEach(async () => {
  await Promise.all(
    running.splice(0).map((each) => (each instanceof ServiceProcess ? each.kill() : each.close())),
  );
});

function start(...options: ConstructorParameters<typeof ServiceProcess>): Promise<ServiceProcess> {
  const service = new ServiceProcess(...options);
  running.push(service);
  return service.start();
}

interface Reply {
  readonly status: number;
  readonly body: unknown;
  readonly tookMs: number;
}

async function get(url: string): Promise<Reply> {
  const startedAtMs = performance.now();
  const response = await fetch(url);
  const body = await response.json();
  return { status: response.status, body, tookMs: performance.now() - startedAtMs };
}

const callEcho = (b: ServiceProcess, msg: string): Promise<Reply> =>
  get(`${b.url}/call-echo?msg=${encodeURIComponent(msg)}`);

const unavailable = (error: unknown) => ({ service_b: 'ok', service_a: 'unavailable', error });
const echoed = (msg: string) => ({ service_b: 'ok', service_a: { echo: msg } });

const texts = [
  'hello',
  '',
  'a b&c=%',
  '"quoted"\n\ttabs',
  '🎈🎉',
  'größe',
  '日本語',
  '𝔘'.repeat(2_048),
  'x'.repeat(8_192),
];

/** How service B finds service A: through a dedicated registry, or at a fixed address. */
class Place {
  readonly found: 'registry' | 'SERVICE_A_URL';
  readonly portOfA: number;
  readonly #registry: ServiceProcess | undefined;

  static async make(found: Place['found']): Promise<Place> {
    const registry =
      found === 'registry' ? await start(registryMain, { env: { CLUSTER_KEY: key } }) : undefined;
    return new Place(found, await freePort(), registry);
  }

  constructor(found: Place['found'], portOfA: number, registry: ServiceProcess | undefined) {
    this.found = found;
    this.portOfA = portOfA;
    this.#registry = registry;
  }

  get env(): Record<string, string> {
    return { HOLDFAST_REGISTRY: this.#registry?.url ?? 'none', CLUSTER_KEY: key };
  }

  /** Starts A on a fixed port, so that it can be restarted. */
  async a(...args: string[]): Promise<ServiceProcess> {
    const a = await start(serviceA, { port: this.portOfA, args, env: this.env });
    if (this.found === 'registry') await a.line(/ registered /);
    return a;
  }

  b(via: string): Promise<ServiceProcess> {
    const url = `http://127.0.0.1:${this.portOfA}`;
    const address: Record<string, string> = this.found === 'registry' ? {} : { SERVICE_A_URL: url };
    return start(serviceB, { args: ['--via', via], env: { ...this.env, ...address } });
  }
}

/**
 * Service discovery is independent of the protocol, so each protocol and each discovery method is tested
 * once.
 */
const ways = [
  { via: 'http', found: 'registry' },
  { via: 'grpc', found: 'SERVICE_A_URL' },
] as const;

describe.each(ways)('B calls A over $via, found through $found', ({ via, found }) => {
  it('passes any text on unchanged', async () => {
    const place = await Place.make(found);
    await place.a();
    const b = await place.b(via);
    for (const text of texts) {
      const { status, body } = await callEcho(b, text);
      expect([status, body]).toEqual([200, echoed(text)]);
    }
    expect((await get(`${b.url}/call-echo`)).body).toEqual(echoed(''));
  });

  it('reports a stopped A as down, not as slow, stays healthy, and recovers with A', async () => {
    const place = await Place.make(found);
    const a = await place.a();
    const b = await place.b(via);
    expect((await callEcho(b, 'one')).status).toBe(200);
    await a.stop();
    for (let index = 0; index < 3; index++) {
      const { status, body } = await callEcho(b, 'two');
      expect([status, body]).toEqual([503, unavailable('Provider is down or unreachable')]);
    }
    expect((await get(`${b.url}/health`)).body).toEqual({ status: 'ok' });
    await place.a();
    if (found === 'registry')
      await until(async () => (await callEcho(b, 'x')).status === 200, 'B hears of A');
    expect((await callEcho(b, 'three')).body).toEqual(echoed('three'));
  });

  it('reports A as down, not as slow, when it was never started', async () => {
    const place = await Place.make(found);
    const b = await place.b(via);
    const { status, body } = await callEcho(b, 'x');
    expect([status, body]).toEqual([503, unavailable('Provider is down or unreachable')]);
  });

  it('returns 503 after one second and logs the timeout when A is slow', async () => {
    const place = await Place.make(found);
    await place.a('--delay', '3');
    const b = await place.b(via);
    await callEcho(b, 'warm');
    const { status, body, tookMs } = await callEcho(b, 'slow');
    expect([status, body]).toEqual([503, unavailable('Request timed out')]);
    expect(tookMs).toBeGreaterThan(990);
    const line = await b.line(/ERROR service=B /);
    expect(line).toMatch(/ ERROR service=B endpoint=\/call-echo status=error error="Request timed out: /);
    expect(line).toMatch(/did not respond within 1000 ms\." latency_ms=1\d\d\d$/);
  });

  it('returns 503 when A is killed during the call', async () => {
    const place = await Place.make(found);
    const a = await place.a('-d', '5');
    const b = await place.b(via);
    const call = callEcho(b, 'x');
    await b.line(/calling service=A/);
    await a.kill();
    const { status, body } = await call;
    expect([status, body]).toEqual([503, unavailable('Provider is down or unreachable')]);
  });
});

describe('B with an invalid response from A', () => {
  async function through(via: string, fake: FakeEchoServiceA): Promise<Reply> {
    running.push(fake);
    const env = { HOLDFAST_REGISTRY: 'none', SERVICE_A_URL: fake.address };
    const b = await start(serviceB, { args: ['--via', via], env });
    const reply = await callEcho(b, 'x');
    expect((await get(`${b.url}/health`)).status).toBe(200);
    return reply;
  }

  const json = (status: string, body: string) => {
    const head = ['Content-Type: application/json', `Content-Length: ${Buffer.byteLength(body)}`];
    return `HTTP/1.1 ${status}\r\n${head.join('\r\n')}\r\n\r\n${body}`;
  };

  it.each<[string, string, string]>([
    [
      '500',
      json('500 Internal Server Error', '{"oh":"no"}'),
      'Provider responded with status 500: "{\\"oh\\":\\"no\\"}"',
    ],
    ['404', json('404 Not Found', ''), 'Provider responded with status 404: ""'],
    ['302', json('302 Found', ''), 'Provider responded with status 302: ""'],
    [
      'invalid JSON',
      json('200 OK', '<html>'),
      'Provider responded with something that is not an echo: "<html>"',
    ],
    [
      'other JSON',
      json('200 OK', '{"echo":7}'),
      'Provider responded with something that is not an echo: "{\\"echo\\":7}"',
    ],
    ['null', json('200 OK', 'null'), 'Provider responded with something that is not an echo: "null"'],
    ['another protocol', '220 smtp ready\r\n', 'not HTTP'],
    [
      'half a body',
      'HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{"echo":',
      'Provider is down or unreachable',
    ],
    ['half a header', 'HTTP/1.1 200 OK\r\nContent-Le', 'Provider is down or unreachable'],
    ['nothing', '', 'Provider is down or unreachable'],
  ])('returns a descriptive 503 over HTTP for %s', async (_, bytes, words) => {
    const { status, body } = await through('http', await startCannedResponseServer(bytes));
    expect(status).toBe(503);
    expect(body).toEqual(unavailable(expect.stringContaining(words)));
  });

  it.each<[string, () => Promise<FakeEchoServiceA>, string]>([
    [
      'HTTP 500',
      () => startHttp2Server((stream) => stream.respond({ ':status': 500 }, { endStream: true })),
      'HTTP status 500',
    ],
    [
      'status internal',
      () =>
        startHttp2Server((stream) =>
          stream.respond({ 'grpc-status': '13', 'grpc-message': 'oh no' }, { endStream: true }),
        ),
      'Provider responded with an error: oh no',
    ],
    ['a reset', () => startHttp2Server((stream) => stream.close(2)), 'Provider is down or unreachable'],
    [
      'half a message',
      () =>
        startHttp2Server((stream) => {
          stream.respond({ ':status': 200 }, { waitForTrailers: true });
          stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
          stream.end(Buffer.from([0, 0, 0, 0, 9, 1]));
        }),
      'in the middle of a message',
    ],
    [
      'a message without an echo',
      () =>
        startHttp2Server((stream) => {
          stream.respond({ ':status': 200 }, { waitForTrailers: true });
          stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
          stream.end(Buffer.from([0, 0, 0, 0, 4, 10, 2, 104, 105]));
        }),
      'Provider responded with something that is not an echo: "hi"',
    ],
    [
      'HTTP/1.1',
      () => startCannedResponseServer('HTTP/1.1 400 Bad Request\r\n\r\n'),
      'Provider is down or unreachable',
    ],
  ])('returns a descriptive 503 over gRPC for %s', async (_, fake, words) => {
    const { status, body } = await through('grpc', await fake());
    expect(status).toBe(503);
    expect(body).toEqual(unavailable(expect.stringContaining(words)));
  });
});
