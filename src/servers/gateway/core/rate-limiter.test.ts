import { describe, expect, it } from 'vitest';
import { Prng } from '../../../foundation/std/index.ts';
import { rateLimitHeaderValue, rateLimitPolicyHeaderValue } from './rate-headers.ts';
import { RateLimiter, type RateLimitSettings } from './rate-limiter.ts';
import { RateLimitTable } from './rate-table.ts';

const tableFor = (clientsMax: number): RateLimitTable =>
  new RateLimitTable(RateLimitTable.memoryFor(clientsMax, [1, 2]));

const limiterOf = (rate: RateLimitSettings, table = tableFor(1_000)): RateLimiter =>
  new RateLimiter({ name: 'x', ...rate }, table);

describe('RateLimiter', () => {
  it('allows a burst at once, then one request per interval', () => {
    const limiter = limiterOf({ perS: 2, burst: 3 });
    const at = (nowMs: number) => limiter.take('a', nowMs);
    expect([at(0), at(0), at(0), at(0)]).toEqual([
      { isAllowed: true, remaining: 2, resetS: 1, retryAfterS: 0 },
      { isAllowed: true, remaining: 1, resetS: 1, retryAfterS: 0 },
      { isAllowed: true, remaining: 0, resetS: 2, retryAfterS: 0 },
      { isAllowed: false, remaining: 0, resetS: 2, retryAfterS: 1 },
    ]);
    expect([at(499).isAllowed, at(500).isAllowed, at(501).isAllowed]).toEqual([false, true, false]);
    expect(at(2_500)).toEqual({ isAllowed: true, remaining: 2, resetS: 1, retryAfterS: 0 });
  });

  it('reports the seconds until the next allowed request at a low rate', () => {
    const limiter = limiterOf({ perS: 0.1, burst: 1 });
    expect(limiter.take('a', 0).retryAfterS).toBe(0);
    expect(limiter.take('a', 1).retryAfterS).toBe(10);
    expect(limiter.take('a', 9_500).retryAfterS).toBe(1);
    expect(limiter.take('a', 10_000).isAllowed).toBe(true);
  });

  it('limits each client separately, and keeps an active client when the table is full', () => {
    const limiter = limiterOf({ perS: 1, burst: 1 }, tableFor(100));
    expect(limiter.take('a', 0).isAllowed).toBe(true);
    for (let index = 0; index < 10_000; index++) {
      expect(limiter.take(`b${index}`, 0).isAllowed).toBe(true);
      // A client that keeps sending is never evicted, however many others arrive.
      expect(limiter.take('a', 0).isAllowed).toBe(false);
    }
  });

  it('admits the same requests as a token bucket', () => {
    const prng = new Prng(11);
    for (let round = 0; round < 100; round++) {
      const rate = { perS: 1 + prng.below(50), burst: 1 + prng.below(20) };
      const limiter = limiterOf(rate, tableFor(8));
      let nowMs = prng.below(1_000);
      let tokens = rate.burst;
      for (let request = 0; request < 200; request++) {
        const passedMs = prng.below(3) * prng.below(100);
        nowMs += passedMs;
        tokens = Math.min(rate.burst, tokens + (passedMs * rate.perS) / 1_000);
        const isAllowed = tokens > 1 - 1e-6;
        if (isAllowed) tokens -= 1;
        const decision = limiter.take('a', nowMs);
        expect(decision.isAllowed, `round ${round}, request ${request}`).toBe(isAllowed);
        expect(decision.remaining).toBe(isAllowed ? Math.floor(tokens + 1e-6) : 0);
      }
    }
  });

  it('shares its state through the table, and starts afresh if the name or rate differs', () => {
    const memory = RateLimitTable.memoryFor(100, [3, 4]);
    const here = new RateLimitTable(memory);
    const there = new RateLimitTable(memory);
    const rate = { name: 'a', perS: 1, burst: 2 };
    const [one, other] = [new RateLimiter(rate, here), new RateLimiter(rate, there)];
    expect([one, other, one, other].map((each) => each.take('x', 0).isAllowed)).toEqual([
      true,
      true,
      false,
      false,
    ]);
    for (const changed of [{ name: 'b' }, { perS: 2 }, { burst: 3 }]) {
      expect(new RateLimiter({ ...rate, ...changed }, here).take('x', 0).isAllowed).toBe(true);
    }
  });

  it('formats the RateLimit-Policy and RateLimit headers', () => {
    const rate = { perS: 200, burst: 400 };
    expect(rateLimitPolicyHeaderValue('default', rate)).toBe('"default";q=400;w=2');
    const decision = limiterOf(rate).take('a', 0);
    expect(rateLimitHeaderValue('default', decision)).toBe('"default";r=399;t=1');
  });
});
