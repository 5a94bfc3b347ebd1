import { HashRing, ignore, type Observe } from '../../foundation/std/index.ts';
import type { Cache } from './cache.ts';

/** A part of a cache, in this process or elsewhere. It may fail at any time. */
export type CacheShard<Value> = Pick<Cache<Value>, 'read'>;

export interface ShardEvent {
  /** A shard did not respond, so the value was loaded without it. */
  readonly type: 'shard-failed';
  readonly shard: string;
  readonly error: unknown;
}

/**
 * A cache made of several shards. Keys are placed on a hash ring, so adding or removing a shard moves about
 * 1/n of them. A failing shard causes misses, not errors. Each shard must receive the invalidations of all
 * keys, for example through its own feed, because a key may move to another shard and back.
 */
export class ShardedCache<Value> {
  readonly #ring = new HashRing();
  readonly #observe: Observe<ShardEvent>;
  #shards: ReadonlyMap<string, CacheShard<Value>> = new Map();

  constructor(shards: ReadonlyMap<string, CacheShard<Value>>, observe: Observe<ShardEvent> = ignore) {
    this.#observe = observe;
    this.set(shards);
  }

  /** Replaces the set of shards, which are keyed by name. */
  set(shards: ReadonlyMap<string, CacheShard<Value>>): void {
    this.#shards = new Map(shards);
    this.#ring.set(new Map([...shards.keys()].map((name) => [name, 1])));
  }

  /** The name of the shard that owns a key, or undefined if there are no shards. */
  shardOf(key: string): string | undefined {
    const [name] = this.#ring.from(key);
    return name;
  }

  /** Like `Cache.read`. It rejects only if `load` does. */
  async read(key: string, load: () => Promise<Value | undefined>): Promise<Value | undefined> {
    const name = this.shardOf(key);
    const shard = name === undefined ? undefined : this.#shards.get(name);
    if (name === undefined || shard === undefined) return load();
    let failure: { readonly error: unknown } | undefined;
    const loadOnce = async (): Promise<Value | undefined> => {
      try {
        return await load();
      } catch (error) {
        failure = { error };
        throw error;
      }
    };
    try {
      return await shard.read(key, loadOnce);
    } catch (error) {
      if (failure !== undefined) throw failure.error;
      this.#observe({ type: 'shard-failed', shard: name, error });
      return load();
    }
  }
}
