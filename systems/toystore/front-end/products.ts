import { Cache, type CacheStatistics, InvalidationFeed } from 'holdfast/cache';
import type { Host } from 'holdfast/host';
import { toAll } from 'holdfast/std';
import { countEvents, type Logger, type Meter, watchCache } from 'holdfast/telemetry';
import type { Catalog } from './catalog.ts';
import type { Product } from './contract.ts';
import { feedLog } from './feed-log.ts';

export interface ProductsOptions {
  readonly host: Host;
  readonly catalog: Catalog;
  /** Cache capacity in products. Undefined disables the cache, so every read goes to the catalog. */
  readonly cacheEntries: number | undefined;
  /** Called with the products that changed. `all` means that any may have. */
  readonly onChanged: (names: readonly string[] | 'all') => void;
  readonly log: Logger;
  readonly meter: Meter;
}

/** This process's identity as a subscriber of the catalog, and their shared key. */
export interface Subscriber {
  /** The `host:port` on which this process listens. */
  readonly address: string;
  readonly session: string;
  readonly clusterKey: string | undefined;
}

export interface Held extends Pick<CacheStatistics, 'hits' | 'misses'> {
  readonly held: readonly string[];
}

/** The key of the full product list, which has a cache of its own. */
const whole = '';

/**
 * Serves products and the whole catalog, from the cache where that is safe. The cache cannot
 * hold all products, so the full list is a separate entry, invalidated when any product changes.
 */
export class Products {
  readonly #options: ProductsOptions;
  readonly #each: Cache<Product> | undefined;
  readonly #whole: Cache<Product[]> | undefined;
  #feed: InvalidationFeed | undefined;

  constructor(options: ProductsOptions) {
    this.#options = options;
    const { host, cacheEntries, meter } = options;
    if (cacheEntries === undefined) return;
    this.#each = new Cache({ clock: host.clock, entriesMax: cacheEntries });
    this.#whole = new Cache({ clock: host.clock, entriesMax: 1 });
    watchCache(meter, 'product', this.#each);
    watchCache(meter, 'catalog', this.#whole);
    // The cache is not trusted until the catalog sends invalidations.
    this.#trustUntil(Number.NEGATIVE_INFINITY);
  }

  /** Returns a product, or undefined if it does not exist. */
  read(name: string): Promise<Product | undefined> {
    const { catalog } = this.#options;
    return this.#each?.read(name, () => catalog.product(name)) ?? catalog.product(name);
  }

  async readAll(): Promise<Product[]> {
    const { catalog } = this.#options;
    return (await this.#whole?.read(whole, () => catalog.products())) ?? catalog.products();
  }

  invalidate(name: string): void {
    this.#each?.invalidate(name);
    this.#whole?.invalidate(whole);
  }

  get held(): Held {
    const { hits, misses } = this.#each?.statistics ?? { hits: 0, misses: 0 };
    return { held: [...(this.#each?.entries() ?? [])].map(({ key }) => key), hits, misses };
  }

  /** Subscribes to the catalog at this address, and drops any subscription to another. */
  follow(source: string, subscriber: Subscriber): void {
    if (this.#each === undefined) return;
    this.#feed?.close(() => {});
    this.#feed = new InvalidationFeed({
      ...subscriber,
      source,
      host: this.#options.host,
      cache: {
        invalidate: (name) => this.invalidate(name),
        clear: () => {
          this.#each?.clear();
          this.#whole?.clear();
        },
        trustUntil: (untilMs) => this.#trustUntil(untilMs),
      },
      onInvalidated: this.#options.onChanged,
      observe: toAll(feedLog(this.#options.log), countEvents(this.#options.meter)),
    });
  }

  close(done: () => void): void {
    if (this.#feed === undefined) done();
    else this.#feed.close(done);
  }

  #trustUntil(untilMs: number): void {
    this.#each?.trustUntil(untilMs);
    this.#whole?.trustUntil(untilMs);
  }
}
