import type { Clock } from '../../../foundation/host/index.ts';
import {
  checkOptions,
  exactJsonTextOf,
  HashRing,
  HoldfastError,
  type KnownOptions,
  must,
  type Observe,
} from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import { MemoryShard } from './memory-shard.ts';
import type { RedisShard } from './redis-shard.ts';
import type { Shard } from './shard.ts';

export interface DistributedCacheOptions<Value> {
  /** Separates this cache from others on the same Redis: its keys there are `holdfast:<name>:<key>`. */
  readonly name: string;
  readonly clock: Clock;
  /** How long an entry lives, in whole milliseconds. */
  readonly ttlMs: number;
  /** URLs of independent Redis servers or of nodes of one Redis Cluster, as a list or separated by commas. */
  readonly redis?: string | readonly string[] | undefined;
  /** The shards to use without Redis, by names that all instances agree on. By default, local memory. */
  readonly shards?: ReadonlyMap<string, Shard> | undefined;
  /**
   * Validates every cache hit. If it returns false or throws, the hit counts as a miss. Without this option,
   * a value can be up to `ttlMs` out of date.
   */
  readonly isCurrent?: ((value: Value, key: string) => boolean | Promise<boolean>) | undefined;
  readonly observe?: Observe<DistributedCacheEvent> | undefined;
}

/** A shard's failure is reported at most once a second. */
export type DistributedCacheEvent =
  | { readonly type: 'shard-failed'; readonly shard: string; readonly error: unknown }
  | { readonly type: 'hit' | 'miss' | 'stored'; readonly key: string };

const cacheOptions: KnownOptions<DistributedCacheOptions<unknown>> = {
  name: true,
  clock: true,
  ttlMs: true,
  redis: true,
  shards: true,
  isCurrent: true,
  observe: true,
};

/**
 * A cache of JSON values that all instances of a service share. A shard that fails costs misses, not errors.
 *
 * There is no `delete`, because it could not keep its promise: a replica that is promoted, a server that
 * restarts from disk and a slow writer can each bring a deleted entry back. Readers check hits instead, with
 * `isCurrent`, or put a version into the key.
 *
 * @example
 * const prices = await DistributedCache.open<number>({ name: 'prices', clock, ttlMs: 60_000, redis });
 * const price = await prices.read('tea', () => loadPrice('tea'));
 */
export class DistributedCache<Value> {
  readonly #options: DistributedCacheOptions<Value>;
  readonly #redis: RedisShard | undefined;
  readonly #shards: ReadonlyMap<string, Shard>;
  readonly #ring = new HashRing();
  readonly #reportedAtMs = new Map<string, number>();

  /** Succeeds even if Redis is down. Throws `invalid_argument` for a malformed URL or time to live. */
  static async open<Value>(options: DistributedCacheOptions<Value>): Promise<DistributedCache<Value>> {
    checkOptions('DistributedCache.open', options, cacheOptions);
    const { name, clock, ttlMs, redis = [] } = options;
    if (!Number.isSafeInteger(ttlMs) || ttlMs < 1) {
      throw new HoldfastError('invalid_argument', `ttlMs must be a positive integer, not ${ttlMs}.`);
    }
    const urls = (typeof redis === 'string' ? redis.split(',') : redis).flatMap((url) => url.trim() || []);
    if (urls.length === 0) return new DistributedCache(options, undefined);
    const { RedisShard } = await import('./redis-shard.ts');
    return new DistributedCache(options, await RedisShard.open(urls, `holdfast:${name}:`, clock));
  }

  private constructor(options: DistributedCacheOptions<Value>, redis: RedisShard | undefined) {
    this.#options = options;
    this.#redis = redis;
    if (redis !== undefined) this.#shards = new Map([['redis', redis]]);
    else if (options.shards?.size) this.#shards = new Map(options.shards);
    else this.#shards = new Map([['memory', new MemoryShard(options.clock)]]);
    this.#ring.set(new Map([...this.#shards.keys()].map((name) => [name, 1])));
  }

  /**
   * Returns the cached value, or loads it and stores it in the background. Rejects if `load` does, and with a
   * TypeError if JSON would change the loaded value.
   */
  async read<Loaded extends Value | undefined>(
    key: string,
    load: () => Promise<Loaded>,
  ): Promise<Value | Loaded> {
    const cached = await this.get(key);
    if (cached !== undefined) return cached;

    const value = await load();
    if (value === undefined) return value;

    const text = this.#textOf(value);
    void this.#store(key, text);
    // A miss returns what a hit will: an object of its own, without undefined fields.
    return JSON.parse(text) as Value;
  }

  /** Resolves to undefined for a miss. It never rejects. */
  async get(key: string): Promise<Value | undefined> {
    const { isCurrent, observe } = this.#options;
    const value = await this.#use(key, async (shard) => {
      const text = await shard.get(key);
      if (text === undefined) return undefined;
      const found = JSON.parse(text) as Value;
      return isCurrent === undefined || (await isCurrent(found, key)) ? found : undefined;
    });
    observe?.({ type: value === undefined ? 'miss' : 'hit', key });
    return value;
  }

  /** Stores a value if its shard is available. Rejects with a TypeError if JSON would change the value. */
  async set(key: string, value: Value): Promise<void> {
    if (value !== undefined) await this.#store(key, this.#textOf(value));
  }

  /** Closes the connections to Redis. */
  close(): void {
    this.#redis?.close();
  }

  #textOf(value: unknown): string {
    const errorOf = (part: string): Error =>
      new TypeError(
        `The cache ${this.#options.name} cannot store ${part}, because JSON would change it: ` +
          'use plain objects, arrays, strings, finite numbers, booleans and null.',
      );
    return exactJsonTextOf(value, errorOf);
  }

  async #store(key: string, text: string): Promise<void> {
    await this.#use(key, async (shard) => {
      await shard.set(key, text, this.#options.ttlMs);
      this.#options.observe?.({ type: 'stored', key });
    });
  }

  async #use<T>(key: string, work: (shard: Shard) => Promise<T>): Promise<T | undefined> {
    if (key.length > limits.keyCharactersMax) return undefined;
    const [name = ''] = this.#ring.from(key);
    try {
      return await work(must(this.#shards.get(name), 'a shard on the ring'));
    } catch (error) {
      const nowMs = this.#options.clock.nowMs();
      if (nowMs - (this.#reportedAtMs.get(name) ?? Number.NEGATIVE_INFINITY) >= limits.failureReportMs) {
        this.#reportedAtMs.set(name, nowMs);
        this.#options.observe?.({ type: 'shard-failed', shard: name, error });
      }
      return undefined;
    }
  }
}
