import { Cache } from 'holdfast/cache';
import { nodeHost } from 'holdfast/host/node';
import { Prng } from 'holdfast/std';
import { median } from '../measure/rounds.ts';

const rounds = 5;
const readsPerRound = 200_000;
const keysCount = 10_000;

/** The sequence of keys to read, which is the same for all candidates. */
const asked = ((): readonly string[] => {
  const prng = new Prng(1);
  const keys = Array.from({ length: keysCount }, (_, index) => `product-${index}`);
  return Array.from({ length: readsPerRound }, () => keys[prng.below(keysCount)] as string);
})();

interface Candidate {
  readonly name: string;
  /** Returns a function that reads all keys, loading misses from the source. */
  readonly start: (room: number) => () => void | Promise<void>;
}

const candidates: readonly Candidate[] = [
  { name: 'Map, without a bound', start: () => readingMap() },
  { name: 'Map, in the order of use', start: readingOrderedMap },
  { name: '`Cache`, callbacks', start: askingCache },
  { name: '`Cache`, callbacks, with a lease', start: (room) => askingCache(room, 3_600_000) },
  { name: '`Cache`, promises', start: readingCache },
];

/** Measures the CPU time per read, in nanoseconds. */
export async function measureReads(): Promise<string[]> {
  const lines = ['| | all keys kept | a tenth kept |', '|---|---:|---:|'];
  for (const { name, start } of candidates) {
    const figures: string[] = [];
    for (const room of [keysCount, keysCount / 10]) figures.push(`${await measure(start(room))}`);
    lines.push(`| ${name} | ${figures.join(' | ')} |`);
  }
  return lines;
}

export const readsMethod = [
  `Reads: ${readsPerRound.toLocaleString('en')} of ${keysCount.toLocaleString('en')} keys at random, all as`,
  `likely; the median of ${rounds} rounds after one to warm up. What is not kept is there at once, without`,
  'a network. With a lease the clock is read each time.',
];

async function measure(run: () => void | Promise<void>): Promise<number> {
  await run();
  const samples: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const before = process.threadCpuUsage();
    await run();
    const { user, system } = process.threadCpuUsage(before);
    samples.push(((user + system) * 1_000) / readsPerRound);
  }
  return Math.round(median(samples));
}

function readingMap(): () => void {
  const kept = new Map<string, string>();
  return () => {
    for (const key of asked) if (kept.get(key) === undefined) kept.set(key, key);
  };
}

/** An LRU cache on a plain Map, which iterates in insertion order. */
function readingOrderedMap(room: number): () => void {
  const kept = new Map<string, string>();
  return () => {
    for (const key of asked) {
      const value = kept.get(key) ?? key;
      kept.delete(key);
      kept.set(key, value);
      if (kept.size > room) kept.delete(kept.keys().next().value as string);
    }
  };
}

function cacheOf(room: number, leaseMs: number): Cache<string> {
  const { clock } = nodeHost({ faultsAllowed: false });
  const cache = new Cache<string>({ clock, entriesMax: room });
  if (Number.isFinite(leaseMs)) cache.trustUntil(clock.nowMs() + leaseMs);
  return cache;
}

function askingCache(room: number, leaseMs = Number.POSITIVE_INFINITY): () => void {
  const cache = cacheOf(room, leaseMs);
  const done = (): void => {};
  return () => {
    for (const key of asked) cache.ask(key, (loaded) => loaded({ ok: true, value: key }), done);
  };
}

function readingCache(room: number): () => Promise<void> {
  const cache = cacheOf(room, Number.POSITIVE_INFINITY);
  return async () => {
    for (const key of asked) await cache.read(key, async () => key);
  };
}
