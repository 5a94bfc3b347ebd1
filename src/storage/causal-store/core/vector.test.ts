import { expect, it } from 'vitest';
import { parseDot, parseDots, parseVector } from '../testing/records.ts';
import {
  dominatesVector,
  includesAllRecords,
  includesRecord,
  raiseSequence,
  recordIdsOf,
  sequenceOf,
} from './vector.ts';

it('a vector covers the dots at or below its entries', () => {
  const applied = parseVector('a3 b1');
  expect(sequenceOf(applied, 'nobody')).toBe(0);
  expect(includesRecord(applied, parseDot('a3'))).toBe(true);
  expect(includesRecord(applied, parseDot('a4'))).toBe(false);
  expect(includesRecord(applied, parseDot('c1'))).toBe(false);
  expect(includesAllRecords(applied, parseDots('a1 b1'))).toBe(true);
  expect(includesAllRecords(applied, parseDots('a1 b2'))).toBe(false);
  expect(includesAllRecords(applied, [])).toBe(true);
});

it('a vector includes another that is not ahead for any origin', () => {
  expect(dominatesVector(parseVector('a3 b1'), parseVector('a3'))).toBe(true);
  expect(dominatesVector(parseVector('a3'), parseVector('a3 b1'))).toBe(false);
  expect(dominatesVector(parseVector(''), parseVector(''))).toBe(true);
});

it('raise never lowers an entry of a vector', () => {
  const applied = parseVector('a3');
  raiseSequence(applied, parseDot('a1').origin, 1);
  raiseSequence(applied, parseDot('b2').origin, 2);
  expect(applied).toEqual(parseVector('a3 b2'));
  expect(recordIdsOf(applied)).toEqual(parseDots('a3 b2'));
});
