import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { startService } from '../../../../application/service/index.ts';
import { nodeHost } from '../../../../foundation/host/node/index.ts';
import { fixedConfigSource } from '../../config/index.ts';
import { gatewayService } from '../../service.ts';
import type { ReceivedRequest, ServerUnderTest } from './probe.ts';

/** Starts an upstream that records and echoes each complete request. */
export async function startRecordingUpstream(): Promise<ServerUnderTest> {
  const heard: ReceivedRequest[] = [];
  const server = createServer((request, response) => {
    const parts: Buffer[] = [];
    request.on('data', (part) => parts.push(part));
    request.on('end', () => {
      const { method = '', url = '' } = request;
      const body = Buffer.concat(parts).toString('latin1');
      heard.push({ method, target: url, body });
      response.end(JSON.stringify({ method, target: url, body }));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    heard,
    async stop() {
      server.closeAllConnections();
      server.close();
    },
  };
}

/** Starts the gateway in front of a recording upstream. */
export async function startGatewayUnderTest(): Promise<ServerUnderTest> {
  const upstream = await startRecordingUpstream();
  const definition = {
    ...gatewayService(
      fixedConfigSource({ routes: [{ prefix: '/probe', service: 'echo', rateLimit: false }] }),
    ),
    addresses: () => ({ echo: `http://127.0.0.1:${upstream.port}` }),
  };
  const service = await startService(definition, {
    host: nodeHost({ faultsAllowed: false }),
    env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' },
  });
  return {
    port: service.port,
    heard: upstream.heard,
    async stop() {
      await service.drain(100);
      await upstream.stop();
    },
  };
}
