import type { Socket } from 'node:net';
import { ignore } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import type { ServiceContext, ServiceDefinition } from '../define.ts';
import type { GrpcServerTransport } from '../grpc/grpc.ts';
import type { ProtocolServerContext } from '../requests/serving.ts';

/**
 * Opens the gRPC half of a port, unless the service neither serves nor forwards gRPC. A service that only
 * forwards it, as every gateway does, loads gRPC with its first HTTP/2 connection.
 */
export async function openGrpcTransport(
  definition: ServiceDefinition,
  context: ServiceContext,
  serving: ProtocolServerContext,
): Promise<LazyGrpcServerTransport | undefined> {
  const services = await definition.grpc?.(context);
  if (services === undefined && definition.forwardGrpc === undefined) return undefined;

  const transport = new LazyGrpcServerTransport(serving.log, async () => {
    const forward = await definition.forwardGrpc?.(context);
    const grpc = await import('../grpc/grpc.ts');
    return grpc.GrpcServerTransport.create({ ...serving, services: services ?? [], forward });
  });
  if (services !== undefined) await transport.load();
  return transport;
}

/** Stands in for a `GrpcServerTransport`, and passes on the state of the service when that has loaded. */
export class LazyGrpcServerTransport {
  readonly #log: Logger;
  readonly #create: () => Promise<GrpcServerTransport>;
  #loading: Promise<GrpcServerTransport> | undefined;
  #loaded: GrpcServerTransport | undefined;
  #isServing = false;
  #isClosing = false;

  constructor(log: Logger, create: () => Promise<GrpcServerTransport>) {
    this.#log = log;
    this.#create = create;
  }

  load(): Promise<GrpcServerTransport> {
    this.#loading ??= this.#create().then((transport) => {
      transport.serving = this.#isServing;
      if (this.#isClosing) transport.stopAccepting();
      this.#loaded = transport;
      return transport;
    });
    return this.#loading;
  }

  /** Takes a paused HTTP/2 connection. */
  accept(socket: Socket): void {
    if (this.#loaded === undefined) void this.#acceptWhenLoaded(socket);
    else this.#loaded.accept(socket);
  }

  get inFlight(): number {
    return this.#loaded?.inFlight ?? 0;
  }

  set serving(isServing: boolean) {
    this.#isServing = isServing;
    if (this.#loaded !== undefined) this.#loaded.serving = isServing;
  }

  whenIdle(done: () => void): void {
    if (this.#loaded === undefined) done();
    else this.#loaded.whenIdle(done);
  }

  stopAccepting(): void {
    this.#isClosing = true;
    this.#loaded?.stopAccepting();
  }

  destroy(): void {
    this.#loaded?.destroy();
  }

  async #acceptWhenLoaded(socket: Socket): Promise<void> {
    // The client may reset the connection meanwhile.
    socket.on('error', ignore);
    try {
      const transport = await this.load();
      if (!socket.destroyed) transport.accept(socket);
    } catch (error) {
      // The next connection tries again.
      this.#loading = undefined;
      this.#log.error({ status: 'error', error });
      socket.destroy();
    }
  }
}
