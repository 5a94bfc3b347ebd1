import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import type { ServiceProcess } from '../../../../application/service/testing/index.ts';
import { spawnTestGatewayProcess } from '../../testing/gateway-process.ts';

/** The memory of the gateway process in MiB: `before` the load, and the peak `during` it. */
export interface MemoryUsage {
  readonly before: number;
  readonly during: number;
}

/** Runs a gateway in its own process, between clients and an upstream that the test controls. */
export class GatewayMemoryFixture {
  readonly #gateway: ServiceProcess;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #before = 0;

  private constructor(gateway: ServiceProcess, server: Server) {
    this.#gateway = gateway;
    this.#server = server;
  }

  /** `serve` gets the connections of the upstream. */
  static async start(serve: (socket: Socket) => void): Promise<GatewayMemoryFixture> {
    const server = createServer({ noDelay: true }, (socket) => {
      memory.#keep(socket);
      serve(socket);
    });
    server.listen({ port: 0, host: '127.0.0.1', backlog: 4_096 });
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const routes = [{ prefix: '/up', service: 'up', bodyBytesMax: 4 * 1024 ** 3 }];
    const gateway = spawnTestGatewayProcess(`http://127.0.0.1:${port}`, {
      routes,
      // The timeout is long, because the upstream shares its process with all the clients.
      defaults: { rateLimit: false, attemptTimeoutMs: 30_000 },
      services: { up: { inFlightMax: 1_024 } },
    });
    const memory = new GatewayMemoryFixture(gateway, server);
    await gateway.start();
    return memory;
  }

  /** Records the `before` value, after some requests have loaded the code. */
  async warmUp(): Promise<void> {
    for (let left = 200; left > 0; left--) await this.#gateway.ask('GET', '/status');
    this.#before = this.#read('VmRSS');
    // Reset the kernel's peak memory counter (proc(5), clear_refs).
    writeFileSync(`/proc/${this.#gateway.pid}/clear_refs`, '5');
  }

  /** Whether the gateway still serves other clients. */
  async isAlive(): Promise<boolean> {
    return (await this.#gateway.ask('GET', '/status')).status === 200;
  }

  async connect(): Promise<Socket> {
    const socket = connect({ port: this.#gateway.port, host: '127.0.0.1', noDelay: true });
    this.#keep(socket);
    // Rejects a pending wait, with the gateway's log.
    socket.on('end', () =>
      socket.destroy(new Error(`The gateway closed it: ${this.#gateway.lines.at(-1)}`)),
    );
    await once(socket, 'connect');
    return socket;
  }

  get figures(): MemoryUsage {
    return { before: this.#before, during: this.#read('VmHWM') };
  }

  async stop(): Promise<void> {
    await this.#gateway.kill();
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
  }

  #keep(socket: Socket): void {
    this.#sockets.add(socket);
    // Socket errors are ignored here, because the test detects them as missing data.
    socket.on('error', () => {});
    socket.on('close', () => this.#sockets.delete(socket));
  }

  #read(name: 'VmRSS' | 'VmHWM'): number {
    const status = readFileSync(`/proc/${this.#gateway.pid}/status`, 'latin1');
    return Math.round(Number(new RegExp(`^${name}:\\s+(\\d+) kB`, 'm').exec(status)?.[1]) / 1_024);
  }
}
