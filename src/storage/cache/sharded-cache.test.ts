import { describe, expect, it } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { Cache, type CacheShard, type ShardEvent, ShardedCache } from './index.ts';

const { clock } = nodeHost({ faultsAllowed: false });
const keys = Array.from({ length: 20_000 }, (_, index) => `key-${index}`);

const names = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => `shard-${index + 1}`);

function shards(...named: readonly string[]): Map<string, Cache<string>> {
  return new Map(named.map((name) => [name, new Cache<string>({ clock, entriesMax: 100 })]));
}

const placesOf = (cache: ShardedCache<string>): (string | undefined)[] =>
  keys.map((key) => cache.shardOf(key));

describe('ShardedCache', () => {
  it('distributes keys evenly across its shards', () => {
    for (const count of [2, 4, 8, 16]) {
      const places = placesOf(new ShardedCache(shards(...names(count))));
      const shares = names(count).map((name) => places.filter((place) => place === name).length);
      expect(Math.min(...shares)).toBeGreaterThan((0.75 * keys.length) / count);
      expect(Math.max(...shares)).toBeLessThan((1.25 * keys.length) / count);
    }
  });

  it('moves about K/N keys, all to the new shard, when a shard is added', () => {
    for (const count of [2, 4, 8, 16]) {
      const cache = new ShardedCache(shards(...names(count)));
      const before = placesOf(cache);
      cache.set(shards(...names(count), 'newcomer'));
      const after = placesOf(cache);
      const moved = after.filter((place, index) => place !== before[index]);
      expect(new Set(moved)).toEqual(new Set(['newcomer']));
      const fair = keys.length / (count + 1);
      expect(moved.length).toBeGreaterThan(0.75 * fair);
      expect(moved.length).toBeLessThan(1.25 * fair);
      cache.set(shards(...names(count)));
      expect(placesOf(cache)).toEqual(before);
    }
  });

  it('stores each key only in the shard that owns it', async () => {
    const parts = shards('one', 'two');
    const cache = new ShardedCache(parts);
    for (const key of ['a', 'b', 'a', 'b'])
      expect(await cache.read(key, async () => `${key}!`)).toBe(`${key}!`);
    for (const key of ['a', 'b']) {
      const held = [...parts].filter(([, part]) => [...part.entries()].some((entry) => entry.key === key));
      expect(held.map(([name]) => name)).toEqual([cache.shardOf(key)]);
    }
  });

  it('treats a failed or missing shard as a miss', async () => {
    const events: ShardEvent[] = [];
    const lost: CacheShard<string> = { read: () => Promise.reject(new Error('connection refused')) };
    const cache = new ShardedCache(new Map([['lost', lost]]), (event) => events.push(event));
    expect(await cache.read('a', async () => 'value')).toBe('value');
    expect(events).toMatchObject([{ type: 'shard-failed', shard: 'lost' }]);
    cache.set(new Map());
    expect(cache.shardOf('a')).toBeUndefined();
    expect(await cache.read('a', async () => 'value')).toBe('value');
  });

  it('propagates a load error without retrying the load', async () => {
    let loads = 0;
    const load = async (): Promise<string> => {
      loads++;
      throw new Error('no such table');
    };
    await expect(new ShardedCache(shards('one')).read('a', load)).rejects.toThrow('no such table');
    expect(loads).toBe(1);
  });
});
