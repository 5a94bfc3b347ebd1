import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { manualClock } from '../../foundation/host/testing/index.ts';
import { Prng } from '../../foundation/std/index.ts';
import { limits } from '../../network/registry/index.ts';
import {
  type RawWatchClient,
  type RawWatchEvent,
  RegistryUnderTest,
} from './testing/registry-under-test.ts';

let registry: RegistryUnderTest;
/** No lease, warm-up or watcher's time ends, however slow the machine is, unless a test advances this. */
let clock: ReturnType<typeof manualClock>;
const watches: RawWatchClient[] = [];

async function start(options: Parameters<typeof RegistryUnderTest.start>[0] = {}): Promise<void> {
  clock = manualClock();
  registry = await RegistryUnderTest.start({ ...options, clock });
  // The first tick ends a warm-up of 0 ms.
  await clock.advance(limits.tickMs);
}

/** A drain waits for timers, so the clock follows the real one meanwhile. */
async function stop(): Promise<void> {
  const stopped = registry.stop().then(() => true);
  while (!(await Promise.race([stopped, sleep(100, false)]))) await clock.advance(100);
}

function watch(path?: string, lastEventId?: string): RawWatchClient {
  const raw = registry.watch(path, lastEventId);
  watches.push(raw);
  return raw;
}

afterEach(async () => {
  for (const raw of watches.splice(0)) raw.break();
  await stop();
});

const until = (check: () => void): Promise<void> => vi.waitFor(check, { timeout: 60_000, interval: 5 });
const names = (events: readonly RawWatchEvent[]): string[] => events.map(({ event }) => event);

describe('a watch stream', () => {
  it('sends a snapshot, then each change, then settled when the warm-up ends', async () => {
    await start({ warmingMs: 1500 });
    await registry.put('a-1');
    const raw = watch('/v1/watch?service=a');
    await until(() => expect(names(raw.events)).toEqual(['snapshot']));
    expect(raw.events[0]?.data).toMatchObject({
      revision: 1,
      warming: true,
      instances: [{ service: 'a', id: 'a-1' }],
    });
    await registry.put('b-1', {}, 'b');
    await registry.put('a-1', { state: 'draining' });
    await registry.remove('a-1');
    await clock.advance(1500);
    await until(() => expect(names(raw.events)).toEqual(['snapshot', 'change', 'change', 'settled']));
    expect(raw.events[1]?.data).toMatchObject({
      kind: 'put',
      revision: 3,
      service: 'a',
      instance: { state: 'draining' },
    });
    expect(raw.events[2]?.data).toEqual({
      kind: 'remove',
      revision: 4,
      service: 'a',
      id: 'a-1',
      incarnation: 'i1',
      why: 'withdrawn',
    });
    expect(raw.lastEventId).toMatch(/^[0-9a-f]{12}-4$/);
  });

  it('carries the changes of all services when no service is named', async () => {
    await start();
    const raw = watch();
    await until(() => expect(names(raw.events)).toEqual(['snapshot']));
    await registry.put('a-1');
    await registry.put('b-1', {}, 'b');
    await until(() => expect(raw.events.slice(1).map(({ data }) => data.service)).toEqual(['a', 'b']));
  });

  it('advances its event id on changes to other services', async () => {
    await start();
    const raw = watch('/v1/watch?service=quiet');
    await until(() => expect(names(raw.events)).toEqual(['snapshot']));
    for (let index = 0; index < 5; index++) await registry.put(`a-${index}`);
    await clock.advance(limits.keepAliveMs);
    await until(() => expect(raw.lastEventId).toMatch(/-5$/));
    expect(names(raw.events)).toEqual(['snapshot']);
  });
});

describe('resuming a watch', () => {
  it('misses and repeats no change, wherever the stream broke', async () => {
    const seed = Number(process.env.SEED ?? 1);
    const prng = new Prng(seed);
    await start();
    let raw = watch();
    const seen: RawWatchEvent[] = [];
    const changes = 300;
    for (let index = 1; index <= changes; index++) {
      await registry.put(`a-${index % 7}`, { port: index });
      if (!prng.chance(0.1)) continue;
      raw.break();
      seen.push(...raw.events.filter(({ event }) => event === 'change' || event === 'snapshot'));
      raw = watch('/v1/watch', raw.lastEventId === '' ? undefined : raw.lastEventId);
    }
    await until(() => expect(raw.lastEventId).toMatch(new RegExp(`-${changes}$`)));
    seen.push(...raw.events.filter(({ event }) => event === 'change' || event === 'snapshot'));
    const snapshots = seen.filter(({ event }) => event === 'snapshot');
    const revisions = seen.filter(({ event }) => event === 'change').map(({ data }) => data.revision);
    // A watch that broke before its snapshot arrived has no revision to resume from, so the next watch begins
    // with a snapshot.
    const first = snapshots.at(-1)?.data.revision + 1;
    expect(snapshots.length, `seed ${seed}`).toBe(1);
    expect(revisions, `seed ${seed}`).toEqual(
      Array.from({ length: changes + 1 - first }, (_, n) => first + n),
    );
  });

  it('replays a backlog that is larger than the unread-bytes limit', async () => {
    await start({ warmingMs: 0 });
    const metadata = Object.fromEntries(Array.from({ length: 32 }, (_, n) => [`k${n}`, 'x'.repeat(256)]));
    const before = watch();
    await until(() => expect(names(before.events)).toEqual(['snapshot']));
    before.break();
    for (let port = 1; port <= 60; port++) await registry.put('a-1', { port, metadata });
    const after = watch('/v1/watch', before.lastEventId);
    await until(() => expect(names(after.events).at(-1)).toBe('settled'));
    expect(after.events.slice(0, -1).map(({ data }) => data.revision)).toEqual(
      Array.from({ length: 60 }, (_, n) => n + 1),
    );
  });

  it('gets a snapshot when the history is too short or the registry has restarted', async () => {
    await start({ historyMax: 10 });
    const before = watch();
    await until(() => expect(names(before.events)).toEqual(['snapshot']));
    before.break();
    for (let port = 1; port <= 30; port++) await registry.put('a-1', { port });
    const after = watch('/v1/watch', before.lastEventId);
    await until(() => expect(names(after.events)).toEqual(['snapshot']));
    expect(after.events[0]?.data).toMatchObject({ revision: 30, instances: [{ port: 30 }] });
    const { port } = registry;
    await stop();
    await start({ port });
    const restarted = watch('/v1/watch', after.lastEventId);
    await until(() => expect(names(restarted.events)).toEqual(['snapshot']));
    expect(restarted.events[0]?.data).toEqual({ revision: 0, warming: true, instances: [] });
  });

  it.each(['', 'nonsense', 'a-b', '1', `${'a'.repeat(50)}-1`])('starts anew for id %j', async (id) => {
    await start();
    const raw = watch('/v1/watch', id);
    await until(() => expect(names(raw.events)).toEqual(['snapshot']));
  });
});

/** Registers instances of 10 KB each. */
async function fill(count: number): Promise<void> {
  const metadata = Object.fromEntries(
    Array.from({ length: 32 }, (_, n) => [`${n}`.padEnd(64, 'k'), 'x'.repeat(256)]),
  );
  for (let n = 0; n < count; n++) await registry.put(`a-${n}`, { metadata });
}

/** Opens connections that request watch streams, and stop reading once the response begins. */
async function idlers(count: number, requests = 1): Promise<readonly Socket[]> {
  let received = 0;
  const sockets = Array.from({ length: count }, () => {
    const socket = connect({ host: '127.0.0.1', port: registry.port });
    socket.on('error', () => {});
    socket.once('data', () => {
      received += 1;
      socket.pause();
    });
    socket.write('GET /v1/watch HTTP/1.1\r\nhost: x\r\n\r\n'.repeat(requests));
    return socket;
  });
  await until(() => expect(received).toBe(count));
  return sockets;
}

describe('watchers', () => {
  it('a watcher that stops reading is disconnected, can resume, and delays no other', async () => {
    await start();
    const slow = watch();
    const quick = watch();
    await until(() => expect([slow.events.length, quick.events.length]).toEqual([1, 1]));
    slow.pause();
    const metadata = Object.fromEntries(
      Array.from({ length: 32 }, (_, index) => [`k${index}`, 'x'.repeat(256)]),
    );
    let revision = 0;
    while (!registry.logged.join('').includes('watcher cut off')) {
      revision = (await registry.put('a-1', { metadata, port: 1 + revision })).body.revision;
      expect(revision).toBeLessThan(5000);
    }
    await until(() => expect(quick.events.at(-1)?.data.revision).toBe(revision));
    expect(quick.closed).toBe(false);
    slow.resume();
    await until(() => expect(slow.closed).toBe(true));
    const got = slow.events.at(-1)?.data.revision;
    expect(got).toBeLessThan(revision);
    const resumed = watch('/v1/watch', slow.lastEventId);
    await until(() => expect(resumed.events.at(-1)?.data.revision).toBe(revision));
  });

  it('stalled watchers share the memory of their unread snapshot', async () => {
    await start({ warmingMs: 0 });
    await fill(400);
    globalThis.gc();
    const beforeBytes = process.memoryUsage.rss();
    const sockets = await idlers(100);
    // 100 snapshots of 4 MB would be 400 MB.
    expect(process.memoryUsage.rss() - beforeBytes).toBeLessThan(150 * 2 ** 20);
    for (const socket of sockets) socket.destroy();
  });

  it('the watchers furthest behind are disconnected when the total backlog is too large', async () => {
    await start({ warmingMs: 0 });
    await fill(700);
    const all: Socket[] = [];
    for (let port = 1; port <= 20; port++) {
      await registry.put('a-1', { port });
      all.push(...(await idlers(1)));
      await clock.advance(100);
    }
    await until(() => expect(registry.logged.join('')).toMatch(/watcher cut off.*the furthest behind/));
    const reading = watch();
    await until(() => expect(names(reading.events)).toContain('snapshot'));
    const cut = registry.logged.filter((line) => line.includes('watcher cut off')).length;
    for (const socket of all) socket.resume();
    await until(() => expect(all.filter(({ closed }) => closed)).toHaveLength(cut));
    expect(all.slice(0, cut).every(({ closed }) => closed)).toBe(true);
    expect(reading.closed).toBe(false);
    for (const socket of all) socket.destroy();
  });

  it('a watcher that reads its snapshot too slowly loses all its pipelined streams', async () => {
    await start({ warmingMs: 0, watcherTakeMs: 500 });
    await fill(700);
    const reading = watch();
    const sockets = await idlers(2, 3);
    await until(() => expect(names(reading.events)).toContain('snapshot'));
    await clock.advance(limits.keepAliveMs);
    await until(() => expect(registry.logged.join('')).toMatch(/watcher cut off.*for too long/));
    for (const socket of sockets) socket.resume();
    await until(() => expect(sockets.every(({ closed }) => closed)).toBe(true));
    expect(reading.closed).toBe(false);
  });

  it('watch streams are closed when the registry stops, without delaying the shutdown', async () => {
    await start();
    const raws = Array.from({ length: 10 }, () => watch());
    await until(() => expect(raws.every((raw) => raw.events.length === 1)).toBe(true));
    const startedMs = performance.now();
    await stop();
    expect(performance.now() - startedMs).toBeLessThan(3000);
    await until(() => expect(raws.every((raw) => raw.closed)).toBe(true));
  });
});
