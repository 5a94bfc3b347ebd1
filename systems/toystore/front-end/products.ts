import { Cache, InvalidationFeed } from 'holdfast/cache';
import type { ServiceContext } from 'holdfast/service';
import { toAll } from 'holdfast/std';
import { countEvents, watchCache } from 'holdfast/telemetry';
import type { Product } from '../product.ts';
import { fetchProduct, fetchProducts } from './catalog.ts';
import { logInvalidationFeedEvents } from './feed-log.ts';

/** The key of the full product list, which has a cache of its own. */
const whole = '';

interface ProductCacheStatus {
  /** The most recently used comes first. */
  readonly held: readonly string[];
  readonly hits: number;
  readonly misses: number;
}

/** Puts a hit or an eviction into words, for the replays of the front page. */
function describeCacheChange(before: ProductCacheStatus, after: ProductCacheStatus): string | undefined {
  const added = after.held.find((name) => !before.held.includes(name));
  const removed = before.held.find((name) => !after.held.includes(name));
  if (added !== undefined && removed !== undefined) return `caches ${added}, and evicts ${removed}`;
  return after.hits > before.hits ? 'finds the toy in its cache' : undefined;
}

/**
 * Serves products and the whole catalog, from the cache where that is safe. The cache cannot
 * hold all products, so the full list is a separate entry, invalidated when any product changes.
 */
export class CachedProductReader {
  readonly #context: ServiceContext;
  /** Identifies this process as a subscriber of the catalog. */
  readonly #session: string;
  readonly #each: Cache<Product> | undefined;
  readonly #whole: Cache<Product[]> | undefined;
  #feed: InvalidationFeed | undefined;

  /** `cacheEntries` is the capacity in products. If it is undefined, every read goes to the catalog. */
  constructor(context: ServiceContext, cacheEntries: number | undefined) {
    const { host, meter } = context;
    this.#context = context;
    this.#session = crypto.randomUUID();
    host.messages?.track('cache', () => this.statistics, describeCacheChange);
    if (cacheEntries === undefined) return;
    this.#each = new Cache({ clock: host.clock, entriesMax: cacheEntries });
    this.#whole = new Cache({ clock: host.clock, entriesMax: 1 });
    watchCache(meter, 'product', this.#each);
    watchCache(meter, 'catalog', this.#whole);
    // The cache is not trusted until the catalog sends invalidations.
    this.#trustUntil(Number.NEGATIVE_INFINITY);
  }

  /** Returns a product, or undefined if it does not exist. With a cache, it calls `tell` at once. */
  read(name: string, tell: (status: 'hit' | 'miss') => void): Promise<Product | undefined> {
    const load = () => fetchProduct(this.#context, name);
    if (this.#each === undefined) return load();

    const hitsBefore = this.#each.statistics.hits;
    const product = this.#each.read(name, load);
    tell(this.#each.statistics.hits > hitsBefore ? 'hit' : 'miss');
    // A replay must show a hit before its response.
    this.#context.host.messages?.readStates();
    return product;
  }

  async readAll(): Promise<Product[]> {
    const load = () => fetchProducts(this.#context);
    return (await this.#whole?.read(whole, load)) ?? load();
  }

  invalidate(name: string): void {
    this.#each?.invalidate(name);
    this.#whole?.invalidate(whole);
  }

  get statistics(): ProductCacheStatus {
    const { hits, misses } = this.#each?.statistics ?? { hits: 0, misses: 0 };
    return { held: [...(this.#each?.entries() ?? [])].map(({ key }) => key), hits, misses };
  }

  /**
   * Subscribes to the invalidations of the catalog at `source`, and drops any subscription to another catalog
   * address. `address` is the `host:port` on which this process listens.
   */
  follow(source: string, address: string, onInvalidated: () => void): void {
    if (this.#each === undefined) return;
    const { host, env, log, meter } = this.#context;
    this.#feed?.close(() => {});
    this.#feed = new InvalidationFeed({
      host,
      source,
      address,
      session: this.#session,
      clusterKey: env.clusterKey,
      cache: {
        invalidate: (name) => this.invalidate(name),
        clear: () => {
          this.#each?.clear();
          this.#whole?.clear();
        },
        trustUntil: (untilMs) => this.#trustUntil(untilMs),
      },
      onInvalidated,
      observe: toAll(logInvalidationFeedEvents(log), countEvents(meter)),
    });
  }

  close(): Promise<void> {
    return new Promise((resolve) => (this.#feed === undefined ? resolve() : this.#feed.close(resolve)));
  }

  #trustUntil(untilMs: number): void {
    this.#each?.trustUntil(untilMs);
    this.#whole?.trustUntil(untilMs);
  }
}
