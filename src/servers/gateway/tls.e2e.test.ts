import { once } from 'node:events';
import * as http2 from 'node:http2';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import * as tls from 'node:tls';
import { Agent, request } from 'undici';
import { afterAll, afterEach, expect, it, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { startUnderTest } from '../../application/service/testing/index.ts';
import { clusterTlsServerName } from '../../foundation/tls/index.ts';
import { TestCertificateAuthority } from '../../foundation/tls/testing/index.ts';
import { grpcService } from '../../network/grpc/index.ts';
import { fixedConfigSource } from './config/index.ts';
import { grpcEchoHandlers, testGrpcService } from './grpc/testing/subject.ts';
import { gatewayService } from './service.ts';
import { addCleanup } from './testing/stage.ts';

const cluster = new TestCertificateAuthority('cluster CA');
const web = new TestCertificateAuthority('web CA');
const systemCas = tls.getCACertificates();
afterEach(() => {
  vi.unstubAllEnvs();
  tls.setDefaultCACertificates(systemCas);
});
afterAll(() => {
  cluster.remove();
  web.remove();
});

async function start(...args: Parameters<typeof startUnderTest>) {
  const started = await startUnderTest(...args);
  addCleanup(started.stop);
  return started;
}

async function startGateway(url: string, variables = {}) {
  const routes = [
    { prefix: '/up', service: 'up' },
    { prefix: '/test.Subject', service: 'up', keepPrefix: true },
  ];
  return start(gatewayService(fixedConfigSource({ routes, services: { up: { url } } }, variables)));
}

/** A gateway that terminates TLS, and reaches its service with mutual TLS. */
async function startBoth() {
  for (const [name, file] of Object.entries(cluster.mount('member'))) vi.stubEnv(name, file);
  const upstream = await start({
    grpc: () => [grpcService(testGrpcService, grpcEchoHandlers as never)],
    http(app, { acceptWebSockets }) {
      app.post('/', ({ body, headers }) => ({ body, scheme: headers['x-forwarded-proto'] }));
      const sockets = new WebSocketServer({ noServer: true });
      acceptWebSockets((request, socket, head) =>
        sockets.handleUpgrade(request, socket, head, (ws) => ws.on('message', (data) => ws.send(data))),
      );
    },
  });
  const { HOLDFAST_TLS_CERT: GATEWAY_TLS_CERT, HOLDFAST_TLS_KEY: GATEWAY_TLS_KEY } = web.mount('shop');
  const { service } = await startGateway(upstream.url(''), { GATEWAY_TLS_CERT, GATEWAY_TLS_KEY });
  return { port: service.port, origin: `https://localhost:${service.port}` };
}

async function ask(url: string, connect: tls.ConnectionOptions = { ca: web.ca.cert }, json?: unknown) {
  const dispatcher = new Agent({ connect });
  addCleanup(() => dispatcher.destroy());
  const sent = json === undefined ? {} : { method: 'POST', body: JSON.stringify(json) };
  const { statusCode, body } = await request(url, { dispatcher, ...sent });
  return { status: statusCode, text: await body.text() };
}

it('sends its own response to a client that ends its side right after the request', async () => {
  const { port } = await startBoth();
  const socket = tls.connect({ port, host: 'localhost', ca: web.ca.cert });
  await once(socket, 'secureConnect');
  socket.end('GET /unknown HTTP/1.1\r\nhost: shop\r\n\r\n');

  expect(Buffer.concat(await socket.toArray()).toString()).toMatch(/^HTTP\/1.1 404 /);
});

it('terminates TLS for HTTP/1.1, WebSocket and gRPC, and forwards with mutual TLS', async () => {
  const { origin } = await startBoth();
  const large = 'x'.repeat(500_000);
  const { text } = await ask(`${origin}/up/`, undefined, { large });
  expect(JSON.parse(text)).toEqual({ body: { large }, scheme: 'https' });

  const ws = new WebSocket(`${origin}/up/`, { ca: web.ca.cert });
  await once(ws, 'open');
  ws.send(large);
  expect(String((await once(ws, 'message'))[0])).toBe(large);
  ws.terminate();

  const session = http2.connect(origin, { ca: web.ca.cert, ALPNProtocols: ['h2'] });
  addCleanup(() => session.destroy());
  const headers = { ':method': 'POST', 'content-type': 'application/grpc', te: 'trailers' };
  const message = Buffer.from([0, 0, 0, 0, 4, 0x0a, 2, 104, 105]);
  const call = session.request({ ...headers, ':path': '/test.Subject/Say' }).end(message);
  const [chunks, [trailers]] = await Promise.all([call.toArray(), once(call, 'trailers')]);
  expect([Buffer.concat(chunks), trailers['grpc-status']]).toEqual([message, '0']);
});

it('restricts internal endpoints to cluster members, and plain HTTP to health probes', async () => {
  const { origin, port } = await startBoth();
  for (const path of ['/_holdfast/gateway', '/metrics']) {
    expect((await ask(origin + path)).status).toBe(403);
    const member = { ...cluster.issue('peer'), servername: clusterTlsServerName };
    expect((await ask(origin + path, { ...member, checkServerIdentity: () => undefined })).status).toBe(
      200,
    );
  }
  expect((await ask(`http://127.0.0.1:${port}/ready`)).status).toBe(200);
  expect(await ask(`http://127.0.0.1:${port}/up/health`)).toMatchObject({
    status: 403,
    text: expect.stringContaining('use https://'),
  });
});

it('serves a renewed certificate without a restart', async () => {
  const { port } = await startBoth();
  const served = async () => {
    const socket = tls.connect({ port, host: '127.0.0.1', servername: 'localhost', ca: web.ca.cert });
    await once(socket, 'secureConnect');
    const { subject } = socket.getPeerCertificate();
    socket.destroy();
    return subject.CN;
  };
  expect(await served()).toBe('shop');
  web.mount('shop', web.issue('renewed'));
  await expect.poll(served).toBe('renewed');
});

it('reaches an https:// upstream from routes and calls, and explains a bad certificate', async () => {
  const server = createServer(web.issue('api'), (request, response) => response.end(request.headers.host));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  addCleanup(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  const askBoth = async (host: string) => {
    const url = `https://${host}:${port}`;
    const caller = await start({
      addresses: () => ({ api: url }),
      http(app, { calls }) {
        app.get('/', async () => (await calls.request('api', { path: '/' })).text());
      },
    });
    const front = await startGateway(url);
    const [routed, called] = [await ask(front.url('/up/')), await ask(caller.url('/'))];
    return [routed.status === 200 ? routed.text : front.logged.join() + routed.text, called.text];
  };
  for (const text of await askBoth('localhost')) expect(text).toMatch(/CN=api.*CN=web CA.*not trusted/);
  tls.setDefaultCACertificates([web.ca.cert]);
  expect(await askBoth('localhost')).toEqual([`localhost:${port}`, `localhost:${port}`]);
  for (const text of await askBoth('127.0.0.1')) expect(text).toMatch(/CN=api.*does not match/);
});
