import { expect, it } from 'vitest';
import {
  parseRecordIdListShorthand,
  parseRecordIdShorthand,
  parseVersionVector,
  versionVectorIncludesAll,
} from '../../testing/records.ts';
import {
  advanceVersionVector,
  dominatesVector,
  versionVectorEntryOf,
  versionVectorIncludesRecord,
  versionVectorToRecordIds,
} from './vector.ts';

it('a vector covers the dots at or below its entries', () => {
  const applied = parseVersionVector('a3 b1');
  expect(versionVectorEntryOf(applied, 'nobody')).toBe(0);
  expect(versionVectorIncludesRecord(applied, parseRecordIdShorthand('a3'))).toBe(true);
  expect(versionVectorIncludesRecord(applied, parseRecordIdShorthand('a4'))).toBe(false);
  expect(versionVectorIncludesRecord(applied, parseRecordIdShorthand('c1'))).toBe(false);
  expect(versionVectorIncludesAll(applied, parseRecordIdListShorthand('a1 b1'))).toBe(true);
  expect(versionVectorIncludesAll(applied, parseRecordIdListShorthand('a1 b2'))).toBe(false);
  expect(versionVectorIncludesAll(applied, [])).toBe(true);
});

it('a vector includes another that is not ahead for any origin', () => {
  expect(dominatesVector(parseVersionVector('a3 b1'), parseVersionVector('a3'))).toBe(true);
  expect(dominatesVector(parseVersionVector('a3'), parseVersionVector('a3 b1'))).toBe(false);
  expect(dominatesVector(parseVersionVector(''), parseVersionVector(''))).toBe(true);
});

it('raise never lowers an entry of a vector', () => {
  const applied = parseVersionVector('a3');
  advanceVersionVector(applied, parseRecordIdShorthand('a1').origin, 1);
  advanceVersionVector(applied, parseRecordIdShorthand('b2').origin, 2);
  expect(applied).toEqual(parseVersionVector('a3 b2'));
  expect(versionVectorToRecordIds(applied)).toEqual(parseRecordIdListShorthand('a3 b2'));
});
