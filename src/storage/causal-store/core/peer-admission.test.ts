import { describe, expect, it } from 'vitest';
import type { HandshakeVerdict, HandshakeVerdictMessage, PeerHandshakeMessage } from '../messages.ts';
import {
  incarnationStartRecord,
  memberChangeRecord,
  parseRecordIdShorthand,
  parseVersionVector,
  testNodeIdFromHexDigit,
  testReplicaProgressRecord,
} from '../testing/records.ts';
import { PeerState } from './peer.ts';
import {
  buildHandshakeVerdict,
  decidePeerAdmission,
  findRecordLostByPeer,
  mustReplicaRejoinCluster,
} from './peer-admission.ts';
import type { StoreRecord } from './record.ts';
import { State } from './state.ts';

const x = 'x:1';
const y = 'y:1';

function stateOf(records: readonly StoreRecord[], list: readonly string[] = [x, y]): State {
  const state = new State();
  state.members.found(list);
  for (const record of records) state.apply(record);
  return state;
}

function greetingOf(greeting: Partial<PeerHandshakeMessage> = {}): PeerHandshakeMessage {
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

function judged(
  state: State,
  greeting: PeerHandshakeMessage | undefined,
  there: readonly string[] = [],
): HandshakeVerdict {
  const peer = new PeerState(x);
  peer.greeting = greeting;
  peer.forgotten = greeting === undefined ? undefined : findRecordLostByPeer(state, greeting);
  return decidePeerAdmission({ state, group: 0 }, peer, (address) => there.includes(address));
}

const opened = incarnationStartRecord('a1', { address: x });
const removed = memberChangeRecord('b2', {
  address: x,
  present: false,
  who: testNodeIdFromHexDigit('a'),
  stamp: 50,
});
const other = greetingOf({ node: testNodeIdFromHexDigit('c'), origin: testNodeIdFromHexDigit('c') });

describe('the judgement of a greeting', () => {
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
    ['is fenced for the removed incarnation', stateOf([opened, removed]), greetingOf(), 'fenced'],
    [
      'is rejoin for a later incarnation of a removed node',
      stateOf([opened, removed]),
      greetingOf({ origin: testNodeIdFromHexDigit('d') }),
      'rejoin',
    ],
    [
      'is fenced for a node admitted while its address was removed',
      stateOf([
        opened,
        removed,
        memberChangeRecord('b4', {
          address: x,
          present: true,
          who: testNodeIdFromHexDigit('c'),
          rebinds: true,
          stamp: 60,
        }),
      ]),
      other,
      'fenced',
    ],
    [
      'is rejoin once a node admitted at a removed address restarts',
      stateOf([
        opened,
        removed,
        memberChangeRecord('b4', {
          address: x,
          present: true,
          who: testNodeIdFromHexDigit('c'),
          rebinds: true,
          stamp: 60,
        }),
        incarnationStartRecord('c1', { address: x, node: testNodeIdFromHexDigit('c'), stamp: 61 }),
      ]),
      greetingOf({ node: testNodeIdFromHexDigit('c'), origin: testNodeIdFromHexDigit('d'), start: 2 }),
      'rejoin',
    ],
    [
      'is rejoin once a removed node restarts, although none of its records is known',
      stateOf([removed]),
      greetingOf({ origin: testNodeIdFromHexDigit('d'), start: 2 }),
      'rejoin',
    ],
    [
      'is rejoin once a removed address is re-added',
      stateOf([opened, removed, memberChangeRecord('b3', { address: x, present: true, stamp: 51 })]),
      greetingOf(),
      'rejoin',
    ],
    [
      'is restored for a node that has less than it claimed',
      stateOf([opened, testReplicaProgressRecord('a4', 'b1')]),
      greetingOf({ applied: parseVersionVector('a3 b1') }),
      'restored',
    ],
    [
      'is open for a node that has all that it claimed',
      stateOf([opened, testReplicaProgressRecord('a4', 'b1')]),
      greetingOf({ applied: parseVersionVector('a4 b1') }),
      'open',
    ],
    [
      'is restored for a node that lacks the claims of its previous incarnation',
      stateOf([
        opened,
        testReplicaProgressRecord('a4', 'b1'),
        incarnationStartRecord('d1', { address: x, node: testNodeIdFromHexDigit('a'), start: 2 }),
      ]),
      greetingOf({ origin: testNodeIdFromHexDigit('d'), start: 2, applied: parseVersionVector('a3 d1') }),
      'restored',
    ],
  ] as const)('%s', (_, state, greeting, judgement) => {
    expect(judged(state, greeting)).toBe(judgement);
  });
});

describe('a node that greets from a new address', () => {
  const elsewhere = stateOf([incarnationStartRecord('a1', { address: y })], [y]);
  const moved = greetingOf({
    origin: testNodeIdFromHexDigit('d'),
    start: 2,
    applied: parseVersionVector('a1 d1'),
  });

  it('a moved node is accepted when its old address is not connected', () => {
    expect(judged(elsewhere, moved)).toBe('open');
  });

  it('a moved node must rejoin when its old address is still connected, since one disk is a copy', () => {
    expect(judged(elsewhere, moved, [y])).toBe('rejoin');
  });

  it('a moved node is judged restored from a backup when it lacks what it claimed', () => {
    const claimed = stateOf(
      [incarnationStartRecord('a1', { address: y }), testReplicaProgressRecord('a2', 'b1')],
      [y],
    );
    expect(judged(claimed, moved)).toBe('restored');
  });

  it('a moved node is fenced when it was removed at the new address', () => {
    const out = memberChangeRecord('b2', {
      address: x,
      present: false,
      who: testNodeIdFromHexDigit('d'),
      stamp: 50,
    });
    expect(judged(stateOf([incarnationStartRecord('a1', { address: y }), out], [y]), moved)).toBe('fenced');
  });
});

const own = {
  node: testNodeIdFromHexDigit('a'),
  start: 1,
  origin: testNodeIdFromHexDigit('a'),
  address: x,
};
const letIn = memberChangeRecord('b5', {
  address: x,
  present: true,
  who: testNodeIdFromHexDigit('a'),
  stamp: 50,
});
const later = { rank: 2, stamp: 60, origin: testNodeIdFromHexDigit('c'), sequence: 1 };
const earlier = { ...later, stamp: 40 };
const knowsNothing = { listed: false, presenceBy: undefined, bindingBy: undefined, forgotten: undefined };

function verdict(
  judgement: HandshakeVerdict,
  rest: Partial<HandshakeVerdictMessage> = {},
): HandshakeVerdictMessage {
  const forgotten = undefined;
  return { judgement, listed: true, presenceBy: earlier, bindingBy: earlier, forgotten, ...rest };
}

function peerAt(address: string, judgement: HandshakeVerdict): PeerState {
  const peer = new PeerState(address);
  peer.judgement = judgement;
  peer.forgotten = parseRecordIdShorthand('a7');
  return peer;
}

describe('a verdict', () => {
  it.each([
    [
      'of restored forces a rejoin when it names no lost record',
      stateOf([letIn]),
      verdict('restored'),
      false,
      true,
    ],
    [
      'of restored is ignored by a replica that has the supposedly lost record',
      stateOf([letIn, testReplicaProgressRecord('a7', 'b1')]),
      verdict('restored', { forgotten: parseRecordIdShorthand('a7') }),
      false,
      false,
    ],
    [
      'of restored forces a rejoin of a replica that lacks the lost record',
      stateOf([letIn, testReplicaProgressRecord('a6', 'b1')]),
      verdict('restored', { forgotten: parseRecordIdShorthand('a7') }),
      false,
      true,
    ],
    ['of open causes no rejoin', stateOf([letIn]), verdict('open'), false, false],
    ['of fenced causes no rejoin', stateOf([letIn]), verdict('fenced'), false, false],
    ['of rejoin is obeyed by a non-member', stateOf([removed]), verdict('rejoin'), false, true],
    [
      'of rejoin is obeyed when another node is bound to the local address',
      stateOf([memberChangeRecord('b5', { address: x, present: true, who: testNodeIdFromHexDigit('c') })]),
      verdict('rejoin'),
      false,
      true,
    ],
    ['of rejoin is obeyed by a replica never admitted', stateOf([opened]), verdict('rejoin'), false, true],
    [
      'of rejoin is ignored when the local admission is newer than the peer knows',
      stateOf([letIn]),
      verdict('rejoin'),
      false,
      false,
    ],
    [
      'of rejoin is obeyed when the peer knows of a newer binding',
      stateOf([letIn]),
      verdict('rejoin', { bindingBy: later }),
      false,
      true,
    ],
    [
      'of rejoin is obeyed when the local admission has stayed unknown for too long',
      stateOf([letIn]),
      verdict('rejoin'),
      true,
      true,
    ],
    [
      'of rejoin is ignored when it is the peer that must be admitted',
      stateOf([opened, incarnationStartRecord('b1', { address: y })]),
      verdict('rejoin', knowsNothing),
      false,
      false,
    ],
  ] as const)('%s', (_, state, said, isLost, follows) => {
    expect(mustReplicaRejoinCluster(state, own, y, said, isLost)).toBe(follows);
  });

  it('a verdict includes the membership versions that it was based on', () => {
    const state = stateOf([letIn]);
    const { presence, binding } = state.members.get(x) ?? {};
    expect(buildHandshakeVerdict(state, peerAt(x, 'open'))).toEqual({
      judgement: 'open',
      forgotten: undefined,
      listed: true,
      presenceBy: presence?.by,
      bindingBy: binding?.by,
    });
    expect(buildHandshakeVerdict(state, peerAt('nobody:1', 'rejoin'))).toEqual({
      judgement: 'rejoin',
      ...knowsNothing,
    });
    expect(buildHandshakeVerdict(state, peerAt(x, 'restored')).forgotten).toEqual(
      parseRecordIdShorthand('a7'),
    );
  });
});

describe('a peer that has every record of another incarnation of its node', () => {
  const node = testNodeIdFromHexDigit('a');
  const startOf = (id, start, after) =>
    incarnationStartRecord(id, { address: x, node, start, stamp: 9, after });
  const applied = parseVersionVector('a1 b1 c1 d1');
  const greeting = greetingOf({ origin: testNodeIdFromHexDigit('c'), start: 2, applied });

  it.each([
    ['restored', 'was lost, and has a later start', startOf('b1', 3, 'a1')],
    ['restored', 'was lost, and wins the tie', startOf('d1', 2, 'a1')],
    ['open', 'was lost, and loses the tie', startOf('b1', 2, 'a1')],
    ['open', 'succeeds it while its old link is still up', startOf('d1', 3, 'a1 c1')],
  ])('is %s if that incarnation %s', (judgement, _, start) => {
    expect(judged(stateOf([opened, startOf('c1', 2, 'a1'), start]), greeting)).toBe(judgement);
  });

  it('is open while its own first record is on its way', () => {
    expect(judged(stateOf([opened]), greeting)).toBe('open');
  });
});
