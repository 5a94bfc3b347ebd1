import { describe, expect, it } from 'vitest';
import { limits } from '../../limits.ts';
import { encodeGreeting, encodeJoinRequest, encodeVerdict, replicaMessageKinds } from '../../messages.ts';
import { ManuallySteppedReplicaNetwork } from '../../testing/core-network.ts';
import { testNodeIdFromHexDigit } from '../../testing/records.ts';

const [here, there] = ['a:1', 'b:1'];

function linkedTo(others) {
  const network = new ManuallySteppedReplicaNetwork([here, ...others]);
  for (const other of others) network.link(here, other);
  network.settle();
  return network;
}

function judge(network, from, verdict) {
  const payload = encodeVerdict({ verdict });
  network.do(here, { type: 'message', from, kind: replicaMessageKinds.verdict, payload });
}

describe('a whole snapshot', () => {
  function isTaken(changes) {
    const network = linkedTo([there]);
    network.wait(1);
    const { epoch } = network.replica(here).parts.peers.get(there).receiving;
    const incoming = { from: there, epoch, isWhole: true, ...changes };
    network.do(here, { type: 'snapshot-begins', incoming });
    return network.replica(here).parts.snapshotReceiver.isIncoming(incoming);
  }

  it('is taken as the response to a pull', () => expect(isTaken({})).toBe(true));
  it('is refused with another epoch', () => expect(isTaken({ epoch: 99 })).toBe(false));
  it('is refused from a stranger', () => expect(isTaken({ from: 'c:1' })).toBe(false));
});

it('a replica asks every peer that does not know it, and repeats that until it is admitted', () => {
  const others = ['b:1', 'c:1', 'd:1'];
  const network = linkedTo(others);

  for (const from of others) judge(network, from, 'rejoin');
  judge(network, 'c:1', 'open');
  network.wait(limits.joinMs + 1);

  const asked = network.messages.filter(({ kind }) => kind === replicaMessageKinds.join);
  expect(asked.map(({ to }) => to)).toEqual([...others, 'b:1', 'd:1']);
});

it('a replica does not admit a member again', () => {
  const network = linkedTo([there]);
  const { ledger } = network.replica(here);
  const before = ledger.ownSequence;

  const payload = encodeJoinRequest({ node: testNodeIdFromHexDigit('c') });
  network.do(here, { type: 'message', from: there, kind: replicaMessageKinds.join, payload });

  expect(ledger.ownSequence).toBe(before);
});

/** Sends a join request from an unknown node and returns whether it was admitted. */
function joinedBy(network: ManuallySteppedReplicaNetwork, stranger: string): boolean {
  const { ledger } = network.replica(here);
  const before = ledger.ownSequence;
  const node = testNodeIdFromHexDigit(stranger.slice(0, 1));
  const greeting = { group: 0, address: stranger, node, start: 1, origin: node, applied: new Map() };
  const { greet, join } = replicaMessageKinds;
  network.do(here, { type: 'peer-up', address: stranger, startStamp: 0 });
  network.do(here, {
    type: 'message',
    from: stranger,
    kind: greet,
    payload: encodeGreeting(greeting),
  });
  network.do(here, {
    type: 'message',
    from: stranger,
    kind: join,
    payload: encodeJoinRequest({ node }),
  });
  return ledger.ownSequence > before;
}

describe('a join request from an unknown node', () => {
  const stranger = 'c:1';

  /**
   * Sends a join request from an unknown node to a replica with this many members. Returns the outcome and
   * the reported refusals.
   */
  function asked(members: number) {
    const network = new ManuallySteppedReplicaNetwork([here]);
    const { ledger } = network.replica(here);
    ledger.state.members.addInitial([
      here,
      ...Array.from({ length: members - 1 }, (_, index) => `m${index}:1`),
    ]);
    const isIn = joinedBy(network, stranger);
    return { isIn, refusals: network.reports.filter(({ type }) => type === 'join-refused') };
  }
  it('an unknown node is admitted below the member limit', () => {
    expect(asked(limits.membersMax - 1)).toEqual({ isIn: true, refusals: [] });
  });

  it('an unknown node is refused and reported at the member limit', () => {
    const { membersMax } = limits;
    const refusals = [{ type: 'join-refused', at: here, peer: stranger, membersMax }];
    expect(asked(membersMax)).toEqual({ isIn: false, refusals });
  });
});

it('a join in progress does not undo a concurrent removal by an operator', () => {
  const network = new ManuallySteppedReplicaNetwork([here, there]);
  network.link(here, there);
  network.settle();
  const peer = () => network.replica(here).parts.peers.get(there);
  const removes = { type: 'view-change', change: { id: 1, address: there, present: false } } as const;
  network.do(here, removes);
  network.sync(here);
  network.do(here, { ...removes, change: { id: 2, address: there, present: true } });
  network.sync(here);
  expect(peer()?.handshake.verdictSent).toBe('rejoin');
  // The operator's removal is not yet durable when the join request arrives.
  network.do(here, { ...removes, change: { id: 3, address: there, present: false } });
  const payload = encodeJoinRequest({ node: testNodeIdFromHexDigit('c') });
  network.do(here, { type: 'message', from: there, kind: replicaMessageKinds.join, payload });
  network.sync(here);
  expect(network.replica(here).view(network.nowMs)).toEqual([here]);
  const origin = peer()?.handshake.greeting.origin as string;
  const greeting = encodeGreeting({
    group: 0,
    address: there,
    node: testNodeIdFromHexDigit('c'),
    start: 1,
    origin,
    applied: new Map(),
  });
  network.do(here, { type: 'message', from: there, kind: replicaMessageKinds.greet, payload: greeting });
  expect(peer()?.handshake.verdictSent).toBe('fenced');
});
