import { once } from 'node:events';
import * as http2 from 'node:http2';
import { type AddressInfo, createServer } from 'node:net';
import { MethodOptions_IdempotencyLevel as Idempotency } from '@bufbuild/protobuf/wkt';
import { createClient } from '@connectrpc/connect';
import { describe, expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { freePort } from '../../../foundation/ports/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { GrpcServer, grpcService } from '../../grpc/index.ts';
import { Parrot } from '../testing/gen/parrot_pb.js';
import { createTestClientForPorts, expectHoldfastError, startGrpcEchoServer } from '../testing/parrot.ts';

const host = nodeHost({ faultsAllowed: true });

describe('typed gRPC clients', () => {
  it('clients fail over on a refused connection, and report it when all refuse', async () => {
    const { port } = await startGrpcEchoServer((msg) => msg);
    const dead = await freePort();
    const { client } = createTestClientForPorts(dead, port);
    for (let index = 0; index < 20; index++) expect((await client.say({ text: 'x' })).text).toBe('x');
    const error = await expectHoldfastError(createTestClientForPorts(dead).client.say({ text: 'x' }));
    expect([error.code, error.mayHaveExecuted]).toEqual(['unavailable', false]);
    expect(error.message).toContain('ECONNREFUSED');
  });

  it('clients retry only idempotent methods when the connection breaks mid-call', async () => {
    const broken = await startGrpcEchoServer(() => {
      for (const socket of sockets) socket.destroy();
      return new Promise<string>(() => {});
    });
    const sockets = new Set<{ destroy(): void }>();
    broken.server.on('connection', (socket) => sockets.add(socket));
    const good = await startGrpcEchoServer((msg) => msg);
    const { client, events } = createTestClientForPorts(broken.port, good.port);
    for (let index = 0; index < 10; index++) expect((await client.say({ text: 'x' })).text).toBe('x');
    const failed = events.filter((event) => event.type === 'attempt-ended' && event.result === 'error');
    expect(failed.length).toBeGreaterThan(0);
    const only = createTestClientForPorts(broken.port, broken.port);
    expect((await expectHoldfastError(only.client.learn({ text: 'x' }))).mayHaveExecuted).toBe(true);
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
      const ports = [
        await startGrpcEchoServer(echo),
        await startGrpcEchoServer(echo),
        await startGrpcEchoServer(echo),
      ].map(({ port }) => port);
      const { client, events } = createTestClientForPorts(...ports);
      const error = await expectHoldfastError(client.learn({ text: 'x' }));
      expect(error).toMatchObject({ code, message: 'Not now.', answered: true, mayHaveExecuted: true });
      expect(runs).toBe(1);
      runs = 0;
      expect((await expectHoldfastError(client.say({ text: 'x' }))).code).toBe(code);
      // `aborted` is about the request, so a retry on another instance would not help.
      expect(runs).toBe(code === 'aborted' ? 1 : 3);
      expect(events.filter((event) => event.type === 'attempt-ended' && event.result === 'error')).toEqual(
        [],
      );
    },
  );

  it('clients make a new connection after the server came back', async () => {
    const first = await startGrpcEchoServer((msg) => `1${msg}`);
    const { client } = createTestClientForPorts(first.port);
    expect((await client.say({ text: 'x' })).text).toBe('1x');
    first.stop();
    expect((await expectHoldfastError(client.say({ text: 'x' }))).code).toBe('unavailable');
    const again = http2.createServer();
    const grpc = new GrpcServer({
      clock: host.clock,
      services: [grpcService(Parrot, { say: () => ({ text: '2' }), learn: () => ({}) })],
    });
    again.on('stream', grpc.onStream);
    again.listen(first.port, '127.0.0.1');
    await once(again, 'listening');
    onTestFinished(() => again.close());
    expect((await client.say({ text: 'x' })).text).toBe('2');
  });

  it('clients finish calls in flight after GOAWAY, and reconnect for the next call', async () => {
    const finish = Promise.withResolvers<string>();
    const { port, server } = await startGrpcEchoServer((msg) => (msg === 'slow' ? finish.promise : msg));
    const { client } = createTestClientForPorts(port);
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
    const { port, server } = await startGrpcEchoServer((msg) => msg);
    server.removeAllListeners('stream');
    server.on('stream', (stream: http2.ServerHttp2Stream) => {
      stream.on('error', () => {});
      answer(stream);
    });
    const error = await expectHoldfastError(createTestClientForPorts(port).client.say({ text: 'x' }));
    expect(error.code).toBe(code);
    expect(error.message).toContain(words);
  });

  it('clients fail with unavailable when the server does not speak HTTP/2', async () => {
    const server = createServer((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n')).listen(
      0,
      '127.0.0.1',
    );
    await once(server, 'listening');
    onTestFinished(() => server.close());
    const error = await expectHoldfastError(
      createTestClientForPorts((server.address() as AddressInfo).port).client.say({ text: 'x' }),
    );
    expect(error.code).toBe('unavailable');
    expect(error.message).toMatch(/cannot be reached|disconnected/);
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
    const { calls } = createTestClientForPorts(
      (await startGrpcEchoServer(refuse)).port,
      (await startGrpcEchoServer(refuse)).port,
    );
    const methods = [{ ...Parrot.method.learn, idempotency: Idempotency[level] }];
    const client = createClient({ ...Parrot, methods }, calls.transport('a'));

    await expect(client.learn({ text: 'x' }, { timeoutMs: 10_000 })).rejects.toMatchObject({ code });
    expect(codes).toEqual([]);
  },
);
