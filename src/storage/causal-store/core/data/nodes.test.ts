import { expect, it } from 'vitest';
import {
  openingRecord,
  parseRecordIdListShorthand,
  parseRecordIdShorthand,
  parseVersionVector,
  testNodeIdFromHexDigit,
} from '../../testing/records.ts';
import { Nodes } from './nodes.ts';

const node = testNodeIdFromHexDigit('1');
const none = new Map<string, number>();

it('treats the incarnation with the highest start count as current, in any arrival order', () => {
  const nodes = new Nodes();
  nodes.open(openingRecord('b1', { node, start: 2, stamp: 5 }));
  nodes.open(openingRecord('a1', { node, start: 1, stamp: 9 }));
  expect(nodes.current(node)).toBe(testNodeIdFromHexDigit('b'));
  // A copy of the disk reached the same start count, so the start record with the later timestamp wins.
  nodes.open(openingRecord('c1', { node, start: 2, stamp: 6 }));
  expect(nodes.current(node)).toBe(testNodeIdFromHexDigit('c'));
  nodes.open(openingRecord('d1', { node, start: 2, stamp: 6 }));
  expect(nodes.current(node)).toBe(testNodeIdFromHexDigit('d'));
  expect(nodes.nodeOf(testNodeIdFromHexDigit('a'))).toBe(node);
  expect(nodes.current(testNodeIdFromHexDigit('2'))).toBeUndefined();
});

it('resolves a dot of an abandoned incarnation to its substitute, transitively', () => {
  const nodes = new Nodes();
  const all = parseVersionVector('a7 b1 c1 e9 f9');
  nodes.open(openingRecord('b1', { abandons: [testNodeIdFromHexDigit('a')] }));
  expect(nodes.standInFor(all, parseRecordIdShorthand('a7'))).toEqual(parseRecordIdShorthand('b1'));
  // The resubmitted writes substitute for the original record id only once the last of them is applied.
  nodes.open(openingRecord('f1', { abandons: [testNodeIdFromHexDigit('e')], handsIn: 3 }));
  expect(nodes.standInFor(all, parseRecordIdShorthand('e9'))).toEqual(parseRecordIdShorthand('f4'));
  expect(nodes.standInFor(parseVersionVector('e9 f3'), parseRecordIdShorthand('e9'))).toEqual(
    parseRecordIdShorthand('e9'),
  );
  expect(nodes.covers(parseVersionVector('e9 f3'), parseRecordIdShorthand('e9'))).toBe(true);
  expect(nodes.covers(parseVersionVector('e8 f3'), parseRecordIdShorthand('e9'))).toBe(false);
  nodes.open(openingRecord('c1', { abandons: [testNodeIdFromHexDigit('b')] }));
  expect(nodes.standInFor(all, parseRecordIdShorthand('a7'))).toEqual(parseRecordIdShorthand('c1'));
  expect(nodes.standInFor(parseVersionVector('b1'), parseRecordIdShorthand('a7'))).toEqual(
    parseRecordIdShorthand('b1'),
  );
  const other = parseRecordIdShorthand('d3');
  expect(nodes.standInFor(all, other)).toBe(other);
});

it('terminates when two incarnations have abandoned each other', () => {
  const nodes = new Nodes();
  nodes.abandon(testNodeIdFromHexDigit('a'), parseRecordIdShorthand('b1'));
  nodes.abandon(testNodeIdFromHexDigit('b'), parseRecordIdShorthand('a1'));
  expect(nodes.standInFor(parseVersionVector('a1 b1'), parseRecordIdShorthand('a7')).sequence).toBe(1);
  expect(nodes.covers(none, parseRecordIdShorthand('a7'))).toBe(false);
});

it('replaces a missing dependency with another record only if that one covers its sequence number', () => {
  const nodes = new Nodes();
  nodes.open(openingRecord('b1', { vouches: parseRecordIdListShorthand('a5'), handsIn: 2 }));
  expect(nodes.covers(parseVersionVector('b3'), parseRecordIdShorthand('a5'))).toBe(true);
  expect(nodes.covers(parseVersionVector('b2'), parseRecordIdShorthand('a5'))).toBe(false);
  expect(nodes.covers(parseVersionVector('b3'), parseRecordIdShorthand('a6'))).toBe(false);
  expect(nodes.covers(parseVersionVector('a6'), parseRecordIdShorthand('a6'))).toBe(true);
  expect(nodes.standInFor(parseVersionVector('a5 b3'), parseRecordIdShorthand('a5'))).toEqual(
    parseRecordIdShorthand('a5'),
  );
  expect(nodes.standInFor(parseVersionVector('a4 b3'), parseRecordIdShorthand('a5'))).toEqual(
    parseRecordIdShorthand('b3'),
  );
  // If two start records substitute for the same origin's records, the one that covers more records wins,
  // regardless of arrival order.
  nodes.open(openingRecord('c1', { vouches: parseRecordIdListShorthand('a7') }));
  nodes.open(openingRecord('d1', { vouches: parseRecordIdListShorthand('a6') }));
  expect(nodes.standInFor(parseVersionVector('b3 c1 d1'), parseRecordIdShorthand('a5'))).toEqual(
    parseRecordIdShorthand('c1'),
  );
});

it('keeps a dot covered when another node resubmits it later', () => {
  const nodes = new Nodes();
  nodes.open(
    openingRecord('b1', {
      node: testNodeIdFromHexDigit('1'),
      vouches: parseRecordIdListShorthand('e5'),
      handsIn: 1,
    }),
  );
  nodes.open(
    openingRecord('b1', {
      node: testNodeIdFromHexDigit('1'),
      abandons: [testNodeIdFromHexDigit('d')],
      handsIn: 1,
    }),
  );
  expect(nodes.covers(parseVersionVector('b2'), parseRecordIdShorthand('e5'))).toBe(true);
  nodes.open(
    openingRecord('c1', {
      node: testNodeIdFromHexDigit('2'),
      vouches: parseRecordIdListShorthand('e7'),
      abandons: [testNodeIdFromHexDigit('d')],
      handsIn: 3,
    }),
  );
  // The resubmitted writes have not arrived yet.
  expect(nodes.covers(parseVersionVector('b2 c1'), parseRecordIdShorthand('e5'))).toBe(true);
  expect(nodes.standInFor(parseVersionVector('b2 c1'), parseRecordIdShorthand('d9'))).toEqual(
    parseRecordIdShorthand('b2'),
  );
  expect(nodes.covers(parseVersionVector('c4'), parseRecordIdShorthand('d9'))).toBe(true);
});
