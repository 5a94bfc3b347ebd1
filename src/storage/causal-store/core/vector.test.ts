import { expect, it } from 'vitest';
import { parseRecordId, parseRecordIds, parseVersionVector } from '../testing/records.ts';
import {
  advanceVersionVector,
  dominatesVector,
  includesAllRecords,
  includesRecord,
  recordIdsOf,
  versionVectorEntryOf,
} from './vector.ts';

it('a vector covers the dots at or below its entries', () => {
  const applied = parseVersionVector('a3 b1');
  expect(versionVectorEntryOf(applied, 'nobody')).toBe(0);
  expect(includesRecord(applied, parseRecordId('a3'))).toBe(true);
  expect(includesRecord(applied, parseRecordId('a4'))).toBe(false);
  expect(includesRecord(applied, parseRecordId('c1'))).toBe(false);
  expect(includesAllRecords(applied, parseRecordIds('a1 b1'))).toBe(true);
  expect(includesAllRecords(applied, parseRecordIds('a1 b2'))).toBe(false);
  expect(includesAllRecords(applied, [])).toBe(true);
});

it('a vector includes another that is not ahead for any origin', () => {
  expect(dominatesVector(parseVersionVector('a3 b1'), parseVersionVector('a3'))).toBe(true);
  expect(dominatesVector(parseVersionVector('a3'), parseVersionVector('a3 b1'))).toBe(false);
  expect(dominatesVector(parseVersionVector(''), parseVersionVector(''))).toBe(true);
});

it('raise never lowers an entry of a vector', () => {
  const applied = parseVersionVector('a3');
  advanceVersionVector(applied, parseRecordId('a1').origin, 1);
  advanceVersionVector(applied, parseRecordId('b2').origin, 2);
  expect(applied).toEqual(parseVersionVector('a3 b2'));
  expect(recordIdsOf(applied)).toEqual(parseRecordIds('a3 b2'));
});
