import { once } from 'node:events';
import * as http2 from 'node:http2';
import type { AddressInfo } from 'node:net';
import { createClient } from '@connectrpc/connect';
import { expect, onTestFinished } from 'vitest';
import { steadyHost } from '../../../foundation/host/testing/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  GrpcServer,
  grpcService,
  HealthSwitch,
  healthService,
  reflectionServices,
} from '../../grpc/index.ts';
import { createCalls } from '../calls.ts';
import { fixedDiscovery } from '../discovery.ts';
import type { CallsEvent } from '../events.ts';
import { Parrot } from './gen/parrot_pb.js';

/** The host of the servers and clients that this module creates. */
export const parrotHost = steadyHost({ faultsAllowed: true });

type Echo = (text: string, headers: http2.IncomingHttpHeaders) => string | Promise<string>;

interface ParrotServer {
  readonly port: number;
  readonly server: http2.Http2Server;
  readonly grpc: GrpcServer;
  stop(): void;
}

/** Serves the Parrot test service on its own HTTP/2 server, until the test ends. */
export async function startGrpcEchoServer(echo: Echo): Promise<ParrotServer> {
  const health = new HealthSwitch();
  health.set(true);
  const grpc = new GrpcServer({
    clock: parrotHost.clock,
    services: [
      grpcService(Parrot, {
        say: async ({ text }, { headers }) => ({ text: await echo(text, headers) }),
        learn: async ({ text }, { headers }) => ({ text: await echo(text, headers) }),
      }),
      healthService(health, []),
      ...reflectionServices([Parrot]),
    ],
  });
  const server = http2.createServer();
  const sessions = new Set<http2.ServerHttp2Session>();
  server.on('session', (session) => sessions.add(session));
  server.on('stream', grpc.onStream);
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');

  const stop = (): void => {
    for (const session of sessions) session.destroy();
    server.close();
  };
  onTestFinished(stop);
  return { port: (server.address() as AddressInfo).port, server, grpc, stop };
}

export function createTestClientForPorts(...ports: number[]) {
  const events: CallsEvent[] = [];
  const instances = ports.map((port, index) => ({
    id: `a-${index + 1}`,
    incarnation: 'i',
    host: '127.0.0.1',
    port,
    state: 'ready' as const,
    weight: 1,
  }));
  const discovery = fixedDiscovery({ a: instances });
  const calls = createCalls({ host: parrotHost, discovery, observe: (event) => events.push(event) });
  onTestFinished(() => calls.close());
  return { calls, events, client: createClient(Parrot, calls.transport('a')) };
}

export async function expectHoldfastError(promise: Promise<unknown>): Promise<HoldfastError> {
  const error = await promise.catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(HoldfastError);
  return error as HoldfastError;
}
