import { expect, it } from 'vitest';
import {
  incarnationStartRecord,
  parseRecordId,
  parseRecordIds,
  parseVersionVector,
  testId,
} from '../testing/records.ts';
import { IncarnationToNodeMap } from './nodes.ts';

const node = testId('1');
const none = new Map<string, number>();

it('treats the incarnation with the highest start count as current, in any arrival order', () => {
  const nodes = new IncarnationToNodeMap();
  nodes.open(incarnationStartRecord('b1', { node, start: 2, stamp: 5 }));
  nodes.open(incarnationStartRecord('a1', { node, start: 1, stamp: 9 }));
  expect(nodes.current(node)).toBe(testId('b'));
  // A copy of the disk reached the same start count, so the start record with the later timestamp wins.
  nodes.open(incarnationStartRecord('c1', { node, start: 2, stamp: 6 }));
  expect(nodes.current(node)).toBe(testId('c'));
  nodes.open(incarnationStartRecord('d1', { node, start: 2, stamp: 6 }));
  expect(nodes.current(node)).toBe(testId('d'));
  expect(nodes.nodeOf(testId('a'))).toBe(node);
  expect(nodes.current(testId('2'))).toBeUndefined();
});

it('resolves a dot of an abandoned incarnation to its substitute, transitively', () => {
  const nodes = new IncarnationToNodeMap();
  const all = parseVersionVector('a7 b1 c1 e9 f9');
  nodes.open(incarnationStartRecord('b1', { abandons: [testId('a')] }));
  expect(nodes.standInFor(all, parseRecordId('a7'))).toEqual(parseRecordId('b1'));
  // The resubmitted writes substitute for the original record id only once the last of them is applied.
  nodes.open(incarnationStartRecord('f1', { abandons: [testId('e')], handsIn: 3 }));
  expect(nodes.standInFor(all, parseRecordId('e9'))).toEqual(parseRecordId('f4'));
  expect(nodes.standInFor(parseVersionVector('e9 f3'), parseRecordId('e9'))).toEqual(parseRecordId('e9'));
  expect(nodes.covers(parseVersionVector('e9 f3'), parseRecordId('e9'))).toBe(true);
  expect(nodes.covers(parseVersionVector('e8 f3'), parseRecordId('e9'))).toBe(false);
  nodes.open(incarnationStartRecord('c1', { abandons: [testId('b')] }));
  expect(nodes.standInFor(all, parseRecordId('a7'))).toEqual(parseRecordId('c1'));
  expect(nodes.standInFor(parseVersionVector('b1'), parseRecordId('a7'))).toEqual(parseRecordId('b1'));
  const other = parseRecordId('d3');
  expect(nodes.standInFor(all, other)).toBe(other);
});

it('terminates when two incarnations have abandoned each other', () => {
  const nodes = new IncarnationToNodeMap();
  nodes.abandon(testId('a'), parseRecordId('b1'));
  nodes.abandon(testId('b'), parseRecordId('a1'));
  expect(nodes.standInFor(parseVersionVector('a1 b1'), parseRecordId('a7')).sequence).toBe(1);
  expect(nodes.covers(none, parseRecordId('a7'))).toBe(false);
});

it('replaces a missing dependency with another record only if that one covers its sequence number', () => {
  const nodes = new IncarnationToNodeMap();
  nodes.open(incarnationStartRecord('b1', { vouches: parseRecordIds('a5'), handsIn: 2 }));
  expect(nodes.covers(parseVersionVector('b3'), parseRecordId('a5'))).toBe(true);
  expect(nodes.covers(parseVersionVector('b2'), parseRecordId('a5'))).toBe(false);
  expect(nodes.covers(parseVersionVector('b3'), parseRecordId('a6'))).toBe(false);
  expect(nodes.covers(parseVersionVector('a6'), parseRecordId('a6'))).toBe(true);
  expect(nodes.standInFor(parseVersionVector('a5 b3'), parseRecordId('a5'))).toEqual(parseRecordId('a5'));
  expect(nodes.standInFor(parseVersionVector('a4 b3'), parseRecordId('a5'))).toEqual(parseRecordId('b3'));
  // If two start records substitute for the same origin's records, the one that covers more records wins,
  // regardless of arrival order.
  nodes.open(incarnationStartRecord('c1', { vouches: parseRecordIds('a7') }));
  nodes.open(incarnationStartRecord('d1', { vouches: parseRecordIds('a6') }));
  expect(nodes.standInFor(parseVersionVector('b3 c1 d1'), parseRecordId('a5'))).toEqual(
    parseRecordId('c1'),
  );
});

it('keeps a dot covered when another node resubmits it later', () => {
  const nodes = new IncarnationToNodeMap();
  nodes.open(
    incarnationStartRecord('b1', { node: testId('1'), vouches: parseRecordIds('e5'), handsIn: 1 }),
  );
  nodes.open(incarnationStartRecord('b1', { node: testId('1'), abandons: [testId('d')], handsIn: 1 }));
  expect(nodes.covers(parseVersionVector('b2'), parseRecordId('e5'))).toBe(true);
  nodes.open(
    incarnationStartRecord('c1', {
      node: testId('2'),
      vouches: parseRecordIds('e7'),
      abandons: [testId('d')],
      handsIn: 3,
    }),
  );
  // The resubmitted writes have not arrived yet.
  expect(nodes.covers(parseVersionVector('b2 c1'), parseRecordId('e5'))).toBe(true);
  expect(nodes.standInFor(parseVersionVector('b2 c1'), parseRecordId('d9'))).toEqual(parseRecordId('b2'));
  expect(nodes.covers(parseVersionVector('c4'), parseRecordId('d9'))).toBe(true);
});
