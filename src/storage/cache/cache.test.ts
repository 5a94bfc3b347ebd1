import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, it } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { HoldfastError, must } from '../../foundation/std/index.ts';
import { Cache, type CacheEvent } from './index.ts';
import { limits } from './limits.ts';

const { clock } = nodeHost({ faultsAllowed: false });

/** Loads that the test completes manually. */
class Loads {
  readonly #waiting: PromiseWithResolvers<string | undefined>[] = [];
  count = 0;

  readonly load = (): Promise<string | undefined> => {
    const deferred = Promise.withResolvers<string | undefined>();
    this.#waiting.push(deferred);
    this.count++;
    return deferred.promise;
  };

  /** Completes the oldest pending load. */
  end(value: string | undefined): void {
    must(this.#waiting.shift(), 'a load under way').resolve(value);
  }

  fail(message: string): void {
    must(this.#waiting.shift(), 'a load under way').reject(new Error(message));
  }
}

function start(entriesMax = 10): { readonly cache: Cache<string>; readonly loads: Loads } {
  return { cache: new Cache<string>({ clock, entriesMax }), loads: new Loads() };
}

const failing = (): Promise<never> => Promise.reject(new Error('loaded again'));

/** Lets all pending promise callbacks run. */
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe('Cache', () => {
  it('loads a key once, and caches absent keys too', async () => {
    const { cache } = start();
    expect(await cache.read('Tux', async () => 'penguin')).toBe('penguin');
    expect(await cache.read('Tux', failing)).toBe('penguin');
    expect(await cache.read('Gnu', async () => undefined)).toBeUndefined();
    expect(await cache.read('Gnu', failing)).toBeUndefined();
    expect(cache.statistics).toEqual({
      ...{ existing: 1, absent: 1, hits: 2, misses: 2, loads: 2, voided: 0, evicted: 0 },
    });
    expect([...cache.entries()]).toEqual([{ key: 'Tux', value: 'penguin', version: 1 }]);
  });

  it('evicts the least recently used entry, and never a value for an absent key', async () => {
    const { cache } = start(2);
    for (const key of ['a', 'b', 'a', 'c']) await cache.read(key, async () => key);
    for (const key of ['x', 'y', 'z']) await cache.read(key, async () => undefined);
    expect([...cache.entries()].map(({ key }) => key)).toEqual(['c', 'a']);
    expect(cache.statistics).toMatchObject({ existing: 2, absent: 2, evicted: 2 });
  });

  it('invalidates one key, or clears all', async () => {
    const events: CacheEvent[] = [];
    const cache = new Cache<string>({ clock, entriesMax: 10, observe: (event) => events.push(event) });
    for (const key of ['a', 'b', 'c']) await cache.read(key, async () => 'old');
    cache.invalidate('a');
    expect(await cache.read('a', async () => 'new')).toBe('new');
    expect(await cache.read('b', failing)).toBe('old');
    cache.clear();
    cache.clear();
    expect(events).toEqual([{ type: 'cleared', entries: 3 }]);
    expect(await cache.read('b', async () => 'new')).toBe('new');
  });

  it('reloads a key that is created or deleted, after an invalidation', async () => {
    const { cache } = start();
    for (const value of [undefined, 'there', undefined]) {
      expect(await cache.read('a', async () => value)).toBe(value);
      expect(await cache.read('a', failing)).toBe(value);
      cache.invalidate('a');
    }
    expect(cache.statistics).toMatchObject({ existing: 0, absent: 0 });
  });

  it('caches nothing for an overlong key or with zero capacity', async () => {
    const long = 'k'.repeat(limits.keyCharactersMax + 1);
    const { cache } = start();
    await cache.read(long, async () => 'value');
    expect(cache.statistics.existing).toBe(0);
    const none = start(0).cache;
    await none.read('a', async () => 'value');
    expect(none.statistics.existing).toBe(0);
    expect(() => start(1.5)).toThrow(HoldfastError);
    expect(() => start(-1)).toThrow(HoldfastError);
  });
});

describe('a slow cache load', () => {
  it('does not cache a load whose key was invalidated meanwhile', async () => {
    const { cache, loads } = start();
    const slow = cache.read('Tux', loads.load);
    cache.invalidate('Tux');
    loads.end('100 left');
    expect(await slow).toBe('100 left');
    expect(cache.statistics).toMatchObject({ existing: 0, voided: 1 });
    expect(await cache.read('Tux', async () => '99 left')).toBe('99 left');
  });

  it('does not overwrite the result of a newer load', async () => {
    const { cache, loads } = start();
    const slow = cache.read('Tux', loads.load);
    cache.clear();
    expect(await cache.read('Tux', async () => '99 left')).toBe('99 left');
    loads.end('100 left');
    expect(await slow).toBe('100 left');
    expect(await cache.read('Tux', failing)).toBe('99 left');
  });

  it('shares a load among concurrent readers, but not across an invalidation', async () => {
    const { cache, loads } = start();
    const early = [cache.read('Tux', loads.load), cache.read('Tux', loads.load)];
    expect(loads.count).toBe(1);
    cache.invalidate('Tux');
    const late = [cache.read('Tux', loads.load), cache.read('Tux', loads.load)];
    expect(loads.count).toBe(2);
    loads.end('old');
    loads.end('new');
    expect(await Promise.all(early)).toEqual(['old', 'old']);
    expect(await Promise.all(late)).toEqual(['new', 'new']);
    expect(await cache.read('Tux', failing)).toBe('new');
  });
});

describe('a failed cache load', () => {
  it('rejects its own read, and the other readers share one retry', async () => {
    const { cache, loads } = start();
    const reads = Array.from({ length: 4 }, () => cache.read('Tux', loads.load));
    const outcomes = Promise.allSettled(reads);
    loads.fail('out of patience');
    await turn();
    expect(loads.count).toBe(2);
    loads.end('penguin');
    const told = (await outcomes).map((outcome) =>
      outcome.status === 'fulfilled' ? outcome.value : 'failed',
    );
    expect(told).toEqual(['failed', 'penguin', 'penguin', 'penguin']);
  });

  it('retries a failed load only once, and does not cache the error', async () => {
    const { cache, loads } = start();
    const outcomes = Promise.allSettled(Array.from({ length: 4 }, () => cache.read('Tux', loads.load)));
    loads.fail('first');
    await turn();
    loads.fail('second');
    const why = (await outcomes).map((outcome) => outcome.status === 'rejected' && outcome.reason.message);
    expect(why).toEqual(['first', 'second', 'second', 'second']);
    expect(loads.count).toBe(2);
    expect(await cache.read('Tux', async () => 'penguin')).toBe('penguin');
  });

  it('rejects the read when the loader throws synchronously', async () => {
    const { cache } = start();
    const thrown = cache.read('Tux', () => {
      throw new Error('no such thing');
    });
    await expect(thrown).rejects.toThrow('no such thing');
  });

  it('retries a failed load in the async context of the retrying reader', async () => {
    const { cache, loads } = start();
    const context = new AsyncLocalStorage<string>();
    const seen: (string | undefined)[] = [];
    const load = (): Promise<string | undefined> => {
      seen.push(context.getStore());
      return loads.load();
    };
    const outcomes = Promise.allSettled(
      ['one', 'two'].map((name) => context.run(name, () => cache.read('a', load))),
    );
    loads.fail('out of patience');
    await turn();
    loads.end('value');
    await outcomes;
    expect(seen).toEqual(['one', 'two']);
  });
});

describe('a cache whose lease has expired', () => {
  it('bypasses the cache, and shares a load only among reads that began before it', async () => {
    const { cache, loads } = start();
    await cache.read('Tux', async () => 'old');
    cache.trustUntil(Number.NEGATIVE_INFINITY);
    const first = cache.read('Tux', loads.load);
    const others = [cache.read('Tux', loads.load), cache.read('Tux', loads.load)];
    expect(loads.count).toBe(1);
    loads.end('one');
    expect(await first).toBe('one');
    expect(loads.count).toBe(2);
    loads.end('two');
    expect(await Promise.all(others)).toEqual(['two', 'two']);
    expect(cache.statistics.voided).toBe(2);
  });

  it('discards old entries and in-flight loads when it is trusted again', async () => {
    const { cache, loads } = start();
    await cache.read('Gnu', async () => 'old');
    cache.trustUntil(Number.NEGATIVE_INFINITY);
    const slow = cache.read('Tux', loads.load);
    cache.trustUntil(clock.nowMs() + 60_000);
    loads.end('old');
    await slow;
    expect(cache.statistics).toMatchObject({ existing: 0, absent: 0 });
    expect(await cache.read('Tux', async () => 'new')).toBe('new');
    expect(await cache.read('Tux', failing)).toBe('new');
  });
});
