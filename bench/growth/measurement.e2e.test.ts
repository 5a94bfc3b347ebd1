import type { StoreRecord } from 'holdfast/causal-store';
import { describe, expect, it } from 'vitest';
import {
  measureStoreScalingRun,
  type StoreScalingMeasurement,
  type StoreScalingParameters,
  type StoreScalingWorkload,
} from './measurement.ts';
import { sumLinkTraffic } from './traffic.ts';

const load: StoreScalingWorkload = {
  requestsPerS: 100,
  writeShare: 0.4,
  keys: 50,
  valueCharacters: 20,
  warmupMs: 12_000,
  settledMs: 6_000,
  measuredMs: 5_000,
  calmMs: 10_000,
  idleMs: 12_000,
  readingMs: 1_000,
};
const setting: StoreScalingParameters = { replicas: 3, clients: 10, restarts: 0, copies: 1 };
const seed = 11;

interface Applied {
  readonly measured: StoreScalingMeasurement;
  /** Number of remote records that replicas applied during the whole run, by kind. */
  readonly applied: ReadonlyMap<StoreRecord['kind'], number>;
}

/**
 * Runs a measurement and counts the remote records applied. An incarnation's first record is its `opening`,
 * so the first replica to apply that record owns the origin.
 */
function measureAndWatch(of: Partial<StoreScalingParameters>): Applied {
  const own = new Map<string, number>();
  const applied = new Map<StoreRecord['kind'], number>();
  const measured = measureStoreScalingRun({ ...setting, ...of }, load, seed, (replica, record) => {
    if (record.kind === 'opening' && !own.has(record.origin)) own.set(record.origin, replica);
    if (own.get(record.origin) === replica) return;
    applied.set(record.kind, (applied.get(record.kind) ?? 0) + 1);
  });
  return { measured, applied };
}

describe('a small measurement', () => {
  const { measured, applied } = measureAndWatch({});

  it('sends requests at the configured rate without failures', () => {
    const { reads, writes, failures, tokens } = measured;
    expect(reads + writes).toBe(tokens.length);
    expect(tokens.length).toBeGreaterThan(460);
    expect(tokens.length).toBeLessThan(540);
    expect(writes).toBeGreaterThan(70);
    expect(writes).toBeLessThan(130);
    expect(failures).toBe(0);
  });

  it('counts each record once for each replica that receives it', () => {
    const { counts } = measured.total;
    const [writes, claims, openings] = (['write', 'claim', 'opening'] as const).map(
      (kind) => applied.get(kind) ?? 0,
    ) as [number, number, number];
    expect(writes).toBeGreaterThan(300);
    // A few records arrive twice, because a pull also returns records in flight from a third replica.
    expect(counts.writes).toBeGreaterThanOrEqual(writes);
    expect(counts.writes).toBeLessThan(writes * 1.02);
    expect(counts.claims).toBeGreaterThanOrEqual(claims);
    expect(counts.claims).toBeLessThan(claims * 1.1);
    expect(openings).toBe(6);
    expect(counts.openings).toBeGreaterThanOrEqual(openings);
  });

  it('counts every byte that was written', () => {
    expect(sumLinkTraffic(measured.total.bytes)).toBeCloseTo(measured.total.written, 3);
    expect(measured.total.bytes.other).toBe(0);
  });

  it('attributes two records of the expected size to each write', () => {
    const { bytes, counts, writes } = measured;
    // Some records are in flight when the measurement starts or ends.
    expect(Math.abs(counts.writes - 2 * writes)).toBeLessThanOrEqual(4);
    const each = bytes.writes / counts.writes;
    // The frame and message take 16 bytes, the record with its key 24, and the value 22.
    expect(each).toBeGreaterThan(60);
    expect(each).toBeLessThan(100);
  });

  it('idle replicas send only heartbeats and anti-entropy messages', () => {
    const { heartbeats, antiEntropy } = measured.idleBytes;
    expect(sumLinkTraffic(measured.idleBytes)).toBe(heartbeats + antiEntropy);
    // A heartbeat has 12 bytes, and each of the six directions carries at most four per second.
    expect(heartbeats).toBeGreaterThan(12 * 6 * 3 * 12);
    expect(heartbeats).toBeLessThanOrEqual(12 * 6 * 4 * 13);
    // Each direction of a link carries a version vector of three entries about every three seconds.
    expect(antiEntropy / 6).toBeGreaterThan(3 * 40);
    expect(antiEntropy / 6).toBeLessThan(6 * 60);
  });

  it('tokens have one to three entries, each of 8 bytes and a sequence number', () => {
    expect(Math.min(...measured.tokens)).toBeGreaterThanOrEqual(18);
    expect(Math.max(...measured.tokens)).toBeLessThanOrEqual(Math.ceil(((4 + 3 * 10) * 4) / 3));
    expect(measured.entriesMax).toBeGreaterThan(1);
    expect(measured.entriesMax).toBeLessThanOrEqual(3);
    expect(measured.readersTokens.length).toBeGreaterThan(80);
  });
});

it('gives the same results for the same seed and different ones for another', () => {
  const short: StoreScalingWorkload = { ...load, warmupMs: 7_000, measuredMs: 1_000, idleMs: 1_000 };
  const one = measureStoreScalingRun(setting, short, seed);
  expect(measureStoreScalingRun(setting, short, seed)).toEqual(one);
  expect(measureStoreScalingRun(setting, short, seed + 1).traceHash).not.toBe(one.traceHash);
});

it('counts an incarnation for every restart and fails no request', () => {
  const { measured } = measureAndWatch({ restarts: 5 });
  expect(measured.origins).toBe(8);
  expect(measured.failures).toBe(0);
  expect(measured.claimPairs).toBeGreaterThan(6);
});

it('sees acknowledgements when writes wait for a second disk', () => {
  const { measured } = measureAndWatch({ copies: 2 });
  expect(measured.counts.acks).toBeGreaterThan(measured.writes);
  expect(measured.bytes.acks / measured.counts.acks).toBeGreaterThanOrEqual(12 + 8 + 1);
});
