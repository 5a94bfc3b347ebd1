import { type Discovery, fixedDiscovery, type Instance, instanceAt } from 'holdfast/calls';
import { createRegistryClient } from 'holdfast/registry';
import type { ServiceContext } from 'holdfast/service';
import type { FrontEndEnvironment } from './environment.ts';

export const catalogService = 'toystore-catalog';
export const orderService = 'toystore-order';

/** The addresses of the other services' individual instances, which calls by name do not expose. */
export interface Places {
  /** Calls `listener` with the instances whenever they change; not before they are known. */
  watch(service: string, listener: (instances: readonly Instance[]) => void): void;
  close(): Promise<void>;
}

/** Finds instances from the environment, or else through the registry. */
export function placesOf(
  { catalog, orders }: FrontEndEnvironment,
  { host, env }: Pick<ServiceContext, 'host' | 'env'>,
): Places {
  const given: Record<string, readonly Instance[]> = {};
  if (catalog !== undefined) given[catalogService] = [instanceAt(catalogService, `http://${catalog}`)];
  if (orders !== undefined) {
    given[orderService] = orders.map(({ id, address }) => replicaAt(id, address));
  }
  const { registries, clusterKey: key } = env;
  const isAllGiven = catalog !== undefined && orders !== undefined;
  const registry = isAllGiven ? undefined : createRegistryClient({ host, registries, key });
  const byHand = fixedDiscovery(given);
  return {
    watch(service, listener) {
      const discovery: Discovery = Object.hasOwn(given, service) ? byHand : (registry?.discovery ?? byHand);
      discovery.watch(service, (view) => {
        if (view.status === 'known') listener(view.instances);
      });
    },
    close: async () => registry?.close(),
  };
}

const replicaAt = (id: number, address: string): Instance =>
  instanceAt(`${orderService}-${id}`, `http://${address}`);
