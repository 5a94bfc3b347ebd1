import * as http2 from 'node:http2';
import { promisify } from 'node:util';
import { gunzipSync, gzipSync } from 'node:zlib';
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { StringValueSchema } from '@bufbuild/protobuf/wkt';
import { createClient } from '@connectrpc/connect';
import * as grpc from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { createCalls, fixedDiscovery, instanceAt } from '../../../network/calls/index.ts';
import { frameOf, grpcService } from '../../../network/grpc/index.ts';
import { stringGrpcServiceDescriptor } from '../../../network/grpc/testing/index.ts';
import { startUnderTest } from '../testing/service-under-test.ts';

const desc = stringGrpcServiceDescriptor('test.Echo', [
  { name: 'Say' },
  { name: 'Chat', clientStreaming: true, serverStreaming: true },
]);
const long = 'compressible '.repeat(1_000);
const encode = (value: string) =>
  Buffer.from(toBinary(StringValueSchema, create(StringValueSchema, { value })));
const decode = (bytes: Buffer) => fromBinary(StringValueSchema, bytes).value;
const compressed = (bytes: Buffer) => frameOf(bytes).fill(1, 0, 1);
const patient = { timeoutMs: 15_000 };

async function serve(): Promise<string> {
  const handlers = { say: (request: object) => request, chat: (requests: object) => requests };
  const subject = await startUnderTest({ grpc: () => [grpcService(desc, handlers as never)] });
  onTestFinished(() => subject.stop());
  return subject.service.address;
}

function clientOf(address: string, options = {}) {
  const discovery = fixedDiscovery({ it: [instanceAt('it', address)] });
  const calls = createCalls({ host: nodeHost({ faultsAllowed: false }), discovery });
  onTestFinished(() => calls.close());
  return createClient(desc, calls.transport('it', options)) as never as {
    say(request: object, options: object): Promise<{ value: string }>;
    chat(requests: object, options: object): AsyncIterable<{ value: string }>;
  };
}

async function post(method: string, encoding: string, body: Buffer, more = {}) {
  const session = http2.connect(await serve());
  onTestFinished(() => session.destroy());
  const head = { ':method': 'POST', ':path': `/test.Echo/${method}`, 'content-type': 'application/grpc' };
  const stream = session.request({ ...head, 'grpc-encoding': encoding, ...more });
  const fields: http2.IncomingHttpHeaders = {};
  for (const event of ['response', 'trailers']) stream.on(event, (each) => Object.assign(fields, each));
  return { fields, body: Buffer.concat(await stream.end(body).toArray()) };
}

describe.each(['gzip', 'deflate'] as const)('gRPC compression with %s', (compression) => {
  it('compression works between grpc-js and a service', async () => {
    const options = { 'grpc.default_compression_algorithm': grpc.compressionAlgorithms[compression] };
    const client = new grpc.Client(new URL(await serve()).host, grpc.credentials.createInsecure(), options);
    onTestFinished(() => client.close());
    const stream = client.makeBidiStreamRequest('/test.Echo/Chat', encode, decode);
    stream.write(long);
    expect(await stream.end('short').toArray()).toEqual([long, 'short']);
    const unary = promisify((done: grpc.requestCallback<string>) => {
      client.makeUnaryRequest('/test.Echo/Say', encode, decode, long, done);
    });
    expect(await unary()).toBe(long);
  });

  it('compression works between calls and grpc-js', async () => {
    const server = new grpc.Server();
    const say: grpc.handleUnaryCall<string, string> = ({ request }, done) => done(null, request);
    server.register('/test.Echo/Say', say, encode, decode, 'unary');
    const port = await promisify(server.bindAsync).call(
      server,
      '127.0.0.1:0',
      grpc.ServerCredentials.createInsecure(),
    );
    onTestFinished(() => server.forceShutdown());
    const client = clientOf(`http://127.0.0.1:${port}`, { compression });
    expect((await client.say({ value: long }, patient)).value).toBe(long);
  });

  it('compression works between calls and a service, in both directions', async () => {
    const client = clientOf(await serve(), { compression });
    expect((await client.say({ value: long }, patient)).value).toBe(long);
    const requests = ReadableStream.from([{ value: long }, { value: '' }]);
    expect(await Array.fromAsync(client.chat(requests, patient), ({ value }) => value)).toEqual([long, '']);
  });
});

describe.each(['Say', 'Chat'])('a compressed request to %s', (method) => {
  it('a compressed request gets a compressed response, unless the client rules that out', async () => {
    const request = compressed(gzipSync(encode(long)));
    const { fields, body } = await post(method, 'gzip', request);
    expect([fields['grpc-encoding'], body[0], decode(gunzipSync(body.subarray(5)))]).toEqual([
      'gzip',
      1,
      long,
    ]);
    const plain = await post(method, 'gzip', request, { 'grpc-accept-encoding': 'identity' });
    expect(plain.body).toEqual(frameOf(encode(long)));
  });

  it.each([
    ['snappy', Buffer.from('x'), '12', 'snappy'],
    ['gzip', Buffer.from('not gzip'), '13', 'not valid gzip'],
    ['gzip', gzipSync(Buffer.alloc(4 * 1024 * 1024 + 1)), '8', 'limit of 4194304 bytes'],
  ])(
    'an undecodable request gets an error status and the accepted encodings (%#)',
    async (encoding, bytes, status, why) => {
      expect((await post(method, encoding, compressed(bytes))).fields).toMatchObject({
        'grpc-status': status,
        'grpc-message': expect.stringContaining(why),
        'grpc-accept-encoding': 'identity,deflate,gzip',
      });
    },
  );
});

it('limits the decompressed size of a response', async () => {
  const server = http2.createServer().listen(0, '127.0.0.1');
  server.on('stream', (stream: http2.ServerHttp2Stream) => {
    stream.on('error', () => {});
    stream.respond({ ':status': 200, 'content-type': 'application/grpc', 'grpc-encoding': 'gzip' });
    stream.write(compressed(gzipSync(Buffer.alloc(5 * 1024 * 1024))));
  });
  await new Promise((resolve) => server.once('listening', resolve));
  onTestFinished(() => void server.close());
  const client = clientOf(`http://127.0.0.1:${(server.address() as { port: number }).port}`);
  await expect(client.say({}, patient)).rejects.toThrow('limit of 4194304 bytes');
});
