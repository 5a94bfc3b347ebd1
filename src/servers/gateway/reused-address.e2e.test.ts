import { once } from 'node:events';
import { connect } from 'node:http2';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { startService } from '../../application/service/index.ts';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { fixedDiscovery } from '../../network/calls/index.ts';
import { fixedConfigSource } from './config/index.ts';
import { gatewayService } from './service.ts';
import { addCleanup, startHttpUpstream } from './testing/stage.ts';

it.each([421, 404])(
  'retries a POST elsewhere when another program at a reused address responds %i',
  async (status) => {
    const named: unknown[] = [];
    const stranger = await startHttpUpstream(async (request, response) => {
      named.push(request.headers['x-holdfast-service']);
      await text(request);
      response.writeHead(status, status === 421 ? { 'x-holdfast-service': named.at(-1) } : {}).end();
    });
    const real = await startHttpUpstream(async (request, response) => response.end(await text(request)));
    const up = [stranger, real].map(({ port }) => {
      const place = { id: `up-${port}`, host: '127.0.0.1', port };
      return { ...place, incarnation: '1', state: 'ready', weight: 1, metadata: { named: 'up' } };
    });
    const config = {
      routes: [{ prefix: '/up', service: 'up' }],
      services: { up: { balance: 'round-robin' } },
    };
    const service = await startService(gatewayService(fixedConfigSource(config)), {
      host: nodeHost({ faultsAllowed: false }),
      env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' },
      discovery: fixedDiscovery({ up }),
    });
    addCleanup(() => service.drain(100));
    for (const body of ['a', 'b', 'c', 'd']) {
      expect(await (await fetch(`${service.address}/up/x`, { method: 'POST', body })).text()).toBe(body);
    }
    expect(named[0]).toBe(`up@127.0.0.1:${stranger.port}`);
  },
);

it('retries gRPC calls and WebSocket handshakes when another service has the address', async () => {
  const options = {
    host: nodeHost({ faultsAllowed: false }),
    env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' },
  };
  const up = [];
  for (const name of ['other', 'up']) {
    const sockets = new WebSocketServer({ noServer: true });
    const service = await startService(
      {
        name,
        forwardGrpc: () => (call) => call.endWith({ 'grpc-status': '0', served: name }),
        http: (_, { acceptWebSockets }) =>
          acceptWebSockets((request, socket, head) =>
            sockets.handleUpgrade(request, socket, head, (each) => each.close(1000, name)),
          ),
      },
      options,
    );
    addCleanup(() => service.drain(100));
    up.push({
      id: name,
      host: '127.0.0.1',
      port: service.port,
      incarnation: '1',
      state: 'ready',
      weight: 1,
    });
  }
  const start = async () => {
    const routes = [{ prefix: '/a.B', keepPrefix: true, service: 'up' }];
    const source = fixedConfigSource({ routes, services: { up: { balance: 'round-robin' } } });
    const service = await startService(gatewayService(source), {
      ...options,
      discovery: fixedDiscovery({ up }),
    });
    addCleanup(() => service.drain(100));
    return service.address;
  };
  const session = connect(await start());
  addCleanup(() => session.destroy());
  const address = (await start()).replace('http', 'ws');
  for (let count = 0; count < 3; count++) {
    const call = session.request({
      ':method': 'POST',
      ':path': '/a.B/C',
      'content-type': 'application/grpc',
    });
    expect((await once(call.end(Buffer.alloc(5)).resume(), 'response'))[0].served).toBe('up');
    expect(String((await once(new WebSocket(`${address}/a.B`), 'close'))[1])).toBe('up');
  }
});
