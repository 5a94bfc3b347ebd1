import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import * as http2 from 'node:http2';
import type { AddressInfo } from 'node:net';
import type { DescMethodStreaming } from '@bufbuild/protobuf';
import { createClient } from '@connectrpc/connect';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { after } from '../../../foundation/host/index.ts';
import { steadyHost } from '../../../foundation/host/testing/index.ts';
import { HoldfastError, must } from '../../../foundation/std/index.ts';
import { type GrpcCall, GrpcServer, grpcService, serverOptions } from '../../grpc/index.ts';
import { stringGrpcServiceDescriptor } from '../../grpc/testing/index.ts';
import type { Calls } from '../caller.ts';
import { createCalls } from '../calls.ts';
import { CallContext, runInContext } from '../context.ts';
import type { Outcome } from '../core/events.ts';
import { fixedDiscovery, type Instance } from '../discovery.ts';
import { GrpcConnections } from './connections.ts';
import { GrpcStreamExchange } from './streaming.ts';

const host = steadyHost();

interface Text {
  readonly value: string;
}

type Requests = AsyncIterable<Text>;

interface Client {
  gather(requests: AsyncIterable<Text>): Promise<Text>;
  list(request: Text, options?: { readonly timeoutMs?: number }): AsyncIterable<Text>;
}

const desc = stringGrpcServiceDescriptor('test.Subject', [
  { name: 'Gather', clientStreaming: true },
  { name: 'List', serverStreaming: true },
]);

let gather: (requests: Requests, call: GrpcCall) => Promise<Text>;
let list: (request: Text, call: GrpcCall) => AsyncGenerator<Text>;
let grpc: GrpcServer;
let server: http2.Http2Server;
let sessions: http2.ServerHttp2Session[];
let instance: Instance;
let calls: Calls;
let client: Client;

beforeEach(async () => {
  const handlers = {
    gather: (requests: Requests, call: GrpcCall) => gather(requests, call),
    list: (request: Text, call: GrpcCall) => list(request, call),
  };
  grpc = new GrpcServer({ clock: host.clock, services: [grpcService(desc, handlers as never)] });
  server = http2.createServer(serverOptions);
  grpc.attach(server);
  sessions = [];
  server.on('session', (session) => sessions.push(session));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  instance = { id: 'a-1', incarnation: 'i', host: '127.0.0.1', port, state: 'ready', weight: 1 };
  calls = createCalls({ host, discovery: fixedDiscovery({ a: [instance] }) });
  client = createClient(desc, calls.transport('a')) as unknown as Client;
});

afterEach(async () => {
  await calls.close();
  for (const session of sessions) session.destroy();
  server.close();
});

const idle = (): Promise<void> => new Promise((resolve) => grpc.whenIdle(resolve));
const large = 'x'.repeat(50_000);

/** Resolves once the count has stopped growing. */
async function settled(count: () => number): Promise<void> {
  let before = -1;
  const grows = (): boolean => {
    const now = count();
    const grew = now !== before;
    before = now;
    return grew;
  };
  await expect.poll(grows, { interval: 50 }).toBe(false);
}

describe('a stream', () => {
  it('a stream is cancelled when its reader stops iterating', async () => {
    list = async function* (request, { signal }) {
      yield request;
      await once(signal, 'abort');
    };
    const method = must(desc.method.list, 'the method') as DescMethodStreaming;
    const asked = (async function* () {
      yield { value: 'x' } as never;
    })();
    // Connect's own clients omit the iterator's `return`, so cancelling them needs a signal.
    const answer = await calls.transport('a').stream(method, undefined, undefined, undefined, asked);
    for await (const message of answer.message) {
      expect(message).toMatchObject({ value: 'x' });
      break;
    }
    await idle();
  });

  it('a stream ends at the deadline of the request it belongs to', async () => {
    let deadlineMs: number | undefined;
    list = async function* (request, call) {
      deadlineMs = call.deadlineMs;
      yield request;
      await once(call.signal, 'abort');
    };
    const context = new CallContext({ deadlineMs: host.clock.nowMs() + 300, random: host.random });
    const read = async (): Promise<void> => {
      for await (const _ of client.list({ value: 'x' }, { timeoutMs: 60_000 }));
    };
    await expect(runInContext(context, read)).rejects.toMatchObject({ code: 'deadline_exceeded' });
    expect(deadlineMs).toBeLessThan(host.clock.nowMs() + 1_000);
  });

  it('applies backpressure to the server when the client reads slowly', async () => {
    let yielded = 0;
    list = async function* () {
      for (; yielded < 300; yielded++) yield { value: large };
    };
    const answers = client.list({ value: 'x' })[Symbol.asyncIterator]();
    await answers.next();
    await settled(() => yielded);
    expect(yielded).toBeLessThan(150);
    let read = 1;
    while (!(await answers.next()).done) read += 1;
    expect(read).toBe(300);
  });

  it('applies backpressure to the client when the server reads slowly', async () => {
    const go = Promise.withResolvers<void>();
    gather = async (requests) => {
      await go.promise;
      let taken = 0;
      for await (const _ of requests) taken += 1;
      return { value: String(taken) };
    };
    let sent = 0;
    async function* requests() {
      for (; sent < 300; sent++) yield { value: large };
    }
    const answer = client.gather(requests());
    await settled(() => sent);
    expect(sent).toBeLessThan(150);
    go.resolve();
    expect((await answer).value).toBe('300');
  });

  it('stops reading request messages when the server responds early', async () => {
    gather = async (requests) => {
      for await (const _ of requests) return { value: 'enough' };
      return { value: '' };
    };
    const finished = Promise.withResolvers<void>();
    async function* requests() {
      try {
        for (;;) yield { value: large };
      } finally {
        finished.resolve();
      }
    }
    expect((await client.gather(requests())).value).toBe('enough');
    await finished.promise;
    await idle();
  });

  it('fails with internal on a malformed response message', async () => {
    server.removeAllListeners('stream');
    server.on('stream', (stream: http2.ServerHttp2Stream) => {
      stream.respond({ ':status': 200 }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
      stream.end(Buffer.from([0, 0, 0, 0, 1, 0xff]));
    });
    const answers = client.list({ value: 'x' })[Symbol.asyncIterator]();
    const error = await answers.next().catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(HoldfastError);
    expect(error).toMatchObject({ code: 'internal' });
  });

  it('a stream causes no listener leak warning when 30 share a connection', async () => {
    const warnings: Error[] = [];
    const note = (warning: Error): number => warnings.push(warning);
    process.on('warning', note);
    list = async function* (request) {
      yield request;
    };
    const read = async (): Promise<void> => {
      for await (const _ of client.list({ value: 'x' }));
    };
    await Promise.all(Array.from({ length: 30 }, read));
    process.off('warning', note);
    expect(warnings).toEqual([]);
  });

  it.each(['ends', 'fails'])(
    'a stream ends retries at its first message, even if it %s later',
    async (how) => {
      list = async function* (request, { signal }) {
        yield request;
        await after(host.clock, 400);
        if (how === 'fails') sessions[0]?.destroy();
        expect(signal.aborted).toBe(how === 'fails');
      };
      const connections = new GrpcConnections();
      const frame = Buffer.from([0, 0, 0, 0, 0]);
      const frames = (async function* () {
        yield frame;
      })();
      const exchange = new GrpcStreamExchange(connections, {
        path: '/test.Subject/List',
        frames,
        headers: () => [],
      });
      const commitsAtMs: number[] = [];
      const sentAtMs = host.clock.nowMs();
      const outcome = await new Promise<Outcome>((settled) =>
        exchange.send({
          instance,
          remainingMs: 5_000,
          attempt: 1,
          spanId: '',
          isLate: false,
          committed: () => commitsAtMs.push(host.clock.nowMs() - sentAtMs),
          resend: () => undefined,
          keptWaiting: () => {},
          settled,
        }),
      );
      expect(commitsAtMs).toHaveLength(1);
      expect(commitsAtMs[0]).toBeLessThan(350);
      connections.close();
      const [verdict, status] = how === 'ends' ? ['ok', 0] : ['failed', 14];
      expect(outcome).toEqual({ type: 'answered', verdict, status });
    },
  );
});

describe('gRPC connections', () => {
  const noSink = { message: () => {}, ended: () => {} };

  it('connections close after their last call when the instance is removed', async () => {
    const release = Promise.withResolvers<void>();
    list = async function* (request) {
      await release.promise;
      yield request;
    };
    const connections = new GrpcConnections();
    const known = connections.to(instance);
    connections.retain(new Set([`${instance.host} ${instance.port}`]));
    expect(connections.to(instance)).toBe(known);
    const ended = Promise.withResolvers<HoldfastError | undefined>();
    const call = known.call('/test.Subject/List', [], { message: () => {}, ended: ended.resolve });
    call.end(Buffer.from([0, 0, 0, 0, 0]));
    await expect.poll(() => grpc.callsUnderWay).toBe(1);
    const closed = once(must(sessions[0], 'the session'), 'close');
    connections.retain(new Set());
    release.resolve();
    expect(await ended.promise).toBeUndefined();
    await closed;
    expect(connections.to(instance)).not.toBe(known);
    connections.close();
  });

  it('closing all connections also closes a replaced one that still has a call', async () => {
    list = async function* (request, { signal }) {
      await once(signal, 'abort');
      yield request;
    };
    const connections = new GrpcConnections();
    const old = connections.to(instance);
    old.call('/test.Subject/List', [], noSink).end(Buffer.from([0, 0, 0, 0, 0]));
    await expect.poll(() => grpc.callsUnderWay).toBe(1);
    sessions[0]?.close();
    await expect.poll(() => old.usable).toBe(false);
    expect(connections.to(instance)).not.toBe(old);
    connections.close();
    expect(old.closed).toBe(true);
    await idle();
  });

  it('connections do not inherit the async context of the request that opened them', async () => {
    const storage = new AsyncLocalStorage<string>();
    const connections = new GrpcConnections();
    const connection = storage.run('a request', () => connections.to(instance));
    const store = await new Promise((resolve) => {
      connection.whenConnected(() => resolve(storage.getStore()));
    });
    expect(store).toBeUndefined();
    connections.close();
  });
});
