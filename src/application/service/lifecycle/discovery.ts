/** Decides where a service finds each service that it calls. */

import { HoldfastError } from '../../../foundation/std/index.ts';
import type { Discovery, Instance } from '../../../network/calls/index.ts';
import { fixedDiscovery, instanceAt } from '../../../network/calls/serving/index.ts';
import type { Addresses, DefaultAddresses } from '../outbound/calls.ts';

/**
 * A fixed address comes first, and then the registry. Default addresses apply while `registered` has no
 * registry that can be reached.
 */
export function discoveryOf(
  addresses: Addresses,
  defaultAddresses: DefaultAddresses,
  registered: () => Discovery | undefined,
): Discovery {
  const instances: Record<string, readonly Instance[]> = {};
  for (const [service, address] of Object.entries(addresses)) {
    if (address !== undefined) instances[service] = [parseAddress(service, address)];
  }
  const fixed = fixedDiscovery(instances);

  const defaults = new Map(
    Object.entries(defaultAddresses).map(([service, list]) => [
      service,
      list.map((address, index) => parseAddress(`${service}-${index + 1}`, address)),
    ]),
  );

  return {
    watch(service, listener) {
      if (Object.hasOwn(instances, service)) return fixed.watch(service, listener);

      const fallback = defaults.get(service);
      return (registered() ?? fixed).watch(service, (view) => {
        const usesFallback = view.status === 'unreachable' && fallback !== undefined;
        listener(usesFallback ? { status: 'known', instances: fallback } : view);
      });
    },
  };
}

function parseAddress(service: string, address: string): Instance {
  try {
    return instanceAt(service, address);
  } catch (cause) {
    const text = `The address of ${service} must look like http://127.0.0.1:8080, not "${address}".`;
    throw new HoldfastError('invalid_argument', text, { cause });
  }
}
