import { describe, expect, it } from 'vitest';
import type { Prng } from '../../../../foundation/std/index.ts';
import { forEachSeed, pickRandomElement, shuffled } from '../../../../foundation/std/testing/index.ts';
import { limits } from '../../limits.ts';
import { memberChangeRecord, openingRecord, testNodeIdFromHexDigit } from '../../testing/records.ts';
import { hasMemberNeverStarted, Members } from './members.ts';
import type { MemberChange, Opening } from './record.ts';

function changed(changes: readonly (MemberChange | Opening)[], list: readonly string[] = []): Members {
  const members = new Members();
  members.addInitial(list);
  for (const change of changes) {
    if (change.kind === 'opening') members.open(change);
    else members.change(change);
  }
  return members;
}

function all(members: Members) {
  return new Map([...members.all()].map((each) => [each.address, each]));
}

function present(members: Members): string[] {
  return members.present().map(({ address }) => address);
}

function randomChange(prng: Prng, sequence: number): MemberChange | Opening {
  const word = `${pickRandomElement(prng, ['a', 'b', 'c'])}${sequence}`;
  const address = `x:${1 + prng.below(3)}`;
  const stamp = prng.below(6);
  const node = testNodeIdFromHexDigit(pickRandomElement(prng, ['1', '2']));
  const leaves = prng.chance(0.3) ? `x:${1 + prng.below(3)}` : undefined;
  if (prng.chance(0.5)) return openingRecord(word, { address, stamp, node, leaves });
  const [isPresent, isNamed] = [prng.chance(0.5), prng.chance(0.5)];
  const rebinds = isPresent && isNamed && prng.chance(0.5);
  return memberChangeRecord(word, {
    address,
    stamp,
    present: isPresent,
    who: isNamed ? node : undefined,
    rebinds,
  });
}

describe('Members', () => {
  it('converges regardless of the order and duplication of changes', () => {
    forEachSeed(200, (prng) => {
      const list = prng.chance(0.5) ? ['x:1', 'x:2'] : [];
      const changes = Array.from({ length: 8 }, (_, index) => randomChange(prng, index + 1));
      const one = changed(changes, list);
      const two = changed(shuffled(prng, [...changes, ...changes.slice(0, 3)]), list);
      expect(all(two)).toEqual(all(one));
      expect(present(two)).toEqual(present(one));
      const merged = changed(changes.slice(4));
      for (const each of changed(changes.slice(0, 4), list).all()) merged.merge(each);
      expect(all(merged)).toEqual(all(one));
    });
  });

  it('orders members by the initial list, then by join order', () => {
    const joined = [
      memberChangeRecord('a9', { address: 'late:1', present: true, who: testNodeIdFromHexDigit('9') }),
      memberChangeRecord('a5', { address: 'early:1', present: true, who: testNodeIdFromHexDigit('5') }),
    ];
    expect(present(changed(joined, ['one:1', 'two:1']))).toEqual(['one:1', 'two:1', 'early:1', 'late:1']);
  });

  it('re-adds a removed member on an explicit change but not on a restart', () => {
    const list = ['x:1', 'x:2'];
    const removed = memberChangeRecord('b1', { address: 'x:1', present: false, stamp: 1 });
    expect(present(changed([removed, openingRecord('a1', { address: 'x:1', stamp: 99 })], list))).toEqual([
      'x:2',
    ]);
    const named = memberChangeRecord('b2', { address: 'x:1', present: true, stamp: 2 });
    expect(present(changed([removed, named], list))).toEqual(['x:2', 'x:1']);
  });

  it('marks a member as awaited until a node opens there or is admitted', () => {
    const listed = changed([], ['x:1']).get('x:1');
    const opened = changed([openingRecord('a1', { address: 'x:1' })], ['x:1']).get('x:1');
    const joined = changed([
      memberChangeRecord('b1', { address: 'x:1', present: true, who: testNodeIdFromHexDigit('a') }),
    ]).get('x:1');
    expect([listed, opened, joined].map(hasMemberNeverStarted)).toEqual([true, false, false]);
  });

  it("keeps an operator's removal when the address is rebound to another node", () => {
    const joined = memberChangeRecord('b2', {
      address: 'x:1',
      present: true,
      who: testNodeIdFromHexDigit('a'),
      rebinds: true,
      stamp: 9,
    });
    const removed = memberChangeRecord('b1', { address: 'x:1', present: false, stamp: 5 });
    for (const changes of [
      [removed, joined],
      [joined, removed],
    ]) {
      const members = changed(changes, ['x:1', 'x:2']);
      expect(present(members)).toEqual(['x:2']);
      expect(members.get('x:1')?.binding.node).toBe(testNodeIdFromHexDigit('a'));
    }
    expect(present(changed([joined]))).toEqual([]);
    expect(present(changed([joined], ['x:1', 'x:2']))).toEqual(['x:1', 'x:2']);
  });

  it('removes the old address of a node that moves to a new one', () => {
    const moved = openingRecord('a2', {
      address: 'new:1',
      leaves: 'x:1',
      node: testNodeIdFromHexDigit('a'),
    });
    const members = changed([moved], ['x:1', 'x:2']);
    expect(present(members)).toEqual(['x:2', 'new:1']);
    expect(members.get('new:1')?.binding.node).toBe(testNodeIdFromHexDigit('a'));
  });

  it('limits members and former addresses, but allows a known address to be re-added', () => {
    const members = changed(
      [],
      Array.from({ length: limits.membersMax - 1 }, (_, index) => `m${index}:1`),
    );
    expect(members.hasRoomFor('new:1')).toBe(true);
    for (let index = 0; index <= limits.addressesMax; index++) {
      members.change(memberChangeRecord(`a${index + 1}`, { address: `f${index}:1`, present: false }));
    }
    expect([members.hasRoomFor('new:1'), members.hasRoomFor('f1:1')]).toEqual([false, true]);
    members.change(memberChangeRecord('b1', { address: 'f1:1', present: true, stamp: 2 ** 40 }));
    expect(members.hasRoomFor('f2:1')).toBe(false);
  });
});
