import { once } from 'node:events';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { type Duplex, pipeline } from 'node:stream';
import {
  keyCheck,
  type RunningService,
  startService,
  type Variables,
} from '../../application/service/index.ts';
import { currentClusterKey } from '../../foundation/cluster-key/index.ts';
import type { Host } from '../../foundation/host/index.ts';
import { MemorySocket } from '../../foundation/local-sockets/index.ts';
import { describeError, ignore } from '../../foundation/std/index.ts';
import { operatorIdentity } from '../../foundation/tls/index.ts';
import {
  type LocalServeConsole,
  type LocalServeStatus,
  localServeAddress,
  localServePaths,
  localServeSocketPath,
} from '../../operations/control/index.ts';
import type { ServiceDirectory } from './directory.ts';
import { refuseUpgrade } from './tunnel-endpoint.ts';

const { createServer } = process.getBuiltinModule('node:http');

interface OperatorEndpointOptions {
  readonly host: Host;
  /** The variables of the process, with its cluster key. */
  readonly environment: Variables;
  readonly directory: ServiceDirectory;
}

/**
 * Lets the owner of the data folder reach the services of this process. It listens on a local socket, not on
 * a port, and demands a token that only the process's claim on the folder contains.
 */
export class OperatorEndpoint {
  readonly #options: OperatorEndpointOptions;
  readonly #name: string;
  readonly #address: string;
  readonly #consoleToken: string;
  readonly #since: string;
  readonly #server: Server;
  readonly #tunnels = new Set<Duplex>();
  #console: Promise<RunningService> | undefined;

  constructor(options: OperatorEndpointOptions) {
    const { random, clock } = options.host;
    const randomText = (): string => Buffer.from(random.bytes(16)).toString('hex');
    const token = randomText();
    this.#options = options;
    this.#name = randomText();
    this.#address = localServeAddress(this.#name, token);
    this.#consoleToken = randomText();
    this.#since = new Date(clock.wallMs()).toISOString();

    const hasToken = keyCheck(token);
    this.#server = createServer((request, response) => {
      if (hasToken(request.headers)) void this.#respond(request, response);
      else response.writeHead(401).end('{}');
    });
    this.#server.on('connect', ({ headers, url = '' }, socket) => {
      socket.on('error', ignore);
      if (hasToken(headers)) this.#connect(url, socket);
      else refuseUpgrade(socket, '401 Unauthorized');
    });
  }

  /** Returns the address for the claim, or undefined if this process may not open a local socket. */
  async listen(): Promise<string | undefined> {
    // With `exclusive`, a worker of node:cluster opens the socket itself.
    this.#server.listen({ path: localServeSocketPath(this.#name), exclusive: true }).unref();
    this.#server.on('error', ignore);
    return once(this.#server, 'listening').then(
      () => this.#address,
      () => undefined,
    );
  }

  async close(): Promise<void> {
    this.#server.close().closeAllConnections();
    for (const tunnel of this.#tunnels) tunnel.end();
    await this.#console?.then((running) => running.drain(), ignore);
  }

  async #respond({ url }: IncomingMessage, response: ServerResponse): Promise<void> {
    try {
      const body = url === localServePaths.console ? await this.#openConsole() : this.#status();
      response.end(JSON.stringify(body));
    } catch (error) {
      const body = { error: { code: 'unavailable', message: describeError(error) } };
      response.writeHead(503).end(JSON.stringify(body));
    }
  }

  #status(): LocalServeStatus {
    const { directory, environment } = this.#options;
    const services = directory.services.map(({ name, instance, state }) => ({ name, instance, state }));
    return { since: this.#since, services, clusterKey: currentClusterKey(environment.CLUSTER_KEY ?? '') };
  }

  #connect(service: string, socket: Duplex): void {
    const [outer, inner] = MemorySocket.pair({ allowHalfOpen: true });
    try {
      this.#options.directory.accept(operatorIdentity, service, `${operatorIdentity}:1`, inner);
    } catch {
      refuseUpgrade(socket, '503 Service Unavailable');
      return;
    }

    this.#tunnels.add(socket);
    socket.once('close', () => this.#tunnels.delete(socket));
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, outer, socket, ignore);
  }

  /** The console is loaded and started when it is first asked for. */
  async #openConsole(): Promise<LocalServeConsole> {
    const { host, environment } = this.#options;
    const env = {
      CLUSTER_KEY: environment.CLUSTER_KEY,
      CONSOLE_TOKEN: this.#consoleToken,
      HOLDFAST_COLLECTOR: environment.HOLDFAST_COLLECTOR,
      HOLDFAST_REGISTRY: 'none',
      HOLDFAST_SERVE: this.#address,
      LOG_FORMAT: environment.LOG_FORMAT,
      LOG_LEVEL: 'error',
    };

    this.#console ??= import('../console/service.ts').then(({ consoleService }) =>
      startService(consoleService(), { host, env, isAuxiliary: true }),
    );
    const { port } = await this.#console;
    return { url: `http://localhost:${port}/?token=${this.#consoleToken}` };
  }
}
