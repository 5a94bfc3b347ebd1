/**
 * Finds the instances of a service. Calls depend on this interface, and the registry client implements it.
 */
export interface Discovery {
  /**
   * Calls `listener` at once with what is known, then after every change, until the returned function is
   * called. The first view may be `asking`; it is followed by `known` or `unreachable` within a bounded time.
   * Once `known`, a view stays `known`: with every registry down the last good list goes on being used.
   */
  watch(service: string, listener: (view: DiscoveryView) => void): () => void;
}

export type DiscoveryView =
  | { readonly status: 'asking' }
  | { readonly status: 'known'; readonly instances: readonly Instance[] }
  | { readonly status: 'unreachable'; readonly why: string };

/** `ejected` means that the instance is healthy, but an operator wants callers to skip it. */
export type InstanceState = 'starting' | 'ready' | 'ejected' | 'draining';

export interface Instance {
  /** Stable across restarts: `echo-a-1`. */
  readonly id: string;
  /** Changes at every start of the process, so that messages from an earlier one are recognised. */
  readonly incarnation: string;
  readonly host: string;
  readonly port: number;
  /** A fixed `https://` address: a server outside the cluster, verified by its name. */
  readonly isHttps?: boolean | undefined;
  readonly state: InstanceState;
  /** Its relative share of the traffic: 1 by default, 0 for none. */
  readonly weight: number;
  readonly zone?: string | undefined;
  readonly metadata?: Readonly<Record<string, string>> | undefined;
}

/** Whether the instance comes from a registry, unlike one at a fixed address. */
export const isRegisteredInstance = ({ incarnation }: Instance): boolean => incarnation !== 'fixed';

/** Returns a discovery with a fixed list of addresses. */
export function fixedDiscovery(services: Readonly<Record<string, readonly Instance[]>>): Discovery {
  return {
    watch(service, listener) {
      const instances = services[service];
      listener(
        instances === undefined
          ? { status: 'unreachable', why: `No address is configured for ${service}.` }
          : { status: 'known', instances },
      );
      return () => {};
    },
  };
}

/**
 * The one instance at a base address such as `http://127.0.0.1:8080` or `https://api.example`. Throws a
 * TypeError on anything else.
 */
export function instanceAt(service: string, address: string): Instance {
  const url = new URL(address);
  const isHttps = url.protocol === 'https:';
  if (url.protocol !== 'http:' && !isHttps) {
    throw new TypeError(`The address of ${service} must start with http:// or https://, not "${address}".`);
  }
  const port = Number(url.port || (isHttps ? 443 : 80));
  const host = url.hostname.startsWith('[') ? url.hostname.slice(1, -1) : url.hostname;
  return {
    id: service,
    incarnation: 'fixed',
    host,
    port,
    state: 'ready',
    weight: 1,
    ...(isHttps && { isHttps }),
  };
}
