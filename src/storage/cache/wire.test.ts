import { describe, expect, it } from 'vitest';
import { MalformedBytes } from '../../foundation/std/index.ts';
import { forEachSeed } from '../../foundation/std/testing/index.ts';
import { limits } from './limits.ts';
import {
  cacheMessageKinds,
  decodeInvalidation,
  decodeLeaseGrant,
  decodeVarintPayload,
  encodeInvalidation,
  encodeLeaseGrant,
  encodeVarintPayload,
} from './wire.ts';

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

describe('cache invalidation messages', () => {
  it('keeps the wire format of each message', () => {
    expect(cacheMessageKinds).toEqual({ ask: 1, grant: 2, told: 3, confirm: 4, leave: 5 });
    expect(hex(encodeVarintPayload(300))).toBe('ac02');
    expect(hex(encodeLeaseGrant({ askedMs: 300, leaseMs: 1_000, number: 7 }))).toBe('ac02e80707');
    expect(hex(encodeInvalidation(7, ['Tux', 'ä']))).toBe('07000354757802c3a4');
    expect(hex(encodeInvalidation(7, Array(limits.keysToldMax + 1).fill('k')))).toBe('0701');
  });

  it('round-trips each message through encoding and decoding', () => {
    expect(decodeVarintPayload(encodeVarintPayload(2 ** 40))).toBe(2 ** 40);
    const grant = { askedMs: 12, leaseMs: 34, number: 56 };
    expect(decodeLeaseGrant(encodeLeaseGrant(grant))).toEqual(grant);
    const keys = ['', 'Tux', '😀/"\0'];
    expect(decodeInvalidation(encodeInvalidation(3, keys))).toEqual({ number: 3, keys });
  });

  it('invalidates all keys when a message would exceed the size limits', () => {
    const all = { number: 3, keys: 'all' };
    expect(
      decodeInvalidation(encodeInvalidation(3, Array(limits.keysToldMax).fill('k'))).keys,
    ).toHaveLength(limits.keysToldMax);
    expect(decodeInvalidation(encodeInvalidation(3, Array(limits.keysToldMax + 1).fill('k')))).toEqual(all);
    expect(decodeInvalidation(encodeInvalidation(3, ['k'.repeat(limits.charactersToldMax + 1)]))).toEqual(
      all,
    );
  });

  it('either decodes random input or throws MalformedBytes', () => {
    forEachSeed(2_000, (prng) => {
      const bytes = prng.bytes(prng.below(12));
      for (const decode of [decodeVarintPayload, decodeLeaseGrant, decodeInvalidation]) {
        try {
          decode(bytes);
        } catch (error) {
          expect(error).toBeInstanceOf(MalformedBytes);
        }
      }
    });
    expect(() => decodeVarintPayload(new Uint8Array([1, 2]))).toThrow(MalformedBytes);
    expect(() => decodeInvalidation(new Uint8Array([7, 1, 0]))).toThrow(MalformedBytes);
    expect(() => decodeInvalidation(new Uint8Array([7, 2]))).toThrow(MalformedBytes);
  });
});
