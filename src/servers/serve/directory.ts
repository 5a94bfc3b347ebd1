import type { ColocatedService } from '../../application/service/index.ts';
import {
  type InProcessPort,
  inProcessHostNameOf,
  type MemorySocket,
  openInProcessPort,
  withInProcessPeer,
} from '../../foundation/local-sockets/index.ts';
import {
  type Discovery,
  type DiscoveryView,
  type Instance,
  instanceAt,
} from '../../network/calls/index.ts';
import { outsideRequestContext } from '../../network/calls/serving/index.ts';
import { openTunnel } from '../../operations/control/index.ts';
import { gatewayCoordinatorServiceName } from '../gateway/config/index.ts';
import type { ServicePlacementPlan } from './plan.ts';

export interface ServiceDirectoryOptions {
  readonly plan: ServicePlacementPlan;
  readonly clusterKey: string;
  readonly hasIdentity: boolean;
}

/**
 * Replaces the service registry: it tells each service where the other services are, and connects them. A
 * service in this process is reached in memory, and a service in another `holdfast serve` process through
 * that process's port.
 */
export class ServiceDirectory {
  readonly #options: ServiceDirectoryOptions;
  readonly #expected: ReadonlySet<string>;
  readonly #running = new Map<string, ColocatedService>();
  readonly #ports = new Map<string, InProcessPort>();
  readonly #watchers = new Set<{ readonly service: string; notify(): void }>();

  constructor(options: ServiceDirectoryOptions) {
    const { local, hasRoutes, transactions } = options.plan;
    this.#options = options;
    this.#expected = new Set([
      ...local.map(({ service }) => service),
      ...(hasRoutes ? ['gateway'] : []),
      ...(transactions.length > 0 ? [gatewayCoordinatorServiceName] : []),
    ]);
  }

  get services(): readonly ColocatedService[] {
    return [...this.#running.values()];
  }

  add(service: ColocatedService): void {
    this.#running.set(service.name, service);
    for (const watcher of this.#watchers) if (watcher.service === service.name) watcher.notify();
  }

  discoveryFor(caller: string): Discovery {
    const { port } = this.#portOf(caller);
    return {
      watch: (service, listener) => {
        const watcher = { service, notify: () => listener(this.#view(service, port)) };
        this.#watchers.add(watcher);
        watcher.notify();
        return () => this.#watchers.delete(watcher);
      },
    };
  }

  /** Hands a connection to a service of this process. Throws if the service does not accept connections. */
  accept(caller: string, name: string, authority: string, socket: MemorySocket): void {
    const service = this.#running.get(name);
    if (service === undefined) throw new Error(`${name} does not run in this process`);
    if (service.state === 'draining') throw new Error(`${name} is stopping`);

    withInProcessPeer(socket, { caller, service: name, authority, hasIdentity: this.#options.hasIdentity });
    acceptExternalConnection(service, socket);
  }

  close(): void {
    for (const port of this.#ports.values()) port.close();
    this.#ports.clear();
  }

  #portOf(caller: string): InProcessPort {
    const port =
      this.#ports.get(caller) ?? openInProcessPort((name, socket) => this.#connect(caller, name, socket));
    this.#ports.set(caller, port);
    return port;
  }

  /**
   * `name` is a service name. For a service in another process it is `service.index`, where the index selects
   * one of the service's URLs.
   */
  async #connect(caller: string, name: string, socket: MemorySocket): Promise<void> {
    const { plan, clusterKey } = this.#options;
    const [service = '', index] = name.split('.');
    const url = plan.remote.get(service)?.[Number(index)];

    if (url !== undefined) await openTunnel({ url, key: clusterKey, service, caller }, socket);
    else this.accept(caller, service, `${inProcessHostNameOf(name)}:${this.#portOf(caller).port}`, socket);
  }

  #view(service: string, port: number): DiscoveryView {
    const { remote, external } = this.#options.plan;
    const at = (name: string): Instance => instanceAt(name, `http://${inProcessHostNameOf(name)}:${port}`);

    if (this.#expected.has(service)) {
      const running = this.#running.get(service);
      if (running === undefined) return { status: 'asking' };
      return {
        status: 'known',
        instances: [{ ...at(service), id: running.instance, metadata: running.metadata }],
      };
    }

    const url = external.get(service);
    if (url !== undefined) return { status: 'known', instances: [instanceAt(service, url)] };

    const urls = remote.get(service) ?? [];
    return { status: 'known', instances: urls.map((_, index) => at(`${service}.${index}`)) };
  }
}

/** A connection carries many requests, so it must not inherit the context of the one that opened it. */
export function acceptExternalConnection(service: ColocatedService, socket: MemorySocket): void {
  outsideRequestContext(() => {
    socket.adoptContext();
    service.acceptLocal(socket.asSocket);
  });
}
