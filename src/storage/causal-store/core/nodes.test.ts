import { expect, it } from 'vitest';
import { incarnationStartRecord, parseDot, parseDots, parseVector, testId } from '../testing/records.ts';
import { NodesByIncarnation } from './nodes.ts';

const node = testId('1');
const none = new Map<string, number>();

it('treats the incarnation with the highest start count as current, in any arrival order', () => {
  const nodes = new NodesByIncarnation();
  nodes.open(incarnationStartRecord('b1', { node, start: 2, stamp: 5 }));
  nodes.open(incarnationStartRecord('a1', { node, start: 1, stamp: 9 }));
  expect(nodes.current(node)).toBe(testId('b'));
  // A copy of the disk reached the same start count, so the later opening wins.
  nodes.open(incarnationStartRecord('c1', { node, start: 2, stamp: 6 }));
  expect(nodes.current(node)).toBe(testId('c'));
  nodes.open(incarnationStartRecord('d1', { node, start: 2, stamp: 6 }));
  expect(nodes.current(node)).toBe(testId('d'));
  expect(nodes.nodeOf(testId('a'))).toBe(node);
  expect(nodes.current(testId('2'))).toBeUndefined();
});

it('resolves a dot of an abandoned incarnation to its substitute, transitively', () => {
  const nodes = new NodesByIncarnation();
  const all = parseVector('a7 b1 c1 e9 f9');
  nodes.open(incarnationStartRecord('b1', { abandons: [testId('a')] }));
  expect(nodes.standInFor(all, parseDot('a7'))).toEqual(parseDot('b1'));
  // The resubmitted writes replace the dot only once the last of them is applied.
  nodes.open(incarnationStartRecord('f1', { abandons: [testId('e')], handsIn: 3 }));
  expect(nodes.standInFor(all, parseDot('e9'))).toEqual(parseDot('f4'));
  expect(nodes.standInFor(parseVector('e9 f3'), parseDot('e9'))).toEqual(parseDot('e9'));
  expect(nodes.covers(parseVector('e9 f3'), parseDot('e9'))).toBe(true);
  expect(nodes.covers(parseVector('e8 f3'), parseDot('e9'))).toBe(false);
  nodes.open(incarnationStartRecord('c1', { abandons: [testId('b')] }));
  expect(nodes.standInFor(all, parseDot('a7'))).toEqual(parseDot('c1'));
  expect(nodes.standInFor(parseVector('b1'), parseDot('a7'))).toEqual(parseDot('b1'));
  const other = parseDot('d3');
  expect(nodes.standInFor(all, other)).toBe(other);
});

it('terminates when two incarnations have abandoned each other', () => {
  const nodes = new NodesByIncarnation();
  nodes.abandon(testId('a'), parseDot('b1'));
  nodes.abandon(testId('b'), parseDot('a1'));
  expect(nodes.standInFor(parseVector('a1 b1'), parseDot('a7')).sequence).toBe(1);
  expect(nodes.covers(none, parseDot('a7'))).toBe(false);
});

it('replaces a missing dependency with another record only if that one covers its sequence number', () => {
  const nodes = new NodesByIncarnation();
  nodes.open(incarnationStartRecord('b1', { vouches: parseDots('a5'), handsIn: 2 }));
  expect(nodes.covers(parseVector('b3'), parseDot('a5'))).toBe(true);
  expect(nodes.covers(parseVector('b2'), parseDot('a5'))).toBe(false);
  expect(nodes.covers(parseVector('b3'), parseDot('a6'))).toBe(false);
  expect(nodes.covers(parseVector('a6'), parseDot('a6'))).toBe(true);
  expect(nodes.standInFor(parseVector('a5 b3'), parseDot('a5'))).toEqual(parseDot('a5'));
  expect(nodes.standInFor(parseVector('a4 b3'), parseDot('a5'))).toEqual(parseDot('b3'));
  // Of two vouchers, the one that vouches for more wins, regardless of arrival order.
  nodes.open(incarnationStartRecord('c1', { vouches: parseDots('a7') }));
  nodes.open(incarnationStartRecord('d1', { vouches: parseDots('a6') }));
  expect(nodes.standInFor(parseVector('b3 c1 d1'), parseDot('a5'))).toEqual(parseDot('c1'));
});

it('keeps a dot covered when another node resubmits it later', () => {
  const nodes = new NodesByIncarnation();
  nodes.open(incarnationStartRecord('b1', { node: testId('1'), vouches: parseDots('e5'), handsIn: 1 }));
  nodes.open(incarnationStartRecord('b1', { node: testId('1'), abandons: [testId('d')], handsIn: 1 }));
  expect(nodes.covers(parseVector('b2'), parseDot('e5'))).toBe(true);
  nodes.open(
    incarnationStartRecord('c1', {
      node: testId('2'),
      vouches: parseDots('e7'),
      abandons: [testId('d')],
      handsIn: 3,
    }),
  );
  // The resubmitted writes have not arrived yet.
  expect(nodes.covers(parseVector('b2 c1'), parseDot('e5'))).toBe(true);
  expect(nodes.standInFor(parseVector('b2 c1'), parseDot('d9'))).toEqual(parseDot('b2'));
  expect(nodes.covers(parseVector('c4'), parseDot('d9'))).toBe(true);
});
