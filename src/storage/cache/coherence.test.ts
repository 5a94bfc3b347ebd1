import { describe, expect, it } from 'vitest';
import { limits } from './limits.ts';
import { cacheOriginHostName } from './testing/origin.ts';
import { CacheSimulation } from './testing/world.ts';

const { leaseMs } = limits;

/** A duration that is much shorter than a lease. */
const soonMs = 20;

function readingWorld(): CacheSimulation {
  const world = new CacheSimulation('one', 'two');
  world.write('a');
  for (const name of ['one', 'two']) expect(world.read(name, 'a')).toBe(1);
  return world;
}

const hits = (world: CacheSimulation, name: string): number => world.reader(name).cache.statistics.hits;

describe('caches subscribed to an invalidation source', () => {
  it('every cache drops a changed key before the write is acknowledged', () => {
    const world = readingWorld();
    for (let value = 2; value < 20; value++) {
      expect(world.write('a')).toBeLessThan(soonMs);
      for (const name of ['one', 'two', 'one']) expect(world.read(name, 'a')).toBe(value);
    }
    expect(hits(world, 'one')).toBe(18);
  });

  it('a cache keeps the entries of unchanged keys', () => {
    const world = readingWorld();
    world.write('b');
    world.simulation.runFor(60_000);
    expect(world.read('one', 'a')).toBe(1);
    expect(hits(world, 'one')).toBe(1);
  });

  it('a partitioned cache stops serving when its lease ends, which bounds the write delay', () => {
    const world = readingWorld();
    const cut = world.simulation.partition([cacheOriginHostName], ['one']);
    const waitedMs = world.write('a');
    expect(waitedMs).toBeGreaterThan(leaseMs / 2);
    expect(waitedMs).toBeLessThan(leaseMs + soonMs);
    expect(world.reader('one').feed.isLive).toBe(false);
    expect(world.read('one', 'a')).toBeUndefined();
    expect(world.read('two', 'a')).toBe(2);
    expect(world.write('a')).toBeLessThan(soonMs);
    cut.mend();
    world.until(() => world.reader('one').feed.isLive, 'it follows again');
    expect(world.read('one', 'a')).toBe(3);
    expect(
      world
        .reader('one')
        .events.map(({ type }) => type)
        .filter((type) => type !== 'link'),
    ).toEqual(['live', 'lapsed', 'live']);
  });

  it('a cache serves no stale value during a one-way partition', () => {
    for (const [from, to] of [
      [cacheOriginHostName, 'one'],
      ['one', cacheOriginHostName],
    ] as const) {
      const world = readingWorld();
      world.simulation.partition([from], [to], { oneWay: true });
      expect(world.write('a')).toBeLessThan(leaseMs + soonMs);
      expect(world.read('one', 'a')).toBeUndefined();
    }
  });

  it('a cache serves no stale value when clocks drift by 5 percent', () => {
    const world = readingWorld();
    world.simulation.host(cacheOriginHostName).setClockRate(1.05);
    world.simulation.host('one').setClockRate(0.95);
    world.simulation.runFor(5_000);
    expect(world.read('one', 'a')).toBe(1);
    world.simulation.partition([cacheOriginHostName], ['one']);
    world.write('a');
    expect(world.read('one', 'a')).toBeUndefined();
  });
});

describe('a paused cache process', () => {
  it('serves no stale value right after it resumes', () => {
    const world = readingWorld();
    const { clock } = world.reader('one').host;
    const found: (number | undefined)[] = [];
    // This timer expires during the pause, so it runs before any message that arrived meanwhile.
    clock.setTimer(100, () => world.reader('one').read('a', (value) => found.push(value)));
    world.simulation.host('one').pause();
    expect(world.write('a')).toBeLessThan(leaseMs + soonMs);
    world.simulation.runFor(10_000);
    world.simulation.host('one').resume();
    world.until(() => found.length > 0, 'it reads');
    expect(found).toEqual([2]);
    expect(world.ledger.problem).toBeUndefined();
  });

  it('delays a write until it resumes, if the pause is shorter than its lease', () => {
    const world = readingWorld();
    world.simulation.host('one').pause();
    world.simulation.after(300, () => world.simulation.host('one').resume());
    const waitedMs = world.write('a');
    expect(waitedMs).toBeGreaterThan(300);
    expect(waitedMs).toBeLessThan(300 + soonMs);
    expect(world.read('one', 'a')).toBe(2);
  });
});

describe('InvalidationSource', () => {
  it('waits after a restart until the leases of its previous incarnation expire', () => {
    const world = readingWorld();
    world.simulation.host(cacheOriginHostName).crash('process');
    world.simulation.host(cacheOriginHostName).restart();
    const { cache } = world.reader('one');
    // This write was not yet published when the source crashed.
    world.ledger.write('a');
    expect([...cache.entries()]).toHaveLength(1);
    expect(world.write('a')).toBeGreaterThan(leaseMs / 2);
    expect(world.read('one', 'a')).toBe(3);
    world.until(() => world.reader('one').feed.isLive, 'it follows again');
    expect(world.write('a')).toBeLessThan(soonMs);
  });

  it('waits for the lease of a killed subscriber, but not of one that closed its feed', () => {
    const world = readingWorld();
    let isClosed = false;
    const { cache, feed } = world.reader('one');
    feed.close(() => {
      isClosed = true;
    });
    expect(feed.isLive).toBe(false);
    expect(world.write('a')).toBeLessThan(soonMs);
    world.until(() => isClosed, 'the feed is closed');
    expect(cache.statistics.existing).toBe(0);
    expect(world.read('one', 'a')).toBe(2);
    expect(cache.statistics.existing).toBe(0);
    world.simulation.host('two').crash('process');
    const waitedMs = world.write('a');
    expect(waitedMs).toBeGreaterThan(leaseMs / 2);
    expect(waitedMs).toBeLessThan(leaseMs + soonMs);
    expect(world.write('a')).toBeLessThan(soonMs);
    const lapsed = world.origin.events.filter(({ type }) => type === 'lapsed');
    expect(lapsed).toHaveLength(1);
  });

  it('completes pending publications before it closes', () => {
    const world = readingWorld();
    const { source } = world.origin;
    const story: string[] = [];
    world.simulation.partition([cacheOriginHostName], ['one']);
    source.publish(['a'], () => story.push('done'));
    source.close(() => story.push('closed'));
    world.until(() => story.length === 2, 'it closes');
    expect(story).toEqual(['done', 'closed']);
  });
});
