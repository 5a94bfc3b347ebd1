import { AsyncLocalStorage } from 'node:async_hooks';
import type { Clock } from '../../foundation/host/index.ts';
import {
  checkOptions,
  HoldfastError,
  ignore,
  type KnownOptions,
  type Observe,
} from '../../foundation/std/index.ts';
import { CacheStore, type Loaded, type WaitingCacheReader } from './core/cache-store.ts';
import type { CacheEvent } from './events.ts';

export interface CacheOptions {
  readonly clock: Clock;
  /** The maximum number of cached values, a whole number. Absent keys have a separate, equal capacity. */
  readonly entriesMax: number;
  readonly observe?: Observe<CacheEvent> | undefined;
}

/** Counters since the start, except `existing` and `absent`, which count the current entries. */
export interface CacheStatistics {
  readonly existing: number;
  readonly absent: number;
  readonly hits: number;
  readonly misses: number;
  /** The number of loads, which is below `misses` when reads share a load. */
  readonly loads: number;
  /** Loads whose value was not cached, because it may have changed while they were in flight. */
  readonly voided: number;
  readonly evicted: number;
}

export interface CacheEntry<Value> {
  readonly key: string;
  readonly value: Value;
  /** A higher version means that the load began later. */
  readonly version: number;
}

/** Loads a value and calls `done` once, synchronously or later. */
export type Load<Value> = (done: (loaded: Loaded<Value>) => void) => void;

interface Waiting<Value> extends WaitingCacheReader {
  readonly load: Load<Value>;
  readonly done: (loaded: Loaded<Value>) => void;
}

const cacheOptions: KnownOptions<CacheOptions> = { clock: true, entriesMax: true, observe: true };

/**
 * A read-through cache. It never returns a value that was overwritten before the read began, provided that an
 * `InvalidationFeed` or `invalidate` reports every change.
 */
export class Cache<Value> {
  readonly #clock: Clock;
  readonly #observe: Observe<CacheEvent>;
  readonly #store: CacheStore<Value, Waiting<Value>>;
  #hits = 0;
  #misses = 0;

  /** Throws `invalid_argument` unless `entriesMax` is a whole number. */
  constructor(options: CacheOptions) {
    checkOptions('Cache', options, cacheOptions);
    const { clock, entriesMax, observe = ignore } = options;
    if (!Number.isSafeInteger(entriesMax) || entriesMax < 0) {
      throw new HoldfastError(
        'invalid_argument',
        `A cache keeps a whole number of entries, not ${entriesMax}.`,
      );
    }
    this.#clock = clock;
    this.#observe = observe;
    this.#store = new CacheStore(entriesMax);
  }

  get statistics(): CacheStatistics {
    return { ...this.#store.counts, hits: this.#hits, misses: this.#misses };
  }

  /**
   * Returns the cached value, or calls `load` once for all concurrent readers. `undefined` means that the key
   * is absent, and is cached too. Readers share the value, so it must not be changed. An error of `load` goes
   * to the reader that called it; the others try once more. `load` runs in that reader's async context, and
   * must settle.
   */
  read(key: string, load: () => Promise<Value | undefined>): Promise<Value | undefined> {
    const kept = this.#store.find(key, this.#nowMs());
    if (kept !== undefined) {
      this.#hits++;
      return Promise.resolve(kept.value);
    }
    const loadHere = AsyncLocalStorage.bind((done: (loaded: Loaded<Value>) => void) => {
      settled(load).then(done);
    });
    return new Promise((resolve, reject) => {
      this.#miss(key, loadHere, (loaded) => (loaded.ok ? resolve(loaded.value) : reject(loaded.error)));
    });
  }

  /** The callback form of `read`, for programs on virtual time. `done` may be called synchronously. */
  ask(key: string, load: Load<Value>, done: (loaded: Loaded<Value>) => void): void {
    const kept = this.#store.find(key, this.#nowMs());
    if (kept === undefined) {
      this.#miss(key, load, done);
      return;
    }
    this.#hits++;
    done({ ok: true, value: kept.value });
  }

  /** Invalidates a key: later reads load it again. */
  invalidate(key: string): void {
    this.#store.invalidate(key);
  }

  /** Invalidates all keys. */
  clear(): void {
    this.#cleared(this.#store.clear());
  }

  /**
   * The caller promises to report every change until this time, after which the cache is bypassed. If this is
   * never called, entries are trusted indefinitely. Only the cache's `InvalidationFeed` calls this.
   */
  trustUntil(untilMs: number): void {
    this.#cleared(this.#store.trust(untilMs, this.#clock.nowMs()));
  }

  /** Iterates over the cached entries that have a value, most recently used first. */
  *entries(): Generator<CacheEntry<Value>> {
    for (const [key, { value, version }] of this.#store.entries()) {
      if (value !== undefined) yield { key, value, version };
    }
  }

  /** Reads the clock only if the cache's validity can expire. */
  #nowMs(): number {
    return this.#store.isAlwaysTrusted ? 0 : this.#clock.nowMs();
  }

  #miss(key: string, load: Load<Value>, done: (loaded: Loaded<Value>) => void): void {
    this.#misses++;
    this.#begin(key, [{ load, done, since: this.#store.version, isSecondTry: false }]);
  }

  #begin(key: string, readers: readonly Waiting<Value>[]): void {
    const fill = this.#store.begin(key, readers, this.#nowMs());
    fill?.readers[0]?.load((loaded) => {
      const { answered, again } = this.#store.end(fill, loaded, this.#nowMs());
      if (again.length > 0) this.#begin(key, again);
      for (const reader of answered) reader.done(loaded);
    });
  }

  #cleared(entries: number): void {
    if (entries > 0) this.#observe({ type: 'cleared', entries });
  }
}

async function settled<Value>(load: () => Promise<Value | undefined>): Promise<Loaded<Value>> {
  try {
    return { ok: true, value: await load() };
  } catch (error) {
    return { ok: false, error };
  }
}
