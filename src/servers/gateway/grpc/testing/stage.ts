import * as http2 from 'node:http2';
import { createClient } from '@connectrpc/connect';
import { type ServiceUnderTest, startUnderTest } from '../../../../application/service/testing/index.ts';
import { createCalls, fixedDiscovery, instanceAt } from '../../../../network/calls/index.ts';
import { KeySet } from '../../../../network/identity/index.ts';
import type { GatewayConfig, RouteTerms } from '../../../../operations/topology/index.ts';
import { ActiveGatewayConfig } from '../../active-config.ts';
import { gatewayDefaultsFromEnv, resolveGatewayRules } from '../../config/index.ts';
import { ConnectionPool } from '../../forward/pool.ts';
import { Revocations } from '../../revocations/revocations.ts';
import { createCrossWorkerState } from '../../workers/sharing.ts';
import { forwardGrpc } from '../forward.ts';
import {
  GrpcTestInstance,
  type grpcEchoHandlers,
  grpcTestHost,
  type TestServiceClient,
  testGrpcService,
} from './subject.ts';

/** Instances, a gateway and its clients, all taken down by `clear`. */
export class GrpcGatewayFixture {
  /** Those of the latest gateway. */
  revocations: Revocations | undefined;
  readonly #cleanups: (() => unknown)[] = [];

  later(cleanup: () => unknown): void {
    this.#cleanups.push(cleanup);
  }

  async clear(): Promise<void> {
    for (const cleanup of this.#cleanups.splice(0).reverse()) await cleanup();
  }

  async instance(handlers: Partial<typeof grpcEchoHandlers> = {}): Promise<GrpcTestInstance> {
    const instance = new GrpcTestInstance(handlers);
    await instance.start();
    this.later(() => instance.kill());
    return instance;
  }

  /** Starts a gateway that balances round-robin over these instances. It has no other routes. */
  async gateway(
    ports: readonly number[],
    terms: RouteTerms = {},
    config: Partial<GatewayConfig> = {},
  ): Promise<ServiceUnderTest> {
    const instances = ports.map((port, index) => ({
      ...instanceAt('subject', `http://127.0.0.1:${port}`),
      id: `subject-${index + 1}`,
    }));
    const calls = createCalls({
      host: grpcTestHost,
      discovery: fixedDiscovery({ subject: instances }),
    });
    const routes = [{ prefix: `/${testGrpcService.typeName}`, service: 'subject', ...terms }];
    const connections = await calls.grpcConnections();
    const sharing = await createCrossWorkerState(1, grpcTestHost.random);
    const keys = new KeySet([sharing.signingKey]);
    const pool = new ConnectionPool(grpcTestHost.clock);
    const revocations = new Revocations(grpcTestHost.clock, sharing.revocations, undefined);
    this.revocations = revocations;
    const gateway = await startUnderTest(
      {
        forwardGrpc({ log }) {
          const rules = resolveGatewayRules({ routes, ...config }, gatewayDefaultsFromEnv({}));
          const activeConfig = new ActiveGatewayConfig(
            { host: grpcTestHost, calls, log, pool, keys, isLab: false, sharing, revocations },
            rules,
          );
          return (call) => forwardGrpc(call, activeConfig, connections);
        },
      },
      { host: grpcTestHost },
    );
    this.later(async () => {
      await calls.close();
      await gateway.stop();
    });
    return gateway;
  }

  /** Creates a typed client of the test service at a fixed address. */
  client(address: string, service = testGrpcService): TestServiceClient {
    const calls = createCalls({
      host: grpcTestHost,
      discovery: fixedDiscovery({ it: [instanceAt('it', address)] }),
    });
    this.later(() => calls.close());
    return createClient(service, calls.transport('it')) as unknown as TestServiceClient;
  }

  /** Opens a raw HTTP/2 session, for requests that a typed client cannot send. */
  session(address: string): http2.ClientHttp2Session {
    const session = http2.connect(address);
    session.on('error', () => {});
    this.later(() => session.destroy());
    return session;
  }
}

export interface RawGrpcResponse {
  readonly headers: http2.IncomingHttpHeaders;
  /** Undefined for a response that has none. */
  readonly trailers: http2.IncomingHttpHeaders | undefined;
  readonly body: Buffer;
}

export function postGrpcRequest(
  session: http2.ClientHttp2Session,
  headers: http2.OutgoingHttpHeaders,
  body: Buffer,
): Promise<RawGrpcResponse> {
  return new Promise((resolve, reject) => {
    const stream = session.request({
      ':method': 'POST',
      'content-type': 'application/grpc',
      te: 'trailers',
      ...headers,
    });
    const chunks: Buffer[] = [];
    let answer: http2.IncomingHttpHeaders = {};
    let trailers: http2.IncomingHttpHeaders | undefined;
    stream.on('response', (received) => {
      answer = received;
    });
    stream.on('trailers', (received) => {
      trailers = received;
    });
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('error', reject);
    stream.on('close', () => resolve({ headers: answer, trailers, body: Buffer.concat(chunks) }));
    stream.end(body);
  });
}
