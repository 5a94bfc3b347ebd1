import { describe, expect, it } from 'vitest';
import type { Greeting, Verdict } from '../../messages.ts';
import {
  claimRecord,
  memberChangeRecord,
  openingRecord,
  parseVersionVector,
  testNodeIdFromHexDigit,
} from '../../testing/records.ts';
import { vacated } from '../data/members.ts';
import type { StoreRecord } from '../data/record.ts';
import { State } from '../data/state.ts';
import { decideVerdict } from './verdict.ts';

const x = 'x:1';
const y = 'y:1';

function stateOf(records: readonly StoreRecord[], list: readonly string[] = [x, y]): State {
  const state = new State();
  state.members.addInitial(list);
  for (const record of records) state.apply(record);
  return state;
}

function greetingOf(greeting: Partial<Greeting> = {}): Greeting {
  const { applied = parseVersionVector('') } = greeting;
  return {
    group: 0,
    address: x,
    node: testNodeIdFromHexDigit('a'),
    start: 1,
    origin: testNodeIdFromHexDigit('a'),
    ...greeting,
    applied,
  };
}

function judged(state: State, greeting: Greeting | undefined): Verdict {
  return decideVerdict({ state, group: 0 }, x, greeting);
}

function admission(node, stamp) {
  const who = testNodeIdFromHexDigit(node);
  return memberChangeRecord('e4', { address: x, present: true, who, rebinds: true, stamp });
}

const departure = memberChangeRecord('d2', { address: x, present: false, who: vacated, stamp: 1 });
const opened = openingRecord('a1', { address: x });
const removed = memberChangeRecord('b2', {
  address: x,
  present: false,
  who: testNodeIdFromHexDigit('a'),
  stamp: 50,
});
const other = greetingOf({ node: testNodeIdFromHexDigit('c'), origin: testNodeIdFromHexDigit('c') });

describe('the verdict on a greeting', () => {
  it.each([
    ['is foreign without a greeting', stateOf([]), undefined, 'foreign'],
    ['is foreign for another group', stateOf([]), greetingOf({ group: 1 }), 'foreign'],
    ['is open for the first node at a listed address', stateOf([]), greetingOf(), 'open'],
    [
      'is open for the node bound to the address',
      stateOf([opened]),
      greetingOf({ applied: parseVersionVector('a1') }),
      'open',
    ],
    ['is rejoin for a different node at the address', stateOf([opened]), other, 'rejoin'],
    ['is rejoin for an unlisted address', stateOf([], [y]), greetingOf(), 'rejoin'],
    ['is fenced at a removed address', stateOf([opened, removed]), greetingOf(), 'fenced'],
    ['is fenced for any node at a removed address', stateOf([opened, removed]), other, 'fenced'],
    [
      'is fenced for a removed node whose concurrent admission arrives later',
      stateOf([opened, removed, admission('a', 1)]),
      greetingOf(),
      'fenced',
    ],
    [
      'is rejoin at an address that a copy of the disk has given up',
      stateOf([opened, departure]),
      greetingOf(),
      'rejoin',
    ],
    [
      'is rejoin at an address that was given up while a node was admitted there',
      stateOf([opened, departure, admission('a', 2)]),
      greetingOf(),
      'rejoin',
    ],
    [
      'is rejoin once a removed address is re-added',
      stateOf([opened, removed, memberChangeRecord('b3', { address: x, present: true, stamp: 51 })]),
      greetingOf(),
      'rejoin',
    ],
    [
      'is open for a node that has less than it claimed',
      stateOf([opened, claimRecord('a4', 'b1')]),
      greetingOf({ applied: parseVersionVector('a3 b1') }),
      'open',
    ],
  ] as const)('%s', (_, state, greeting, verdict) => {
    expect(judged(state, greeting)).toBe(verdict);
  });
});

it('accepts a node at a new address only once it has been admitted there', () => {
  const elsewhere = openingRecord('a1', { address: y });
  const moved = greetingOf({ origin: testNodeIdFromHexDigit('d'), start: 2 });

  expect(judged(stateOf([elsewhere], [y]), moved)).toBe('rejoin');
  expect(judged(stateOf([elsewhere, admission('a', 1)], [y]), moved)).toBe('open');
});
