import type * as http2 from 'node:http2';
import { fromBinary, toBinary } from '@bufbuild/protobuf';
import { createClient } from '@connectrpc/connect';
import * as grpcJs from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../../foundation/ports/index.ts';
import { Health, ServerReflection } from '../../grpc/index.ts';
import { CallContext, runInContext } from '../context.ts';
import { SayingSchema } from '../testing/gen/parrot_pb.js';
import {
  createTestClientForPorts,
  expectHoldfastError,
  parrotHost as host,
  startGrpcEchoServer,
} from '../testing/parrot.ts';

describe('typed gRPC clients', () => {
  it('clients round-trip empty, Unicode and large strings unchanged', async () => {
    const { port } = await startGrpcEchoServer((msg) => msg);
    const { client } = createTestClientForPorts(port);
    for (const text of ['', 'a b&c=%', '🎈 größer', 'x'.repeat(8_192), 'y'.repeat(1_000_000)]) {
      expect((await client.say({ text })).text).toBe(text);
    }
  });

  it('clients use one connection until it is busy, and four at most', async () => {
    const { port, server } = await startGrpcEchoServer((msg) => msg);
    let sessions = 0;
    server.on('session', () => sessions++);
    const { client } = createTestClientForPorts(port);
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
    onTestFinished(() => server.forceShutdown());
    const { client } = createTestClientForPorts(await bound.promise);
    expect((await client.say({ text: 'hi' })).text).toBe('<hi>');
    const error = await expectHoldfastError(client.say({ text: 'fail' }));
    expect([error.code, error.message]).toEqual(['not_found', 'größe 404 %']);
  });

  it('clients pass response trailers to onTrailer', async () => {
    const { port, server } = await startGrpcEchoServer((msg) => msg);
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
    await createTestClientForPorts(port).client.say({ text: 'x' }, { onTrailer });
    expect(own).toBe('yes');
  });

  it('clients send deadline, trace and their own headers', async () => {
    let heard: http2.IncomingHttpHeaders = {};
    const { port } = await startGrpcEchoServer((msg, headers) => {
      heard = headers;
      return msg;
    });
    const { client } = createTestClientForPorts(port);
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
    const { port, grpc } = await startGrpcEchoServer(() => new Promise<string>(() => {}));
    const { client } = createTestClientForPorts(port);
    const error = await expectHoldfastError(client.say({ text: 'x' }, { timeoutMs: 100 }));
    expect(error.code).toBe('deadline_exceeded');
    expect(error.message).toBe(`a-1 at 127.0.0.1:${port} did not respond within 100 ms.`);
    await new Promise<void>((resolve) => grpc.whenIdle(resolve));
  });
});

describe('streams', () => {
  it('streams deliver messages in order, and end on the server when the caller aborts', async () => {
    const { port, grpc } = await startGrpcEchoServer((msg) => msg);
    const { calls } = createTestClientForPorts(port);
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
    const { port } = await startGrpcEchoServer((msg) => msg);
    const dead = await freePort();
    for (let index = 0; index < 10; index++) {
      const { calls } = createTestClientForPorts(dead, port);
      for await (const { status } of createClient(Health, calls.transport('a')).watch({})) {
        expect(status).toBe(1);
        break;
      }
    }
    const { calls } = createTestClientForPorts(dead);
    const none = createClient(Health, calls.transport('a')).watch({});
    const error = await expectHoldfastError(none[Symbol.asyncIterator]().next());
    expect(error.code).toBe('unavailable');
  });
});
