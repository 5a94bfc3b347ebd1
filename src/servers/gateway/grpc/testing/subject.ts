import { once } from 'node:events';
import * as http2 from 'node:http2';
import type { AddressInfo } from 'node:net';
import { steadyHost } from '../../../../foundation/host/testing/index.ts';
import { type GrpcCall, GrpcServer, grpcService, serverOptions } from '../../../../network/grpc/index.ts';
import { stringGrpcServiceDescriptor } from '../../../../network/grpc/testing/index.ts';

export const grpcTestHost = steadyHost();

export interface GrpcTestTextMessage {
  readonly value: string;
}

type Texts = AsyncIterable<GrpcTestTextMessage>;

export const testGrpcService = stringGrpcServiceDescriptor('test.Subject', [
  { name: 'Say' },
  { name: 'Gather', clientStreaming: true },
  { name: 'List', serverStreaming: true },
  { name: 'Chat', clientStreaming: true, serverStreaming: true },
]);

/** The methods of the test service, as its typed client exposes them. */
export interface TestServiceClient {
  say(request: GrpcTestTextMessage, options?: TestGrpcCallOptions): Promise<GrpcTestTextMessage>;
  gather(requests: Texts, options?: TestGrpcCallOptions): Promise<GrpcTestTextMessage>;
  list(request: GrpcTestTextMessage, options?: TestGrpcCallOptions): Texts;
  chat(requests: Texts, options?: TestGrpcCallOptions): Texts;
}

export interface TestGrpcCallOptions {
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Echoes its input in every kind of call. A test may override that. */
export const grpcEchoHandlers = {
  async say({ value }: GrpcTestTextMessage, _call: GrpcCall): Promise<GrpcTestTextMessage> {
    return { value };
  },
  async gather(requests: Texts, _call: GrpcCall): Promise<GrpcTestTextMessage> {
    const values: string[] = [];
    for await (const { value } of requests) values.push(value);
    return { value: values.join(' ') };
  },
  async *list({ value }: GrpcTestTextMessage, _call: GrpcCall): AsyncGenerator<GrpcTestTextMessage> {
    for (const word of value.split(' ')) yield { value: word };
  },
  async *chat(requests: Texts, _call: GrpcCall): AsyncGenerator<GrpcTestTextMessage> {
    for await (const { value } of requests) yield { value };
  },
};

/** An instance of the test gRPC service behind the gateway. */
export class GrpcTestInstance {
  readonly grpc: GrpcServer;
  /** The flow-control window is small, so that the gateway has to apply backpressure to its client. */
  readonly server = http2.createServer({ ...serverOptions, settings: { initialWindowSize: 65_535 } });
  readonly sessions = new Set<http2.ServerHttp2Session>();
  port = 0;

  constructor(handlers: Partial<typeof grpcEchoHandlers>) {
    const services = [grpcService(testGrpcService, { ...grpcEchoHandlers, ...handlers } as never)];
    this.grpc = new GrpcServer({ clock: grpcTestHost.clock, services });
    this.grpc.attach(this.server);
    this.server.on('session', (session) => {
      this.sessions.add(session);
      session.on('error', () => {});
      session.once('close', () => this.sessions.delete(session));
    });
  }

  async start(): Promise<void> {
    this.server.listen(this.port, '127.0.0.1');
    await once(this.server, 'listening');
    this.port = (this.server.address() as AddressInfo).port;
  }

  /** Simulates a crash: closes the port and destroys all connections. */
  kill(): void {
    this.server.close();
    // A session that is closing has already given up its socket.
    for (const session of this.sessions) session.socket?.destroy();
  }

  /** Simulates a drain: closes the port and finishes the calls in flight. */
  drain(): void {
    this.server.close();
    for (const session of this.sessions) session.close();
  }
}
