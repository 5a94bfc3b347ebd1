import type { Host } from '../../../foundation/host/index.ts';
import {
  checkOptions,
  HoldfastError,
  ignore,
  type KnownOptions,
  type Observe,
} from '../../../foundation/std/index.ts';
import type { Discovery, DiscoveryView, Instance, InstanceState } from '../../calls/index.ts';
import { Sequence } from '../core/sequence.ts';
import type { RegistryEvent } from '../events.ts';
import { names } from '../names/index.ts';
import { AnnouncerDriver } from './announcing.ts';
import { HttpRegistryTransport } from './http-transport.ts';
import type { RegistryTransport } from './transport.ts';
import { ServiceWatch } from './watching.ts';

export interface RegistryClientOptions {
  readonly host: Host;
  /** Addresses such as `http://127.0.0.1:8500`. Instances register with all; a watch uses one at a time. */
  readonly registries: readonly string[];
  /** The cluster key, sent with registrations. */
  readonly key?: string | undefined;
  readonly observe?: Observe<RegistryEvent> | undefined;
  /**
   * After a reconnect, instances that the registry does not list yet are kept until this many keep-alive
   * frames have arrived.
   */
  readonly confirmBeats?: number | undefined;
  /** The transport to the registries; HTTP by default. It is closed when the client closes. */
  readonly transport?: RegistryTransport | undefined;
}

export interface RegistryClient {
  /** Opens one stream for each watched service. */
  readonly discovery: Discovery;
  /** Registers `instance` as an instance of `service`, and renews the registration until it is withdrawn. */
  announce(instance: Instance, service: string, options?: AnnounceOptions): Announcement;
  /** Closes every connection at once. Registrations that were not withdrawn expire. */
  close(): Promise<void>;
}

export interface AnnounceOptions {
  /** How long the instance stays listed without a renewal; 6 s by default, 1 to 60 s. */
  readonly leaseMs?: number | undefined;
}

export interface Announcement {
  /** Sends the new state to the registries at once. */
  setState(state: InstanceState): void;
  /**
   * Deregisters the instance from all registries. `done` is called once, within a second, even if a registry
   * is down. It receives true if all registries confirmed.
   */
  withdraw(done: (confirmed: boolean) => void): void;
}

const clientOptions: KnownOptions<RegistryClientOptions> = {
  host: true,
  registries: true,
  key: true,
  observe: true,
  confirmBeats: true,
  transport: true,
};

/** Creates a client of one or more registries. Throws `invalid_argument` for an invalid address or name. */
export function createRegistryClient(options: RegistryClientOptions): RegistryClient {
  checkOptions('createRegistryClient', options, clientOptions);
  const registries = options.registries.map(registryAddress);
  if (registries.length === 0) throw new HoldfastError('invalid_argument', 'Name at least one registry.');
  const { host, key, confirmBeats } = options;
  const transport = options.transport ?? new HttpRegistryTransport(key);
  const observe = refusedOnce(options.observe ?? ignore);
  const watches = new Map<string, ServiceWatch>();
  const announcings: AnnouncerDriver[] = [];
  const watching = { host, transport, registries, confirmBeats, observe };
  let closed = false;

  const watch = (service: string, listener: (view: DiscoveryView) => void): (() => void) => {
    checkName('The service name', service, names.service);
    checkOpen(closed);
    const known = watches.get(service) ?? new ServiceWatch({ service, ...watching });
    watches.set(service, known);
    // Each watch gets its own wrapper function, so that the same listener can be registered twice.
    const listening = (view: DiscoveryView) => listener(view);
    known.add(listening);
    return () => {
      known.remove(listening);
      if (known.listeners > 0 || watches.get(service) !== known) return;
      watches.delete(service);
      known.close();
    };
  };

  return {
    discovery: { watch },
    announce(instance, service, { leaseMs } = {}) {
      checkName('The service name', service, names.service);
      checkName('The instance id', instance.id, names.instance);
      checkOpen(closed);
      const shared = { host, transport, service, sequence: new Sequence(), leaseMs, observe };
      const own = registries.map((registry) => new AnnouncerDriver({ ...shared, registry }));
      announcings.push(...own);
      return announcement(instance, own);
    },
    async close() {
      closed = true;
      for (const known of watches.values()) known.close();
      for (const announcing of announcings) announcing.close();
      await transport.close();
    },
  };
}

function announcement(first: Instance, announcings: readonly AnnouncerDriver[]): Announcement {
  let instance = first;
  const announce = () => {
    for (const announcing of announcings) announcing.announce(instance);
  };
  announce();
  return {
    setState(state) {
      instance = { ...instance, state };
      announce();
    },
    withdraw(done) {
      let left = announcings.length;
      let allConfirmed = true;
      for (const announcing of announcings) {
        announcing.withdraw((confirmed) => {
          allConfirmed &&= confirmed;
          left -= 1;
          if (left === 0) done(allConfirmed);
        });
      }
    },
  };
}

/** Reports a refused key once per registry, however many instances it affects. */
function refusedOnce(observe: Observe<RegistryEvent>): Observe<RegistryEvent> {
  const refused = new Set<string>();
  return (event) => {
    if (event.type === 'registered') refused.delete(event.registry);
    if (event.type === 'key-refused') {
      if (refused.has(event.registry)) return;
      refused.add(event.registry);
    }
    observe(event);
  };
}

function registryAddress(address: string): string {
  const url = URL.parse(address);
  if (url?.protocol === 'http:' && url.hostname !== '') return url.origin;
  const text = `A registry's address looks like http://127.0.0.1:8500, not ${JSON.stringify(address)}.`;
  throw new HoldfastError('invalid_argument', text);
}

function checkName(what: string, name: string, { form, rule }: { form: RegExp; rule: string }): void {
  if (typeof name === 'string' && form.test(name)) return;
  throw new HoldfastError('invalid_argument', `${what} ${JSON.stringify(name)} ${rule}.`);
}

function checkOpen(closed: boolean): void {
  if (closed) throw new HoldfastError('failed_precondition', 'This registry client is closed.');
}
