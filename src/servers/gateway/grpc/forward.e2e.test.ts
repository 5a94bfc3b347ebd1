import { once } from 'node:events';
import type { ServerHttp2Stream } from 'node:http2';
import { request } from 'undici';
import { afterEach, describe, expect, it } from 'vitest';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { GrpcCall } from '../../../network/grpc/index.ts';
import { stringGrpcServiceDescriptor } from '../../../network/grpc/testing/index.ts';
import { createSigningKey, identityHeader, KeySet, TokenIssuer } from '../../../network/identity/index.ts';
import { startGatewayForUpstreamPort, startHttpUpstream } from '../testing/stage.ts';
import { GrpcGatewayFixture, postGrpcRequest } from './testing/stage.ts';
import { type GrpcTestTextMessage, grpcTestHost } from './testing/subject.ts';

const stage = new GrpcGatewayFixture();

afterEach(() => stage.clear());

async function* texts(...values: string[]): AsyncGenerator<GrpcTestTextMessage> {
  for (const value of values) yield { value };
}

async function valuesOf(answers: AsyncIterable<GrpcTestTextMessage>): Promise<string[]> {
  const values: string[] = [];
  for await (const { value } of answers) values.push(value);
  return values;
}

/** A gRPC frame with an empty message. */
const emptyFrame = Buffer.alloc(5);
const say = { ':path': '/test.Subject/Say' };

describe('gRPC through the gateway', () => {
  it('forwards unary, client-streaming, server-streaming and bidirectional calls', async () => {
    const { port } = await stage.instance();
    const client = stage.client((await stage.gateway([port])).service.address);
    expect((await client.say({ value: 'hi' })).value).toBe('hi');
    expect((await client.gather(texts('a', 'b'))).value).toBe('a b');
    expect(await valuesOf(client.list({ value: 'a b c' }))).toEqual(['a', 'b', 'c']);
    expect(await valuesOf(client.chat(texts('x', 'y')))).toEqual(['x', 'y']);
  });

  it('delivers each response of a bidirectional stream before the next request', async () => {
    const { port } = await stage.instance();
    const client = stage.client((await stage.gateway([port])).service.address);
    let heard = Promise.withResolvers<void>();
    async function* inTurn(): AsyncGenerator<GrpcTestTextMessage> {
      for (const value of ['one', 'two', 'three']) {
        yield { value };
        await heard.promise;
        heard = Promise.withResolvers();
      }
    }
    const values: string[] = [];
    for await (const { value } of client.chat(inTurn())) {
      values.push(value);
      heard.resolve();
    }
    expect(values).toEqual(['one', 'two', 'three']);
  });

  it('shares its port and routes with HTTP/1.1', async () => {
    const { port } = await stage.instance();
    const gateway = await startGatewayForUpstreamPort(port);
    const address = `http://127.0.0.1:${gateway.port}`;
    expect((await request(`${address}/status`)).statusCode).toBe(200);
    // The prefix is not stripped, so the instance gets a call to a procedure that it does not have.
    const answer = await postGrpcRequest(stage.session(address), { ':path': '/up/Say' }, emptyFrame);
    expect(answer.headers['grpc-status']).toBe('12');
    expect(answer.headers['grpc-message']).toBe('There is no procedure /up/Say.');
  });

  it('forwards call metadata, and replaces or strips headers reserved for the gateway', async () => {
    let heard: GrpcCall['headers'] = {};
    const { port } = await stage.instance({
      async say(text, { headers }) {
        heard = headers;
        return text;
      },
    });
    const { service } = await stage.gateway([port]);
    const session = stage.session(service.address);
    const traceparent = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;
    await postGrpcRequest(
      session,
      {
        ...say,
        authorization: 'Bearer x',
        'some-bin': 'AAEC',
        'x-user': '1',
        'x-holdfast-key': 'stolen',
        'x-forwarded-for': '1.2.3.4',
        x_forwarded_for: '1.2.3.4',
        'grpc-previous-rpc-attempts': '7',
        traceparent,
      },
      emptyFrame,
    );
    expect(heard).toMatchObject({
      ...{ authorization: 'Bearer x', 'some-bin': 'AAEC' },
      'x-forwarded-for': '127.0.0.1',
      'x-forwarded-proto': 'http',
      'x-forwarded-host': new URL(service.address).host,
      traceparent: expect.stringMatching(/^00-[0-9a-f]{32}-[0-9a-f]{16}-00$/),
    });
    for (const name of ['x-user', 'x-holdfast-key', 'x_forwarded_for', 'grpc-previous-rpc-attempts']) {
      expect(heard).not.toHaveProperty(name);
    }
    // The client set no deadline, so the service's own calls use their default timeouts.
    expect(heard).not.toHaveProperty('grpc-timeout');
  });

  it('forwards the bytes, headers and trailers of a response, except internal headers', async () => {
    const instance = await stage.instance();
    instance.server.removeAllListeners('stream');
    instance.server.on('stream', (stream: ServerHttp2Stream) => {
      const headers = { 'content-type': 'application/grpc', 'grpc-encoding': 'gzip', early: 'yes' };
      stream.respond({ ...headers, 'x-holdfast-secret': 's' }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0', late: 'yes' }));
      stream.end(Buffer.from([1, 0, 0, 0, 1, 0xff]));
    });
    const { service } = await stage.gateway([instance.port]);
    const { headers, trailers, body } = await postGrpcRequest(
      stage.session(service.address),
      say,
      emptyFrame,
    );
    expect(headers).toMatchObject({ ':status': 200, 'grpc-encoding': 'gzip', early: 'yes' });
    expect(headers).not.toHaveProperty('x-holdfast-secret');
    expect(trailers).toMatchObject({ 'grpc-status': '0', late: 'yes' });
    expect([...body]).toEqual([1, 0, 0, 0, 1, 0xff]);
  });

  it('forwards a trailers-only response as trailers-only', async () => {
    const { port } = await stage.instance({
      say: () => Promise.reject(new HoldfastError('not_found', 'No such word: ü.')),
    });
    const { service } = await stage.gateway([port]);
    const { headers, trailers } = await postGrpcRequest(stage.session(service.address), say, emptyFrame);
    expect(headers).toMatchObject({ 'grpc-status': '5', 'grpc-message': 'No such word: %C3%BC.' });
    expect(trailers).toBeUndefined();
    const client = stage.client(service.address);
    await expect(client.say({ value: '' })).rejects.toMatchObject({
      code: 'not_found',
      message: 'No such word: ü.',
    });
  });

  it('forwards the remaining deadline, and ends the call when it expires', async () => {
    const timeouts: unknown[] = [];
    const { port } = await stage.instance({
      async say(_, { headers, signal }) {
        timeouts.push(headers['grpc-timeout']);
        await once(signal, 'abort');
        return { value: '' };
      },
      async *list(text, { signal }) {
        yield text;
        await once(signal, 'abort');
      },
    });
    const { service } = await stage.gateway([port]);
    const session = stage.session(service.address);
    const { headers } = await postGrpcRequest(session, { ...say, 'grpc-timeout': '300m' }, emptyFrame);
    expect(headers['grpc-status']).toBe('4');
    expect(timeouts).toEqual([expect.stringMatching(/^(300|2\d\d|1\d\d)m$/)]);
    const client = stage.client(service.address);
    const listed = valuesOf(client.list({ value: 'x' }, { timeoutMs: 300 }));
    await expect(listed).rejects.toMatchObject({ code: 'deadline_exceeded' });
  });

  it('returns UNIMPLEMENTED without a route, and UNAVAILABLE without an instance', async () => {
    const { service, logged } = await stage.gateway([]);
    const session = stage.session(service.address);
    const status = async (path: string): Promise<unknown> =>
      (await postGrpcRequest(session, { ':path': path }, emptyFrame)).headers['grpc-status'];
    expect(await status('/test.Other/Say')).toBe('12');
    expect(await status('/test.Subject/../Say')).toBe('12');
    expect(await status('/test.Subject/Say?x')).toBe('12');
    expect(await status('/test.Subject/Say')).toBe('14');
    expect(logged.join('')).toContain('test.Subject/Say');
    const other = stringGrpcServiceDescriptor('test.Other', [{ name: 'Say' }]);
    const call = stage.client(service.address, other).say({ value: '' });
    await expect(call).rejects.toMatchObject({ code: 'unimplemented' });
  });

  it('forwards the identity of a valid token only, and ends its stream at a revocation', async () => {
    const keys = new KeySet([await createSigningKey()]);
    const authen = await startHttpUpstream((_, response) => response.end(JSON.stringify(keys.publicKeys)));
    let heard: GrpcCall['headers'] = {};
    const { port } = await stage.instance({
      async say(text, { headers }) {
        heard = headers;
        return text;
      },
    });
    const jwksUrl = `http://127.0.0.1:${authen.port}/`;
    const auth = { jwksUrl, issuer: 'authen', audience: 'gateway' };
    const { service } = await stage.gateway([port], { auth: 'required' }, { auth });
    const session = stage.session(service.address);
    const ask = async (more: Record<string, string>): Promise<unknown> =>
      (await postGrpcRequest(session, { ...say, ...more }, emptyFrame)).headers['grpc-status'];
    expect(await ask({})).toBe('16');
    expect(await ask({ authorization: 'Bearer x', [identityHeader]: 'forged' })).toBe('16');
    expect(heard).toEqual({});
    const issuer = new TokenIssuer('authen', keys, grpcTestHost.clock);
    const token = await issuer.issue({ user: '7', audience: 'gateway', lifetimeMs: 60_000 });
    expect(await ask({ authorization: `Bearer ${token}` })).toBeUndefined();
    expect(heard[identityHeader]).toEqual(expect.stringMatching(/^ey/));

    async function* endless() {
      yield { value: 'first' };
      await new Promise(() => {});
    }
    const headers = { authorization: `Bearer ${token}` };
    const replies = stage.client(service.address).chat(endless(), { headers })[Symbol.asyncIterator]();
    await replies.next();
    await stage.revocations.revoke('7', grpcTestHost.clock.wallMs());
    await expect(replies.next()).rejects.toMatchObject({ code: 'unauthenticated' });
  });

  it("applies the route's rate limit per client address behind a trusted proxy", async () => {
    const { port } = await stage.instance();
    const terms = { rateLimit: { perS: 0.01, burst: 1, by: 'address' } } as const;
    const { service } = await stage.gateway([port], terms, { trustedPeers: ['127.0.0.1'] });
    const session = stage.session(service.address);
    const ask = async (client: string): Promise<unknown> =>
      (await postGrpcRequest(session, { ...say, 'x-forwarded-for': client }, emptyFrame)).headers[
        'grpc-status'
      ];
    expect(await ask('1.1.1.1')).toBeUndefined();
    expect(await ask('1.1.1.1')).toBe('8');
    expect(await ask('2.2.2.2')).toBeUndefined();
  });

  it("applies the route's body limit to each message, not to the whole stream", async () => {
    const { port, grpc } = await stage.instance();
    const { service, logged } = await stage.gateway([port], { bodyBytesMax: 10 });
    const client = stage.client(service.address);
    const letters = [...'abcdefghijklmnopqrst'];
    expect((await client.gather(texts(...letters))).value).toBe(letters.join(' '));
    const tooLarge = { code: 'resource_exhausted', message: expect.stringContaining('10 bytes') };
    await expect(client.say({ value: 'nine bytes' })).rejects.toMatchObject(tooLarge);
    await expect(valuesOf(client.chat(texts('fits', 'does not fit')))).rejects.toMatchObject(tooLarge);
    await expect.poll(() => grpc.callsUnderWay).toBe(0);
    expect(logged.join('')).not.toContain('ERROR');
  });

  it("applies the route's timeout only until the response begins", async () => {
    const go = Promise.withResolvers<void>();
    const { port } = await stage.instance({
      async say(text, { signal }) {
        await once(signal, 'abort');
        return text;
      },
      async *list(text) {
        yield text;
        await go.promise;
        yield text;
      },
    });
    const { service } = await stage.gateway([port], { timeoutMs: 100 });
    const answers = stage.client(service.address).list({ value: 'x' })[Symbol.asyncIterator]();
    expect(await answers.next()).toMatchObject({ value: { value: 'x' } });
    const { headers } = await postGrpcRequest(stage.session(service.address), say, emptyFrame);
    expect(headers['grpc-status']).toBe('4');
    go.resolve();
    expect(await answers.next()).toMatchObject({ value: { value: 'x' } });
  });

  it('returns 415 with a hint for an HTTP/2 request that is not gRPC', async () => {
    const { service } = await stage.gateway([]);
    const headers = { ...say, 'content-type': 'application/json' };
    const answer = await postGrpcRequest(stage.session(service.address), headers, Buffer.from('{}'));
    expect(answer.headers[':status']).toBe(415);
    expect(answer.body.toString()).toContain('use HTTP/1.1 for anything else');
  });

  it('reports the HTTP status of an instance that sends a non-gRPC response', async () => {
    const instance = await stage.instance();
    instance.server.removeAllListeners('stream');
    instance.server.on('stream', (stream: ServerHttp2Stream) => {
      stream.respond({ ':status': 404 });
      stream.end('nothing here');
    });
    const { service } = await stage.gateway([instance.port]);
    const call = stage.client(service.address).say({ value: '' });
    await expect(call).rejects.toMatchObject({
      code: 'unimplemented',
      message: expect.stringContaining('HTTP status 404'),
    });
  });

  it('closes a connection that sends invalid frames without affecting others', async () => {
    const { port } = await stage.instance();
    const { service, connect } = await stage.gateway([port]);
    const client = stage.client(service.address);
    const answers = client.chat(
      (async function* () {
        yield* texts('before');
        const garbage = await connect();
        garbage.write(
          'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00garbage garbage garbage',
        );
        await garbage.ended();
        yield* texts('after');
      })(),
    );
    expect(await valuesOf(answers)).toEqual(['before', 'after']);
  });
});
