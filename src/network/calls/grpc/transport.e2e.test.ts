import { once } from 'node:events';
import * as http2 from 'node:http2';
import { type AddressInfo, createServer } from 'node:net';
import { fromBinary, toBinary } from '@bufbuild/protobuf';
import { MethodOptions_IdempotencyLevel as Idempotency } from '@bufbuild/protobuf/wkt';
import { createClient } from '@connectrpc/connect';
import * as grpcJs from '@grpc/grpc-js';
import { afterEach, describe, expect, it } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { freePort } from '../../../foundation/ports/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  GrpcServer,
  grpcService,
  Health,
  HealthSwitch,
  healthService,
  reflectionServices,
  ServerReflection,
} from '../../grpc/index.ts';
import { createCalls } from '../calls.ts';
import { CallContext, runInContext } from '../context.ts';
import { fixedDiscovery } from '../discovery.ts';
import type { CallsEvent } from '../events.ts';
import { Parrot, SayingSchema } from '../testing/gen/parrot_pb.js';

const host = nodeHost({ faultsAllowed: true });
const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

type Echo = (text: string, headers: http2.IncomingHttpHeaders) => string | Promise<string>;

/** Serves the Parrot test service on its own HTTP/2 server. */
async function serve(echo: Echo): Promise<{ port: number; server: http2.Http2Server; grpc: GrpcServer }> {
  const health = new HealthSwitch();
  health.set(true);
  const grpc = new GrpcServer({
    clock: host.clock,
    services: [
      grpcService(Parrot, {
        say: async ({ text }, { headers }) => ({ text: await echo(text, headers) }),
        learn: async ({ text }, { headers }) => ({ text: await echo(text, headers) }),
      }),
      healthService(health, []),
      ...reflectionServices([Parrot]),
    ],
  });
  const server = http2.createServer();
  const sessions = new Set<http2.ServerHttp2Session>();
  server.on('session', (session) => sessions.add(session));
  server.on('stream', grpc.onStream);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  cleanups.push(() => {
    for (const session of sessions) session.destroy();
    server.close();
  });
  return { port: (server.address() as AddressInfo).port, server, grpc };
}

function callsTo(...ports: number[]) {
  const events: CallsEvent[] = [];
  const instances = ports.map((port, index) => ({
    id: `a-${index + 1}`,
    incarnation: 'i',
    host: '127.0.0.1',
    port,
    state: 'ready' as const,
    weight: 1,
  }));
  const discovery = fixedDiscovery({ a: instances });
  const calls = createCalls({ host, discovery, observe: (event) => events.push(event) });
  cleanups.push(() => calls.close());
  return { calls, events, client: createClient(Parrot, calls.transport('a')) };
}

async function failure(promise: Promise<unknown>): Promise<HoldfastError> {
  const error = await promise.catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(HoldfastError);
  return error as HoldfastError;
}

describe('typed gRPC clients', () => {
  it('clients round-trip empty, Unicode and large strings unchanged', async () => {
    const { port } = await serve((msg) => msg);
    const { client } = callsTo(port);
    for (const text of ['', 'a b&c=%', '🎈 größer', 'x'.repeat(8_192), 'y'.repeat(1_000_000)]) {
      expect((await client.say({ text })).text).toBe(text);
    }
  });

  it('clients use one connection until it is busy, and four at most', async () => {
    const { port, server } = await serve((msg) => msg);
    let sessions = 0;
    server.on('session', () => sessions++);
    const { client } = callsTo(port);
    const burst = async (length) => {
      const texts = Array.from({ length }, (_, index) => String(index));
      const responses = await Promise.all(texts.map((text) => client.say({ text }, { timeoutMs: 10_000 })));
      expect(responses.map(({ text }) => text)).toEqual(texts);
    };
    await burst(16);
    expect(sessions).toBe(1);
    await burst(100);
    expect(sessions).toBe(4);
  });

  it('clients interoperate with a grpc-js server', async () => {
    const server = new grpcJs.Server();
    const same = (bytes: Buffer): Buffer => bytes;
    const definition = {
      path: '/holdfast.testing.Parrot/Say',
      requestStream: false,
      responseStream: false,
      requestSerialize: same,
      requestDeserialize: same,
      responseSerialize: same,
      responseDeserialize: same,
    };
    server.addService(
      { say: definition } as never,
      {
        say: (call: { request: Buffer }, reply: (error: unknown, bytes?: Buffer) => void) => {
          const { text } = fromBinary(SayingSchema, call.request);
          if (text === 'fail') reply({ code: 5, details: 'größe 404 %' });
          else
            reply(
              null,
              Buffer.from(
                toBinary(SayingSchema, { $typeName: 'holdfast.testing.Saying', text: `<${text}>` }),
              ),
            );
        },
      } as never,
    );
    const bound = Promise.withResolvers<number>();
    server.bindAsync('127.0.0.1:0', grpcJs.ServerCredentials.createInsecure(), (_, port) =>
      bound.resolve(port),
    );
    cleanups.push(() => server.forceShutdown());
    const { client } = callsTo(await bound.promise);
    expect((await client.say({ text: 'hi' })).text).toBe('<hi>');
    const error = await failure(client.say({ text: 'fail' }));
    expect([error.code, error.message]).toEqual(['not_found', 'größe 404 %']);
  });

  it('clients pass response trailers to onTrailer', async () => {
    const { port, server } = await serve((msg) => msg);
    server.removeAllListeners('stream');
    server.on('stream', (stream: http2.ServerHttp2Stream) => {
      stream.respond({ ':status': 200 }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0', 'x-own': 'yes' }));
      stream.end(Buffer.from([0, 0, 0, 0, 0]));
    });
    let own: string | null = null;
    const onTrailer = (trailer: Headers): void => {
      own = trailer.get('x-own');
    };
    await callsTo(port).client.say({ text: 'x' }, { onTrailer });
    expect(own).toBe('yes');
  });

  it('clients send deadline, trace and their own headers', async () => {
    let heard: http2.IncomingHttpHeaders = {};
    const { port } = await serve((msg, headers) => {
      heard = headers;
      return msg;
    });
    const { client } = callsTo(port);
    const traceparent = '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01';
    const context = new CallContext({
      deadlineMs: host.clock.nowMs() + 400,
      random: host.random,
      traceparent,
    });
    await runInContext(context, () => client.say({ text: 'x' }, { headers: { 'x-own': 'yes' } }));
    const timeout = String(heard['grpc-timeout']);
    expect(timeout).toMatch(/^\d+m$/);
    expect(Number.parseInt(timeout, 10)).toBeLessThanOrEqual(400);
    expect(heard.traceparent).toMatch(/^00-4bf92f3577b34da6a3ce929d0e0e4736-[0-9a-f]{16}-01$/);
    expect(heard['x-own']).toBe('yes');
  });

  it('clients fail at the deadline and cancel the call on the server', async () => {
    const { port, grpc } = await serve(() => new Promise<string>(() => {}));
    const { client } = callsTo(port);
    const error = await failure(client.say({ text: 'x' }, { timeoutMs: 100 }));
    expect(error.code).toBe('deadline_exceeded');
    expect(error.message).toBe(`a-1 at 127.0.0.1:${port} did not respond within 100 ms.`);
    await new Promise<void>((resolve) => grpc.whenIdle(resolve));
  });

  it('clients fail over on a refused connection, and report it when all refuse', async () => {
    const { port } = await serve((msg) => msg);
    const dead = await freePort();
    const { client } = callsTo(dead, port);
    for (let index = 0; index < 20; index++) expect((await client.say({ text: 'x' })).text).toBe('x');
    const error = await failure(callsTo(dead).client.say({ text: 'x' }));
    expect([error.code, error.mayHaveExecuted]).toEqual(['unavailable', false]);
    expect(error.message).toContain('ECONNREFUSED');
  });

  it('clients retry only idempotent methods when the connection breaks mid-call', async () => {
    const broken = await serve(() => {
      for (const socket of sockets) socket.destroy();
      return new Promise<string>(() => {});
    });
    const sockets = new Set<{ destroy(): void }>();
    broken.server.on('connection', (socket) => sockets.add(socket));
    const good = await serve((msg) => msg);
    const { client, events } = callsTo(broken.port, good.port);
    for (let index = 0; index < 10; index++) expect((await client.say({ text: 'x' })).text).toBe('x');
    const failed = events.filter((event) => event.type === 'attempt-ended' && event.result === 'error');
    expect(failed.length).toBeGreaterThan(0);
    const only = callsTo(broken.port, broken.port);
    expect((await failure(only.client.learn({ text: 'x' }))).mayHaveExecuted).toBe(true);
    expect(only.events.filter((event) => event.type === 'attempt-ended')).toHaveLength(1);
  });

  it.each(['aborted', 'resource_exhausted', 'deadline_exceeded'] as const)(
    'clients do not retry a non-idempotent method after status %s',
    async (code) => {
      let runs = 0;
      const echo = async (): Promise<string> => {
        runs += 1;
        throw new HoldfastError(code, 'Not now.');
      };
      const ports = [await serve(echo), await serve(echo), await serve(echo)].map(({ port }) => port);
      const { client, events } = callsTo(...ports);
      const error = await failure(client.learn({ text: 'x' }));
      expect(error).toMatchObject({ code, message: 'Not now.', answered: true, mayHaveExecuted: true });
      expect(runs).toBe(1);
      runs = 0;
      expect((await failure(client.say({ text: 'x' }))).code).toBe(code);
      // `aborted` is about the request, so a retry on another instance would not help.
      expect(runs).toBe(code === 'aborted' ? 1 : 3);
      expect(events.filter((event) => event.type === 'attempt-ended' && event.result === 'error')).toEqual(
        [],
      );
    },
  );

  it('clients make a new connection after the server came back', async () => {
    const first = await serve((msg) => `1${msg}`);
    const { client } = callsTo(first.port);
    expect((await client.say({ text: 'x' })).text).toBe('1x');
    for (const cleanup of cleanups.splice(0, 1)) await cleanup();
    expect((await failure(client.say({ text: 'x' }))).code).toBe('unavailable');
    const again = http2.createServer();
    const grpc = new GrpcServer({
      clock: host.clock,
      services: [grpcService(Parrot, { say: () => ({ text: '2' }), learn: () => ({}) })],
    });
    again.on('stream', grpc.onStream);
    again.listen(first.port, '127.0.0.1');
    await once(again, 'listening');
    cleanups.unshift(() => again.close());
    expect((await client.say({ text: 'x' })).text).toBe('2');
  });

  it('clients finish calls in flight after GOAWAY, and reconnect for the next call', async () => {
    const finish = Promise.withResolvers<string>();
    const { port, server } = await serve((msg) => (msg === 'slow' ? finish.promise : msg));
    const { client } = callsTo(port);
    const session = once(server, 'session');
    const slow = client.say({ text: 'slow' });
    const [accepted] = (await session) as [http2.ServerHttp2Session];
    await once(server, 'stream');
    accepted.close();
    finish.resolve('done');
    expect((await slow).text).toBe('done');
    expect((await client.say({ text: 'next' })).text).toBe('next');
  });

  it.each<[string, (stream: http2.ServerHttp2Stream) => void, string, string]>([
    [
      'HTTP 503',
      (stream) => stream.respond({ ':status': 503 }, { endStream: true }),
      'unavailable',
      'HTTP status 503',
    ],
    [
      'HTTP 404',
      (stream) => stream.respond({ ':status': 404 }, { endStream: true }),
      'unimplemented',
      'HTTP status 404',
    ],
    [
      'no status',
      (stream) => stream.respond({ ':status': 200 }, { endStream: true }),
      'unavailable',
      'disconnected',
    ],
    [
      'no message',
      (stream) => stream.respond({ 'grpc-status': '0' }, { endStream: true }),
      'internal',
      'without a message',
    ],
    [
      'a status outside the sixteen',
      (stream) => stream.respond({ 'grpc-status': '99' }, { endStream: true }),
      'unknown',
      'status unknown',
    ],
    [
      'a reset',
      (stream) => stream.close(http2.constants.NGHTTP2_INTERNAL_ERROR),
      'unavailable',
      'disconnected',
    ],
    [
      'refused',
      (stream) => stream.close(http2.constants.NGHTTP2_REFUSED_STREAM),
      'unavailable',
      'cannot be reached',
    ],
    [
      'half a message',
      (stream) => {
        stream.respond({ ':status': 200 }, { waitForTrailers: true });
        stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
        stream.end(Buffer.from([0, 0, 0, 0, 9, 1]));
      },
      'internal',
      'in the middle of a message',
    ],
    [
      'a malformed message',
      (stream) => {
        stream.respond({ ':status': 200 }, { waitForTrailers: true });
        stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
        stream.end(Buffer.from([0, 0, 0, 0, 1, 0xff]));
      },
      'internal',
      'not a holdfast.testing.Saying',
    ],
  ])('clients report a clear error for a response with %s', async (_, answer, code, words) => {
    const { port, server } = await serve((msg) => msg);
    server.removeAllListeners('stream');
    server.on('stream', (stream: http2.ServerHttp2Stream) => {
      stream.on('error', () => {});
      answer(stream);
    });
    const error = await failure(callsTo(port).client.say({ text: 'x' }));
    expect(error.code).toBe(code);
    expect(error.message).toContain(words);
  });

  it('clients fail with unavailable when the server does not speak HTTP/2', async () => {
    const server = createServer((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n')).listen(
      0,
      '127.0.0.1',
    );
    await once(server, 'listening');
    cleanups.push(() => server.close());
    const error = await failure(callsTo((server.address() as AddressInfo).port).client.say({ text: 'x' }));
    expect(error.code).toBe('unavailable');
    expect(error.message).toMatch(/cannot be reached|disconnected/);
  });
});

describe('streams', () => {
  it('streams deliver messages in order, and end on the server when the caller aborts', async () => {
    const { port, grpc } = await serve((msg) => msg);
    const { calls } = callsTo(port);
    const reflection = createClient(ServerReflection, calls.transport('a'));
    async function* questions() {
      for (let index = 0; index < 50; index++) {
        yield { messageRequest: { case: 'fileByFilename' as const, value: `no-${index}` } };
      }
    }
    const answers: string[] = [];
    for await (const answer of reflection.serverReflectionInfo(questions())) {
      answers.push(String(answer.originalRequest?.messageRequest.value));
    }
    expect(answers).toEqual(Array.from({ length: 50 }, (_, index) => `no-${index}`));
    const health = createClient(Health, calls.transport('a'));
    const reader = new AbortController();
    for await (const { status } of health.watch({}, { signal: reader.signal })) {
      expect(status).toBe(1);
      expect(grpc.callsUnderWay).toBe(1);
      break;
    }
    reader.abort();
    await new Promise<void>((resolve) => grpc.whenIdle(resolve));
  });

  it('streams fail over before anything is sent, and throw to the reader if all refuse', async () => {
    const { port } = await serve((msg) => msg);
    const dead = await freePort();
    for (let index = 0; index < 10; index++) {
      const { calls } = callsTo(dead, port);
      for await (const { status } of createClient(Health, calls.transport('a')).watch({})) {
        expect(status).toBe(1);
        break;
      }
    }
    const { calls } = callsTo(dead);
    const none = createClient(Health, calls.transport('a')).watch({});
    const error = await failure(none[Symbol.asyncIterator]().next());
    expect(error.code).toBe('unavailable');
  });
});

it.each([
  ['IDEMPOTENT', 'unavailable'],
  ['NO_SIDE_EFFECTS', 'not_found'],
])(
  'a call of a method that is %s, which fails and whose copy is refused, gives %s',
  async (level, code) => {
    const codes = ['internal', 'not_found'];
    const refuse = () => Promise.reject(new HoldfastError(codes.shift(), 'No.'));
    const { calls } = callsTo((await serve(refuse)).port, (await serve(refuse)).port);
    const methods = [{ ...Parrot.method.learn, idempotency: Idempotency[level] }];
    const client = createClient({ ...Parrot, methods }, calls.transport('a'));

    await expect(client.learn({ text: 'x' }, { timeoutMs: 10_000 })).rejects.toMatchObject({ code });
    expect(codes).toEqual([]);
  },
);
