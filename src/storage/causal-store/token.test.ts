import { describe, expect, it } from 'vitest';
import { forEachSeed, pickRandomElement } from '../../foundation/std/testing/index.ts';
import { limits } from './limits.ts';
import { parseRecordIdListShorthand, randomRecordId, testNodeIdFromHexDigit } from './testing/records.ts';
import { decodeToken, encodeCausalToken } from './token.ts';

function token(hex: string): string {
  return Buffer.from(hex.replaceAll(' ', ''), 'hex').toString('base64url');
}

const a = testNodeIdFromHexDigit('a');

describe('a token', () => {
  it('a token matches the golden encoding', () => {
    expect(encodeCausalToken(0, parseRecordIdListShorthand('a5 b300'))).toBe(
      token(`01 01 00 02 ${a} 05 ${testNodeIdFromHexDigit('b')} ac02`),
    );
    expect(encodeCausalToken(7, parseRecordIdListShorthand('a5'))).toBe(token(`01 01 07 01 ${a} 05`));
    expect(encodeCausalToken(0, [])).toBe('');
  });

  it('a token round-trips within its group and decodes as unknown in another', () => {
    forEachSeed(100, (prng) => {
      const seen = Array.from({ length: prng.below(20) }, () => randomRecordId(prng));
      const text = encodeCausalToken(3, seen);
      expect(decodeToken(text, 3)).toEqual(seen);
      if (seen.length > 0) expect(decodeToken(text, 4)).toBe('unknown');
    });
  });

  it.each([
    ['another version', token(`02 01 00 01 ${a} 05`)],
    ['two groups', token(`01 02 00 01 ${a} 05`)],
    ['one origin twice', token(`01 01 00 02 ${a} 05 ${a} 06`)],
    ['the sequence 0', token(`01 01 00 01 ${a} 00`)],
    ['more entries than bytes', token(`01 01 00 7f ${a} 05`)],
    ['trailing bytes', token(`01 01 00 01 ${a} 05 00`)],
    ['half an entry', token(`01 01 00 01 ${a}`)],
    ['characters outside base64url', 'AQ+/=='],
    ['spaces', ' '],
    ['nothing but its version', token('01')],
  ])('a token with %s is unknown', (_, text) => {
    expect(decodeToken(text, 0)).toBe('unknown');
  });

  it('a token is unknown when it exceeds the entry or length limit', () => {
    const many = Array.from({ length: limits.tokenEntriesMax + 1 }, (_, index) => ({
      origin: index.toString(16).padStart(16, '0'),
      sequence: 1,
    }));
    expect(decodeToken(encodeCausalToken(0, many), 0)).toBe('unknown');
    expect(decodeToken(encodeCausalToken(0, many.slice(1)), 0)).toHaveLength(limits.tokenEntriesMax);
    expect(decodeToken('A'.repeat(limits.tokenCharactersMax + 1), 0)).toBe('unknown');
    expect(decodeToken('A'.repeat(100 * 1024 * 1024), 0)).toBe('unknown');
  });

  it('decodes arbitrary input without throwing', () => {
    const whole = encodeCausalToken(0, parseRecordIdListShorthand('a5 b300 c70000'));
    forEachSeed(2_000, (prng) => {
      const bytes = Buffer.from(whole, 'base64url');
      for (let count = prng.below(3); count >= 0; count--)
        bytes[prng.below(bytes.length)] = prng.below(256);
      const mutated = bytes.subarray(0, prng.below(bytes.length + 1));
      const any = pickRandomElement(prng, [mutated, Buffer.from(prng.bytes(prng.below(60)))]);
      for (const text of [any.toString('base64url'), any.toString('latin1')]) {
        const read = decodeToken(text, 0);
        if (read === 'unknown') continue;
        for (const { origin, sequence } of read) {
          expect(origin).toMatch(/^[0-9a-f]{16}$/);
          expect(Number.isSafeInteger(sequence) && sequence > 0).toBe(true);
        }
      }
    });
  });
});
