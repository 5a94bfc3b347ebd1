import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import {
  InvalidationSubscriber,
  type InvalidationSubscriberEffect,
  type InvalidationSubscriberEvent,
} from './follower.ts';

const leaseMs = 1_000;
const usedMs = leaseMs * limits.leaseShareUsed;

const granted = (number: number, askedMs = 0, nowMs = askedMs + 1): InvalidationSubscriberEvent => ({
  ...{ type: 'granted', leaseMs, number, askedMs, nowMs },
});
const told = (number: number, ...keys: string[]): InvalidationSubscriberEvent => ({
  type: 'told',
  number,
  keys,
});

/** Returns a follower that has applied all invalidations up to number 7. */
function following(): InvalidationSubscriber {
  const follower = new InvalidationSubscriber();
  follower.step({ type: 'up', session: 'first' });
  follower.step(granted(7));
  return follower;
}

const dropped = (effects: readonly InvalidationSubscriberEffect[]): unknown[] =>
  effects.flatMap((effect) => (effect.type === 'drop' ? [effect.keys] : []));

describe('cache Follower', () => {
  it('clears the cache and confirms before it trusts its first lease', () => {
    const follower = new InvalidationSubscriber();
    follower.step({ type: 'up', session: 'first' });
    expect(follower.isLive(0)).toBe(false);
    expect(follower.step(granted(7, 100))).toEqual([
      { type: 'drop', keys: 'all' },
      { type: 'confirm', number: 7 },
      { type: 'trust', untilMs: 100 + usedMs },
    ]);
    expect(follower.isLive(99 + usedMs)).toBe(true);
    expect(follower.isLive(100 + usedMs)).toBe(false);
  });

  it('drops the invalidated keys, and all keys after a gap in the numbers', () => {
    const follower = following();
    expect(follower.step(told(8, 'a', 'b'))).toEqual([
      { type: 'drop', keys: ['a', 'b'] },
      { type: 'confirm', number: 8 },
    ]);
    expect(dropped(follower.step(told(10, 'c')))).toEqual(['all']);
    expect(dropped(follower.step(told(11, 'd')))).toEqual([['d']]);
  });

  it('detects a missed last invalidation from the next grant', () => {
    const follower = following();
    expect(dropped(follower.step(granted(7, 10)))).toEqual([]);
    expect(dropped(follower.step(granted(8, 20)))).toEqual(['all']);
  });

  it('keeps its entries after a reconnect without missed invalidations', () => {
    const follower = following();
    follower.step({ type: 'up', session: 'first' });
    expect(follower.step(granted(7, 10))).toEqual([
      { type: 'confirm', number: 7 },
      { type: 'trust', untilMs: 10 + usedMs },
    ]);
  });

  it('clears the cache after a source restart, even if the numbers match', () => {
    const follower = following();
    follower.step({ type: 'up', session: 'second' });
    expect(dropped(follower.step(granted(7, 10)))).toEqual(['all']);
  });

  it('does not trust a grant that arrives too late or was not requested', () => {
    const follower = new InvalidationSubscriber();
    follower.step({ type: 'up', session: 'first' });
    const types = (event: InvalidationSubscriberEvent): string[] =>
      follower.step(event).map(({ type }) => type);
    expect(types(granted(7, 0, usedMs))).toEqual(['drop', 'confirm']);
    expect(types(granted(7, 5_000, 4_000))).toEqual(['confirm']);
    expect(follower.isLive(4_000)).toBe(false);
  });

  it('does not shorten its lease when an older grant arrives late', () => {
    const follower = following();
    follower.step(granted(7, 500));
    expect(follower.step(granted(7, 400, 600)).at(-1)).toEqual({ type: 'trust', untilMs: 500 + usedMs });
  });
});
