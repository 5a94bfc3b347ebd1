import { hostname } from 'node:os';
import type { Host } from '../../../foundation/host/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import type { Discovery, Instance, InstanceState } from '../../../network/calls/index.ts';
import { newIncarnation } from '../../../network/registry/incarnation/index.ts';
import type { Announcement, RegistryClient, RegistryEvent } from '../../../network/registry/index.ts';
import type { Addresses, DefaultAddresses } from '../outbound/calls.ts';
import { isLoopback, isWildcardHost, type ServiceEnvironment } from '../settings/environment.ts';
import { discoveryOf } from './discovery.ts';
import { pollUntilUrlReachable } from './reachable.ts';

/** A service's use of the registry: discovering other services and registering this instance. */
export class RegistryConnection {
  readonly discovery: Discovery;
  readonly incarnation: string;
  readonly #host: Host;
  readonly #log: Logger;
  readonly #onListed: () => void;
  #createClient:
    | typeof import('../../../network/registry/client/index.ts').createRegistryClient
    | undefined;
  #client: RegistryClient | undefined;
  /** Set while the registration waits for a registry to appear. */
  #stopWaiting: (() => void) | undefined;
  #state: InstanceState = 'starting';
  readonly #env: ServiceEnvironment;
  /** The metadata that the instance registers with. Set it before calling `announce`. */
  metadata: Instance['metadata'];
  #announcement: Announcement | undefined;
  #service: string | undefined;

  constructor(options: {
    readonly host: Host;
    readonly env: ServiceEnvironment;
    readonly log: Logger;
    readonly addresses: Addresses;
    readonly defaultAddresses: DefaultAddresses | undefined;
    readonly discovery?: Discovery | undefined;
    /** Called when a registry lists the instance. */
    readonly onListed: () => void;
  }) {
    const { host, env, log, addresses, onListed } = options;
    this.#host = host;
    this.#env = env;
    this.incarnation = newIncarnation(host);
    this.#log = log;
    this.#onListed = onListed;

    const namesRegistry = env.registries.length > 0 && Boolean(env.variables.HOLDFAST_REGISTRY?.trim());
    const isStartedByHand = !namesRegistry && options.discovery === undefined;
    const defaults = isStartedByHand ? (options.defaultAddresses ?? {}) : {};
    this.discovery = discoveryOf(addresses, defaults, () => options.discovery ?? this.#client?.discovery);
  }

  /**
   * Loads the registry client. If the service only registers, and at the default address, there may be no
   * registry. In that case `announce` loads the client once a registry listens there.
   */
  async open({ isNeededNow }: { readonly isNeededNow: boolean }): Promise<void> {
    const { registries, clusterKey: key, variables } = this.#env;
    const isConfigured = Boolean(variables.HOLDFAST_REGISTRY?.trim());
    const isUnused = !isNeededNow && !isConfigured;
    if (registries.length === 0 || isUnused) return;

    // The absence of a registry is no fault until one is configured or has responded.
    let isExpected = isConfigured;
    const observe = (event: RegistryEvent): void => {
      isExpected ||= event.type === 'registered' || event.type === 'watch-opened';
      if (isExpected) report(event, this.#log);
      else reportWithoutRegistry(event, this.#log);
      if (event.type === 'registered') this.#onListed();
    };
    this.#createClient = (await import('../../../network/registry/client/index.ts')).createRegistryClient;
    this.#client = this.#createClient({ host: this.#host, registries, key, observe });
  }

  get isAnnounced(): boolean {
    return this.#announcement !== undefined || this.#stopWaiting !== undefined;
  }

  announce(service: string, id: string, port: number, state: InstanceState): void {
    const [registry] = this.#env.registries;
    this.#state = state;
    if (this.#client === undefined && registry !== undefined) {
      this.#log.info('will register once a registry listens', { registry });
      this.#stopWaiting = pollUntilUrlReachable(this.#host.clock, registry, async () => {
        await this.open({ isNeededNow: true });
        if (this.#stopWaiting === undefined) await this.close();
        else this.announce(service, id, port, this.#state);
      });
      return;
    }
    this.#service = service;
    const host = announcedHost(this.#env);
    const { incarnation } = this;
    const { weight, zone } = this.#env;
    const instance = { id, incarnation, host, port, state, weight, zone, metadata: this.metadata };
    this.#announcement = this.#client?.announce(instance, service);
  }

  setState(state: InstanceState): void {
    if (state === this.#state) return;
    this.#state = state;
    this.#announcement?.setState(state);
  }

  /**
   * Watches each registry separately, because they need not know of each other. `known` resolves when each
   * one shows the instance as not ready, does not list it, or is unreachable. A refused connection counts at
   * once. A registry that is silent or keeps showing the instance as ready is waited for, so bound the wait
   * and then call `stop`.
   */
  watchersKnow(): { readonly known: Promise<unknown>; stop(): Promise<unknown> } {
    const service = this.#service;
    const createRegistryClient = this.#createClient;
    if (createRegistryClient === undefined || service === undefined) {
      return { known: Promise.resolve(), stop: () => Promise.resolve() };
    }
    const { registries, clusterKey: key } = this.#env;
    const host = this.#host;
    const clients = registries.map((registry) =>
      createRegistryClient({ host, registries: [registry], key }),
    );
    const known = clients.map(({ discovery }) => this.#watchersOf(discovery, service));
    return {
      known: Promise.all(known),
      stop: () => Promise.all(clients.map((client) => client.close())),
    };
  }

  /** Deregisters within a second, whether or not the registry responds. */
  withdraw(): Promise<void> {
    this.#stopWaiting?.();
    this.#stopWaiting = undefined;
    const announcement = this.#announcement;
    this.#announcement = undefined;
    if (announcement === undefined) return Promise.resolve();
    return new Promise((resolve) => announcement.withdraw(() => resolve()));
  }

  async close(): Promise<void> {
    await this.#client?.close();
  }

  /** Resolves once watchers of `discovery` no longer see this instance as ready. */
  #watchersOf(discovery: Discovery, service: string): Promise<void> {
    return new Promise((resolve) => {
      discovery.watch(service, (view) => {
        if (view.status === 'asking') return;
        const instances = view.status === 'known' ? view.instances : [];
        const mine = instances.find(({ incarnation }) => incarnation === this.incarnation);
        if (mine?.state !== 'ready') resolve();
      });
    });
  }
}

/**
 * Returns the host to register. A wildcard address becomes loopback if all registries are on this machine,
 * and the host name otherwise.
 */
export function announcedHost({ host, advertiseHost, registries }: ServiceEnvironment): string {
  if (advertiseHost !== undefined) return advertiseHost;
  if (!isWildcardHost(host)) return host;
  const isLocal = registries.every((registry) => isLoopback(new URL(registry).hostname));
  return isLocal ? '127.0.0.1' : hostname();
}

function reportWithoutRegistry(event: RegistryEvent, log: Logger): void {
  const { type, registry } = event;
  if (type === 'announce-failed') log.info('will register once a registry listens', { registry });
  else if (type === 'watch-lost') log.debug(type, { registry });
  else report(event, log);
}

function report(event: RegistryEvent, log: Logger): void {
  switch (event.type) {
    case 'registered':
      log.info('registered', { registry: event.registry, again: event.again ? true : undefined });
      return;
    case 'announce-failed':
      log.warn({ registry: event.registry, error: `Not registered, trying on: ${event.why}` });
      return;
    case 'key-refused':
      log.error({ registry: event.registry, error: `The registry refuses our CLUSTER_KEY: ${event.why}` });
      return;
    case 'superseded':
      log.error({ registry: event.registry, error: `Not registered any more: ${event.why}` });
      return;
    case 'watch-lost': {
      const news = `The registry says nothing of ${event.service}`;
      const error = `${news}, whose last known instances are used: ${event.why}`;
      log.warn({ registry: event.registry, error });
      return;
    }
    default:
      log.debug(event.type, { registry: event.registry });
  }
}
