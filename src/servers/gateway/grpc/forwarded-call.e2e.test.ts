import { once } from 'node:events';
import * as http2 from 'node:http2';
import { afterEach, describe, expect, it } from 'vitest';
import type { GrpcCall } from '../../../network/grpc/index.ts';
import { limits } from '../limits.ts';
import {
  http2ConnectionPreface,
  http2DataFrame,
  http2HeadersFrame,
  http2ResetStreamFrame,
  http2SettingsAckFrame,
} from './testing/frames.ts';
import { GrpcGatewayFixture, postGrpcRequest } from './testing/stage.ts';
import type { GrpcTestInstance, GrpcTestTextMessage } from './testing/subject.ts';

const stage = new GrpcGatewayFixture();

afterEach(() => stage.clear());

const large = 'x'.repeat(50_000);
const idle = ({ grpc }: GrpcTestInstance): Promise<void> =>
  new Promise((resolve) => grpc.whenIdle(resolve));

/** Resolves once the count has stopped changing. */
async function settled(count: () => number): Promise<void> {
  let before = -1;
  const grows = (): boolean => {
    const now = count();
    const grew = now !== before;
    before = now;
    return grew;
  };
  await expect.poll(grows, { interval: 100 }).toBe(false);
}

describe('forwarded gRPC call', () => {
  it('applies backpressure to the instance while the client does not read', async () => {
    let yielded = 0;
    const { port } = await stage.instance({
      async *list() {
        for (; yielded < 400; yielded++) yield { value: large };
      },
    });
    const client = stage.client((await stage.gateway([port])).service.address);
    const answers = client.list({ value: '' })[Symbol.asyncIterator]();
    await answers.next();
    await settled(() => yielded);
    expect(yielded).toBeLessThan(150);
    // The stalled call does not block other calls.
    expect((await client.say({ value: 'hi' })).value).toBe('hi');
    let read = 1;
    while (!(await answers.next()).done) read += 1;
    expect(read).toBe(400);
  });

  it('applies backpressure to the client while the instance does not read', async () => {
    const go = Promise.withResolvers<void>();
    const { port } = await stage.instance({
      async gather(requests) {
        await go.promise;
        let taken = 0;
        for await (const _ of requests) taken += 1;
        return { value: String(taken) };
      },
    });
    const client = stage.client((await stage.gateway([port])).service.address);
    let sent = 0;
    async function* requests(): AsyncGenerator<GrpcTestTextMessage> {
      for (; sent < 400; sent++) yield { value: large };
    }
    const answer = client.gather(requests());
    await settled(() => sent);
    expect(sent).toBeLessThan(150);
    go.resolve();
    expect((await answer).value).toBe('400');
  });

  it("propagates the client's cancellation to the instance", async () => {
    const begun = Promise.withResolvers<void>();
    const instance = await stage.instance({
      async say(text, { signal }) {
        begun.resolve();
        await once(signal, 'abort');
        return text;
      },
    });
    const { service } = await stage.gateway([instance.port]);
    const cancel = new AbortController();
    const call = stage.client(service.address).say({ value: '' }, { signal: cancel.signal });
    await begun.promise;
    cancel.abort();
    await expect(call).rejects.toMatchObject({ code: 'cancelled' });
    await idle(instance);
  });

  it('fails with UNAVAILABLE when the instance resets the stream', async () => {
    const instance = await stage.instance();
    instance.server.removeAllListeners('stream');
    instance.server.on('stream', (stream: http2.ServerHttp2Stream) => {
      stream.on('error', () => {});
      stream.close(http2.constants.NGHTTP2_INTERNAL_ERROR);
    });
    const { service } = await stage.gateway([instance.port]);
    const call = stage.client(service.address).say({ value: '' });
    await expect(call).rejects.toMatchObject({ code: 'unavailable', answered: true });
  });

  it('completes when the instance responds while the client is still sending', async () => {
    const instance = await stage.instance({
      async gather(requests) {
        for await (const { value } of requests) return { value };
        return { value: '' };
      },
    });
    const client = stage.client((await stage.gateway([instance.port])).service.address);
    const finished = Promise.withResolvers<void>();
    async function* endless(): AsyncGenerator<GrpcTestTextMessage> {
      try {
        for (;;) yield { value: large };
      } finally {
        finished.resolve();
      }
    }
    expect((await client.gather(endless())).value).toBe(large);
    await Promise.all([finished.promise, idle(instance)]);
  });

  it('fails without a retry when the instance dies after receiving it', async () => {
    const heard: GrpcTestInstance[] = [];
    const instances: GrpcTestInstance[] = [];
    for (const index of [0, 1]) {
      const dies = async (
        text: GrpcTestTextMessage,
        { signal }: GrpcCall,
      ): Promise<GrpcTestTextMessage> => {
        const instance = instances[index] as GrpcTestInstance;
        heard.push(instance);
        instance.kill();
        await once(signal, 'abort');
        return text;
      };
      instances.push(await stage.instance({ say: dies }));
    }
    const { service } = await stage.gateway(instances.map(({ port }) => port));
    const call = stage.client(service.address).say({ value: '' });
    await expect(call).rejects.toMatchObject({ code: 'unavailable', answered: true });
    expect(heard).toHaveLength(1);
  });

  it('fails with UNAVAILABLE when the instance dies in the middle of the response', async () => {
    const instance = await stage.instance({
      async *list(text, { signal }) {
        yield text;
        await once(signal, 'abort');
      },
    });
    const { service } = await stage.gateway([instance.port]);
    const answers = stage.client(service.address).list({ value: 'a' })[Symbol.asyncIterator]();
    expect((await answers.next()).value).toMatchObject({ value: 'a' });
    instance.kill();
    await expect(answers.next()).rejects.toMatchObject({ code: 'unavailable', answered: true });
  });

  it('retries on another instance when one is down or refuses the stream', async () => {
    const gone = await stage.instance();
    gone.kill();
    const refusing = await stage.instance();
    refusing.server.removeAllListeners('stream');
    let refused = 0;
    refusing.server.on('stream', (stream: http2.ServerHttp2Stream) => {
      stream.on('error', () => {});
      stream.once('data', () => {
        refused += 1;
        stream.close(http2.constants.NGHTTP2_REFUSED_STREAM);
      });
    });
    const { port } = await stage.instance();
    const { service } = await stage.gateway([gone.port, refusing.port, port]);
    const client = stage.client(service.address);
    for (const value of ['a', 'b', 'c', 'd']) expect((await client.say({ value })).value).toBe(value);
    expect(refused).toBeGreaterThan(0);
  });

  it('fails when it is refused after sending more than the retry buffer holds', async () => {
    const refusing = await stage.instance();
    refusing.server.removeAllListeners('stream');
    refusing.server.on('stream', (stream: http2.ServerHttp2Stream) => {
      stream.on('error', () => {});
      let bytes = 0;
      stream.on('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes > limits.repeatedBodyBytesMax) stream.close(http2.constants.NGHTTP2_REFUSED_STREAM);
      });
    });
    const { service } = await stage.gateway([refusing.port, refusing.port]);
    const frame = Buffer.alloc(2 * limits.repeatedBodyBytesMax);
    const { headers } = await postGrpcRequest(
      stage.session(service.address),
      { ':path': '/test.Subject/Say' },
      frame,
    );
    expect(headers['grpc-status']).toBe('14');
    expect(headers['grpc-message']).toContain('cannot be sent again');
  });

  it.each([
    ['in the write that opened it', 1, 0],
    ['in the write that opened it', 1, 8],
    ['under backpressure', 30, 0],
    ['under backpressure', 30, 8],
  ])('leaks nothing when reset %s (%i frames, code %i)', async (_, frames, code) => {
    let begun = false;
    const instance = await stage.instance({
      async gather(_requests, { signal }) {
        begun = true;
        await once(signal, 'abort');
        return { value: '' };
      },
    });
    const { service, connect, logged } = await stage.gateway([instance.port]);
    const connection = await connect();
    const path = '/test.Subject/Gather';
    if (frames === 1) {
      connection.write(
        Buffer.concat([
          http2ConnectionPreface,
          http2HeadersFrame(path),
          http2DataFrame(5),
          http2ResetStreamFrame(code),
        ]),
      );
    } else {
      connection.write(Buffer.concat([http2ConnectionPreface, http2HeadersFrame(path)]));
      await expect.poll(() => begun).toBe(true);
      connection.write(http2SettingsAckFrame);
      for (let sent = 0; sent < frames; sent++) connection.write(http2DataFrame(16_000));
      await settled(() => connection.socket.bytesWritten);
      connection.write(http2ResetStreamFrame(code));
    }
    expect((await stage.client(service.address).say({ value: 'next' })).value).toBe('next');
    await idle(instance);
    await service.drain(2_000);
    expect(logged.join('')).not.toContain('cut off');
  });

  it('completes while the gateway drains', async () => {
    const begun = Promise.withResolvers<void>();
    const release = Promise.withResolvers<void>();
    const { port } = await stage.instance({
      async *list(text) {
        yield text;
        begun.resolve();
        await release.promise;
        yield { value: 'last' };
      },
    });
    const { service } = await stage.gateway([port]);
    const session = stage.session(service.address);
    const goaway = once(session, 'goaway');
    const answer = postGrpcRequest(session, { ':path': '/test.Subject/List' }, Buffer.alloc(5));
    await begun.promise;
    const drained = service.drain();
    await goaway;
    release.resolve();
    const { body, trailers } = await answer;
    expect(body.toString()).toContain('last');
    expect(trailers).toMatchObject({ 'grpc-status': '0' });
    await drained;
  });
});
