import { describe, expect, it } from 'vitest';
import { isKeyRotationDue, keyRetentionCutoffMs, sortActiveSigningKeyFirst } from './key-order.ts';
import { limits } from './limits.ts';

const { keyAnnouncedMs, keyRotationMs, tokenLifetimeMs } = limits;
const at = (createdAtMs: number) => ({ createdAtMs });

describe('signing keys', () => {
  it('signing keys are used only after verifiers have had time to fetch them', () => {
    const [old, next] = [at(0), at(keyRotationMs)];
    expect(sortActiveSigningKeyFirst([old, next], keyRotationMs + keyAnnouncedMs - 1)).toEqual([old, next]);
    expect(sortActiveSigningKeyFirst([old, next], keyRotationMs + keyAnnouncedMs)).toEqual([next, old]);
    expect(sortActiveSigningKeyFirst([at(5)], 5)).toEqual([at(5)]);
    expect(sortActiveSigningKeyFirst([], 5)).toEqual([]);
  });

  it('signing keys rotate on schedule, and are kept while their tokens may be valid', () => {
    expect([
      isKeyRotationDue([], 0),
      isKeyRotationDue([at(0)], keyRotationMs - 1),
      isKeyRotationDue([at(0)], keyRotationMs),
    ]).toEqual([true, false, true]);
    const lastSignedMs = keyRotationMs + keyAnnouncedMs;
    const keptFrom = (nowMs) => keyRetentionCutoffMs([at(0), at(keyRotationMs)], nowMs, tokenLifetimeMs);
    expect(keptFrom(lastSignedMs + tokenLifetimeMs)).toBe(0);
    expect(keptFrom(lastSignedMs + 2 * tokenLifetimeMs)).toBe(keyRotationMs);
  });
});
