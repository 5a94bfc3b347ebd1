import { once } from 'node:events';
import * as http2 from 'node:http2';
import { connect } from 'node:net';
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { StringValueSchema } from '@bufbuild/protobuf/wkt';
import * as grpcJs from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { steadyHost } from '../../../foundation/host/testing/index.ts';
import { type AssertionFailure, HoldfastError, must } from '../../../foundation/std/index.ts';
import { type CallContext, currentContext } from '../../../network/calls/index.ts';
import { type GrpcService, grpcService } from '../../../network/grpc/index.ts';
import { stringGrpcServiceDescriptor } from '../../../network/grpc/testing/index.ts';
import type { StartOptions } from '../lifecycle/running.ts';
import { type ServiceUnderTest, startUnderTest } from '../testing/service-under-test.ts';

let subject: ServiceUnderTest;
let client: grpcJs.Client;
let handle: (text: string) => Promise<string>;
let context: CallContext | undefined;

/** Returns `test.Subject/Ask`, a string-to-string method that delegates to the current `handle`. */
function subjectService(): GrpcService {
  const desc = stringGrpcServiceDescriptor('test.Subject', [{ name: 'Ask' }]);
  const ask = async (request: unknown) => {
    context = currentContext();
    return { value: await handle((request as { value: string }).value) };
  };
  return grpcService(desc, { ask } as never);
}

const host = steadyHost({ faultsAllowed: true });

async function start(options: Partial<StartOptions> = {}): Promise<void> {
  subject = await startUnderTest(
    {
      http(app) {
        app.get('/echo', () => ({ echo: '' }));
      },
      grpc: () => [subjectService()],
    },
    { host, limits: { headersTimeoutMs: 300, timeoutCheckMs: 50, drainTimeoutMs: 2_000 }, ...options },
  );
  client = new grpcJs.Client(`127.0.0.1:${subject.service.port}`, grpcJs.credentials.createInsecure());
}

function ask(text: string, metadata: Record<string, string> = {}, timeoutMs = 5_000): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  const bytes = (value: Buffer): Buffer => value;
  const fields = new grpcJs.Metadata();
  for (const [name, value] of Object.entries(metadata)) fields.set(name, value);
  const message = Buffer.from(toBinary(StringValueSchema, create(StringValueSchema, { value: text })));
  const options = { deadline: Date.now() + timeoutMs };
  client.makeUnaryRequest('/test.Subject/Ask', bytes, bytes, message, fields, options, (error, reply) => {
    if (error !== null || reply === undefined) reject(error);
    else resolve(fromBinary(StringValueSchema, reply).value);
  });
  return promise;
}

beforeEach(() => {
  handle = async (text) => text.toUpperCase();
  context = undefined;
});

afterEach(async () => {
  client.close();
  await subject.stop();
});

describe('the message record', () => {
  const traceparent = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;

  /** Sends an empty request, and collects what the record says of its response. */
  async function recordedCall(headers = {}) {
    await start();
    const responses = [];
    onTestFinished(
      host.messages.watch(({ type, description }) => type === 'sent' && responses.push(description.text)),
    );

    const session = http2.connect(`http://127.0.0.1:${subject.service.port}`);
    const head = { ':method': 'POST', ':path': '/test.Subject/Ask', 'content-type': 'application/grpc' };
    const stream = session.request({ ...head, te: 'trailers', traceparent, ...headers });
    stream.end(Buffer.alloc(5)).resume();
    stream.once('close', () => session.close());
    return { stream, responses };
  }

  it('has no response for a call that its caller has cancelled', async () => {
    const handled = Promise.withResolvers<string>();
    handle = () => handled.promise;
    const { stream, responses } = await recordedCall();
    await expect.poll(() => context).toBeDefined();

    const session = stream.session;
    stream.close(http2.constants.NGHTTP2_CANCEL);
    await once(session, 'close');
    handled.resolve('late');
    await subject.stop();
    expect(responses).toEqual([]);
  });

  it('has the response of a handler that reports a cancellation itself', async () => {
    handle = () => Promise.reject(new HoldfastError('cancelled', 'The job was cancelled.'));
    const { responses } = await recordedCall();
    await expect.poll(() => responses).toEqual(['responds CANCELLED to {to}']);
  });

  it('does not attribute the status at a deadline to the handler', async () => {
    const handled = Promise.withResolvers<string>();
    handle = () => handled.promise;
    const { responses } = await recordedCall({ 'grpc-timeout': '200m' });
    await expect.poll(() => responses).toEqual([expect.stringContaining('reports DEADLINE_EXCEEDED')]);
    handled.resolve('late');
  });
});

describe('a port shared by gRPC and HTTP', () => {
  it('speaks gRPC and HTTP/1.1 at the same time', async () => {
    await start();
    const http = await subject.connect();
    for (let n = 0; n < 3; n++) {
      expect(await ask('grüß')).toBe('GRÜSS');
      expect((await http.send('GET', '/echo').answer()).status).toBe(200);
    }
  });

  it('recognises an HTTP/2 preface that arrives byte by byte', async () => {
    await start();
    const raw = await subject.connect();
    const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
    for (const character of preface) {
      raw.write(character);
      await new Promise((resolve) => setImmediate(resolve));
    }
    raw.write(Uint8Array.from([0, 0, 0, 4, 0, 0, 0, 0, 0]));
    // A SETTINGS frame comes back: length, then type 4.
    await expect.poll(() => raw.unread.charCodeAt(3)).toBe(4);
  });

  it.each([
    ['a malformed preface', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r!'],
    ['invalid frames', `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${'\u00ff'.repeat(64)}`],
    ['a connection that breaks after the preface', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'],
  ])('keeps serving after %s', async (_, bytes) => {
    await start();
    const raw = await subject.connect();
    raw.write(Buffer.from(bytes, 'latin1'));
    if (bytes.endsWith('SM\r\n\r\n')) raw.socket.resetAndDestroy();
    await raw.ended();
    expect(await ask('next')).toBe('NEXT');
    expect(subject.logged.join('')).not.toMatch(/ERROR|FATAL/);
  });

  it('keeps serving after a flood of immediately reset streams', async () => {
    await start();
    const session = http2.connect(subject.service.address);
    session.on('error', () => {});
    const headers = { ':method': 'POST', ':path': '/test.Subject/Ask', 'content-type': 'application/grpc' };
    for (let n = 0; n < 2_000 && !session.destroyed; n++) {
      const stream = session.request(headers);
      stream.on('error', () => {});
      stream.close(http2.constants.NGHTTP2_CANCEL);
    }
    await new Promise<void>((resolve) => {
      if (session.destroyed) resolve();
      else session.close(resolve);
    });
    expect(await ask('next')).toBe('NEXT');
  });
});

describe('incoming gRPC calls', () => {
  it('gRPC calls run with the trace and deadline from their headers', async () => {
    await start();
    const traceId = '4bf92f3577b34da6a3ce929d0e0e4736';
    handle = async () => String(currentContext()?.deadlineMs);
    const deadlineMs = await ask('x', { traceparent: `00-${traceId}-00f067aa0ba902b7-01` }, 60_000);
    expect(context?.trace.traceId).toBe(traceId);
    const remainingMs = Number(deadlineMs) - host.clock.nowMs();
    expect(remainingMs).toBeGreaterThan(40_000);
    expect(remainingMs).toBeLessThanOrEqual(60_001);
  });

  it('logs an unexpected gRPC error with its cause, and returns a HoldfastError as a status', async () => {
    await start();
    handle = async () => {
      throw new Error('query failed', { cause: new Error('no such table') });
    };
    await expect(ask('x')).rejects.toMatchObject({ code: grpcJs.status.INTERNAL });
    expect(subject.logged.at(-1)).toMatch(
      /ERROR service=S procedure=test.Subject\/Ask status=error error="query failed: no such table"/,
    );
    handle = async () => {
      throw new HoldfastError('not_found', 'There is none.');
    };
    await expect(ask('x')).rejects.toMatchObject({
      code: grpcJs.status.NOT_FOUND,
      details: 'There is none.',
    });
  });

  it('gRPC calls return INTERNAL and report a bug when an assertion fails', async () => {
    const bug = Promise.withResolvers<AssertionFailure>();
    await start({ onBug: bug.resolve });
    handle = async () => must<string>(undefined, 'what is always there');
    await expect(ask('x')).rejects.toMatchObject({ code: grpcJs.status.INTERNAL });
    expect((await bug.promise).message).toBe('Missing: what is always there');
    expect(subject.logged.at(-1)).toMatch(/FATAL/);
  });

  it('gRPC calls are shed with UNAVAILABLE beyond the in-flight limit', async () => {
    await start({ limits: { requestsInFlightMax: 1 } });
    const release = Promise.withResolvers<string>();
    handle = () => release.promise;
    const first = ask('x');
    await expect.poll(() => context).toBeDefined();
    await expect(ask('y')).rejects.toMatchObject({ code: grpcJs.status.UNAVAILABLE });
    release.resolve('done');
    expect(await first).toBe('done');
  });

  it('gRPC calls count towards the HTTP request limit, while gRPC health checks are exempt', async () => {
    await start({ limits: { requestsInFlightMax: 1 } });
    const release = Promise.withResolvers<string>();
    handle = () => release.promise;
    const first = ask('x');
    await expect.poll(() => context).toBeDefined();
    expect((await fetch(subject.url('/echo'))).status).toBe(503);
    const same = (bytes: Buffer): Buffer => bytes;
    const health = await new Promise((resolve, reject) => {
      const path = '/grpc.health.v1.Health/Check';
      client.makeUnaryRequest(path, same, same, Buffer.alloc(0), (error, reply) =>
        error === null ? resolve(reply) : reject(error),
      );
    });
    expect(health).toBeDefined();
    release.resolve('done');
    await first;
    await expect.poll(async () => (await fetch(subject.url('/echo'))).status).toBe(200);
  });

  it('gRPC and HTTP share the in-flight limit in both directions, while /health is exempt', async () => {
    await start({ limits: { requestsInFlightMax: 1 } });
    const release = Promise.withResolvers<string>();
    handle = () => release.promise;
    const call = ask('x');
    await expect.poll(() => context).toBeDefined();
    expect((await fetch(subject.url('/echo'))).status).toBe(503);
    expect((await fetch(subject.url('/health'))).status).toBe(200);
    release.resolve('done');
    expect(await call).toBe('done');
    await expect.poll(async () => (await fetch(subject.url('/echo'))).status).toBe(200);
    // The body never ends, so this request stays in flight while it is connected.
    const raw = await subject.connect();
    const probe = await subject.connect();
    await raw.send('GET', '/health').answer();
    raw.write('GET /echo HTTP/1.1\r\nHost: test\r\nContent-Length: 9\r\n\r\n{');
    await expect.poll(async () => (await probe.send('GET', '/echo').answer()).status).toBe(503);
    await expect(ask('y')).rejects.toMatchObject({ code: grpcJs.status.UNAVAILABLE });
  });

  it('gRPC calls release their in-flight slot when the request message times out', async () => {
    await start({ limits: { requestsInFlightMax: 1, headersTimeoutMs: 100, requestTimeoutMs: 200 } });
    const session = http2.connect(subject.service.address);
    const headers = { ':method': 'POST', ':path': '/test.Subject/Ask', 'content-type': 'application/grpc' };
    const stream = session.request(headers);
    const [answer] = (await once(stream, 'response')) as [http2.IncomingHttpHeaders];
    expect(answer['grpc-status']).toBe(String(grpcJs.status.DEADLINE_EXCEEDED));
    await once(stream.resume(), 'close');
    session.close();
    expect(await ask('next')).toBe('NEXT');
  });

  it('gRPC calls end when the client half-closes the connection', async () => {
    await start();
    handle = () => new Promise(() => {});
    const socket = connect(subject.service.port, '127.0.0.1');
    const session = http2.connect(subject.service.address, { createConnection: () => socket });
    const headers = { ':method': 'POST', ':path': '/test.Subject/Ask', 'content-type': 'application/grpc' };
    session
      .request(headers)
      .on('error', () => {})
      .end(Buffer.alloc(5));
    await expect.poll(() => context).toBeDefined();
    socket.end();
    await once(socket, 'close');
  });

  it('gRPC calls must start within headersTimeoutMs, or the connection is closed', async () => {
    await start({ limits: { headersTimeoutMs: 200, timeoutCheckMs: 50 } });
    const silent = http2.connect(`http://127.0.0.1:${subject.service.port}`);
    silent.on('error', () => {});
    const startedAtMs = performance.now();
    await once(silent, 'close');
    expect(performance.now() - startedAtMs).toBeGreaterThanOrEqual(190);
    expect(await ask('x')).toBe('X');
  });

  it('gRPC calls are held back while a drill pauses the process', async () => {
    await start();
    const faults = subject.url('/_holdfast/faults');
    await fetch(faults, { method: 'POST', body: '{"kind":"pause"}' });
    const held = ask('late');
    await expect(ask('early', {}, 100)).rejects.toMatchObject({ code: grpcJs.status.DEADLINE_EXCEEDED });
    const handled: string[] = [];
    handle = async (text) => {
      handled.push(text);
      return text.toUpperCase();
    };
    await fetch(faults, { method: 'DELETE' });
    expect(await held).toBe('LATE');
    expect(handled).toEqual(['late']);
  });
});

describe('drain', () => {
  it('a drain finishes gRPC calls in flight', async () => {
    await start();
    const release = Promise.withResolvers<string>();
    handle = () => release.promise;
    const call = ask('x');
    await expect.poll(() => context).toBeDefined();
    const drained = subject.service.drain();
    release.resolve('done');
    expect(await call).toBe('done');
    await drained;
  });

  it('a drain aborts gRPC calls that outlast drainTimeoutMs', async () => {
    await start({ limits: { drainTimeoutMs: 50 } });
    handle = () => new Promise(() => {});
    const cutOff = expect(ask('x')).rejects.toMatchObject({ code: grpcJs.status.UNAVAILABLE });
    await expect.poll(() => context).toBeDefined();
    await subject.service.drain();
    await cutOff;
  });

  it('a drain closes idle HTTP/2 connections', async () => {
    await start();
    const session = http2.connect(subject.service.address);
    await once(session, 'remoteSettings');
    const closed = once(session, 'close');
    await subject.service.drain();
    await closed;
  });
});
