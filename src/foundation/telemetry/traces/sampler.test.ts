import { describe, expect, it } from 'vitest';
import { Prng } from '../../std/index.ts';
import { readTelemetryEnvironment } from '../environment.ts';
import { limits } from '../limits.ts';
import { Sampler } from './sampler.ts';

const prng = new Prng(1);
const lots = Array.from({ length: 10_000 }, () => prng.u32());
/** Returns a trace id that ends with this sampling value. */
const idOf = (lot: number): string => 'f'.repeat(24) + lot.toString(16).padStart(8, '0');

describe('a sampler', () => {
  it('keeps its share of the traces, the same ones in every process', () => {
    const settings = { ratio: 0.1, followsParent: true, perSMin: 0, perSMax: lots.length };
    const [one, two] = [new Sampler(settings), new Sampler({ ...settings, ratio: 0.2 })];
    const kept = lots.filter((lot) => one.keepsNew(lot, 0));
    expect(kept.length / lots.length).toBeCloseTo(0.1, 1);
    // A sampler with a higher ratio keeps the same traces, as does one that only sees their ids.
    expect(kept.every((lot) => two.keepsNew(lot, 0))).toBe(true);
    const decides = new Sampler({ ...settings, followsParent: false });
    expect(lots.filter((lot) => decides.keepsSent(idOf(lot), false))).toEqual(kept);
  });

  it('follows the decision of the caller only when followsParent is set', () => {
    const id = 'f'.repeat(32);
    const follows = new Sampler({ ratio: 0, followsParent: true, perSMin: 0, perSMax: lots.length });
    expect([true, false].map((sampled) => follows.keepsSent(id, sampled))).toEqual([true, false]);
    const decides = new Sampler({ ratio: 0, followsParent: false, perSMin: 0, perSMax: lots.length });
    expect([true, false].map((sampled) => decides.keepsSent(id, sampled))).toEqual([false, false]);
  });

  it('keeps at least perSMin new traces per second, even with a ratio of 0', () => {
    const sampler = new Sampler({ ratio: 0, followsParent: true, perSMin: 2, perSMax: 10 });
    const lot = 2 ** 32 - 1;
    const at = [0, 1, 2, 501, 502, 2_000, 2_000, 2_000];
    const kept = at.map((ms) => sampler.keepsNew(lot, ms));
    expect(kept).toEqual([true, true, false, true, false, true, true, false]);
    expect(sampler.keepsSent(idOf(lot), false)).toBe(false);
  });

  it('caps the traces per second under load, spread evenly over the second', () => {
    const { sampling } = readTelemetryEnvironment({});
    const sampler = new Sampler(sampling);
    const kept: number[] = [];
    // 25,000 traces per second. The first second, which uses up the burst allowance, is not counted.
    for (let ms = 0; ms < 2_000; ms++) {
      for (const lot of lots.slice((ms % 400) * 25, (ms % 400) * 25 + 25)) {
        if (sampler.keepsNew(lot, ms) && ms >= 1_000) kept.push(ms);
      }
    }
    expect(kept.length).toBeGreaterThan(limits.sampledPerSMax * 0.9);
    expect(kept.length).toBeLessThanOrEqual(limits.sampledPerSMax);
    expect(new Set(kept.map((ms) => Math.floor(ms / 100))).size).toBe(10);
    expect(sampler.keepsSent(idOf(2 ** 32 - 1), true)).toBe(true);
  });

  it('applies OTEL_TRACES_SAMPLER_ARG exactly, without the per-second bounds', () => {
    const variables = { OTEL_TRACES_SAMPLER: 'traceidratio', OTEL_TRACES_SAMPLER_ARG: '0.5' };
    const sampler = new Sampler(readTelemetryEnvironment(variables).sampling);
    expect(lots.filter((lot) => sampler.keepsNew(lot, 0))).toEqual(lots.filter((lot) => lot < 2 ** 31));
  });
});
