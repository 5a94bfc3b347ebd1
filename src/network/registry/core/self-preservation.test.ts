import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { MassExpiryGuard } from './self-preservation.ts';

const { massExpiryMin, massExpiryHoldMs, massExpiryRecoverMs } = limits;
const most = { due: 1, failing: massExpiryMin, total: 2 * massExpiryMin - 1 };
const few = { due: 1, failing: 1, total: 2 * massExpiryMin - 1 };

describe('self-preservation', () => {
  it.each([
    ['few of many', few, 'free'],
    ['half', { ...most, total: 2 * massExpiryMin }, 'free'],
    ['all of very few', { due: 1, failing: massExpiryMin - 1, total: massExpiryMin - 1 }, 'free'],
    ['most, but nothing is due', { ...most, due: 0 }, 'free'],
    ['most', most, 'begun'],
  ] as const)('decides whether to hold when the failing instances are %s', (_, sighting, verdict) => {
    const hold = new MassExpiryGuard();
    expect(hold.judge(sighting, 0)).toBe(verdict);
    expect(hold.untilMs).toBe(verdict === 'begun' ? massExpiryHoldMs : undefined);
  });

  it('holds for a limited time, and reports the current counts', () => {
    const hold = new MassExpiryGuard();
    hold.judge(most, 0);
    expect(hold.judge({ ...most, failing: most.total }, massExpiryHoldMs - 1)).toBe('held');
    const { total } = most;
    expect(hold.at(massExpiryHoldMs - 1)).toEqual({ failing: total, total, remainingMs: 1 });
    expect(hold.at(massExpiryHoldMs + 1)).toEqual({ failing: total, total, remainingMs: 0 });
    expect(hold.judge(most, massExpiryHoldMs)).toBe('released');
    expect(hold.at(massExpiryHoldMs)).toBeUndefined();
  });

  it('shortens the hold to a grace period once most recover, and never extends it', () => {
    const hold = new MassExpiryGuard();
    hold.judge(most, 0);
    expect(hold.judge(few, 1_000)).toBe('held');
    expect(hold.untilMs).toBe(1_000 + massExpiryRecoverMs);
    // Flapping does not restart the grace period.
    expect([hold.judge(most, 2_000), hold.judge(few, 3_000)]).toEqual(['held', 'held']);
    expect(hold.untilMs).toBe(1_000 + massExpiryRecoverMs);
    expect(hold.judge(few, 1_000 + massExpiryRecoverMs)).toBe('released');
    hold.judge(most, 0);
    hold.judge(few, massExpiryHoldMs - 1);
    expect(hold.untilMs).toBe(massExpiryHoldMs);
  });

  it('ends as soon as no instance is due to expire, and can begin again', () => {
    const hold = new MassExpiryGuard();
    hold.judge(most, 0);
    expect(hold.judge({ ...most, due: 0 }, 1)).toBe('free');
    expect(hold.untilMs).toBeUndefined();
    expect(hold.judge(most, 2)).toBe('begun');
  });

  it('extends an active hold by the length of a registry pause', () => {
    const hold = new MassExpiryGuard();
    hold.extend(500);
    hold.judge(most, 0);
    hold.extend(500);
    expect(hold.judge(most, massExpiryHoldMs)).toBe('held');
    expect(hold.untilMs).toBe(massExpiryHoldMs + 500);
  });
});
