import type { Discovery, DiscoveryView, Instance } from '../../network/calls/index.ts';

/**
 * Presents each replica as a service with one instance, because a load balancer must not choose the leader.
 */
export class ReplicaDiscovery implements Discovery {
  readonly #known = new Map<string, Instance>();
  readonly #watchers = new Map<string, Set<(view: DiscoveryView) => void>>();

  /** The replicas' names in descending order of their number, because Raft prefers the highest as leader. */
  get names(): readonly string[] {
    return [...this.#known.keys()].sort((one, other) => numberOf(other) - numberOf(one));
  }

  /** The replica that listens at `host:port`. */
  nameAt(address: string): string | undefined {
    for (const [name, { host, port }] of this.#known) {
      if (address === `${host}:${port}` || address === `[${host}]:${port}`) return name;
    }
    return undefined;
  }

  know(instances: readonly Instance[]): void {
    this.#known.clear();
    // Every replica is presented as ready, because a draining or starting one may be the leader.
    for (const each of instances) this.#known.set(each.id, { ...each, state: 'ready', weight: 1 });

    for (const [name, listeners] of this.#watchers) {
      for (const listener of listeners) listener(this.#viewOf(name));
    }
  }

  watch(name: string, listener: (view: DiscoveryView) => void): () => void {
    const listeners = this.#watchers.get(name) ?? new Set();
    this.#watchers.set(name, listeners);
    listeners.add(listener);
    listener(this.#viewOf(name));
    return () => listeners.delete(listener);
  }

  #viewOf(name: string): DiscoveryView {
    const instance = this.#known.get(name);
    return { status: 'known', instances: instance === undefined ? [] : [instance] };
  }
}

const numberOf = (name: string): number => Number(/\d+$/.exec(name)?.[0] ?? 0);
