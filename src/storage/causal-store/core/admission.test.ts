import { describe, expect, it, vi } from 'vitest';
import { limits } from '../limits.ts';
import {
  encodeHandshakeMessage,
  encodeHandshakeVerdict,
  encodeReplicaJoinRequest,
  replicaMessageKinds,
} from '../messages.ts';
import { ManuallySteppedReplicaNetwork } from '../testing/core-network.ts';
import { testNodeIdFromHexDigit } from '../testing/records.ts';
import type { IncomingSnapshot } from './events.ts';
import { IncrementalSnapshotScan } from './scan.ts';

const [here, there] = ['a:1', 'b:1'];
const restored = { judgement: 'restored', forgotten: undefined } as const;

/** Returns a replica that its peer told to rejoin and that has sent a join request with epoch 1. */
function joining(): ManuallySteppedReplicaNetwork {
  const network = new ManuallySteppedReplicaNetwork([here, there]);
  network.link(here, there);
  network.settle();
  const verdict = {
    judgement: 'restored',
    listed: true,
    presenceBy: undefined,
    bindingBy: undefined,
    forgotten: undefined,
  } as const;
  const payload = encodeHandshakeVerdict(verdict);
  network.do(here, { type: 'message', from: there, kind: replicaMessageKinds.verdict, payload });
  expect(network.messages.map(({ kind }) => kind)).toContain(replicaMessageKinds.join);
  return network;
}

/** Delivers a whole snapshot of the other replica. Returns whether this replica accepted it. */
function bring(network: ManuallySteppedReplicaNetwork, incoming: IncomingSnapshot): boolean {
  network.do(here, { type: 'snapshot-begins', incoming });
  if (!network.replica(here).isTaking(incoming)) return false;
  const scan = new IncrementalSnapshotScan(network.replica(there).ledger.state);
  for (let chunk = scan.next(); chunk !== undefined; chunk = scan.next()) {
    network.do(here, { type: 'snapshot-chunk', incoming, chunk });
  }
  network.sync(here);
  return true;
}

const originOf = (network: ManuallySteppedReplicaNetwork): string =>
  network.replica(here).ledger.own.origin;

describe('a joining replica', () => {
  it('a joiner takes a new origin when it receives the full snapshot that it requested', () => {
    const network = joining();
    const before = originOf(network);
    expect(bring(network, { from: there, epoch: 1, isWhole: true })).toBe(true);
    expect(originOf(network)).not.toBe(before);
  });

  it.each([
    ['is incremental, despite a matching epoch', { from: there, epoch: 1, isWhole: false }],
    ['has an epoch it never requested', { from: there, epoch: 2, isWhole: true }],
    ['comes from a peer it did not ask', { from: 'c:1', epoch: 1, isWhole: true }],
  ])('a joiner rejects a snapshot that %s', (_, incoming) => {
    expect(bring(joining(), incoming)).toBe(false);
  });
});

it('a replica rejects a full snapshot that it did not request', () => {
  const network = new ManuallySteppedReplicaNetwork([here, there]);
  network.link(here, there);
  network.settle();
  expect(bring(network, { from: there, epoch: 1, isWhole: true })).toBe(false);
});

it('a joining replica tries the next peer when its join request times out', () => {
  const others = ['b:1', 'c:1', 'd:1'];
  const network = new ManuallySteppedReplicaNetwork([here, ...others]);
  for (const other of others) network.link(here, other);
  network.settle();
  const verdict = { ...restored, listed: true, presenceBy: undefined, bindingBy: undefined };
  const payload = encodeHandshakeVerdict(verdict);
  for (const from of others)
    network.do(here, { type: 'message', from, kind: replicaMessageKinds.verdict, payload });
  for (let times = 0; times < 3; times++) network.wait(limits.joinMs + 1);
  const asked = network.messages.filter(
    ({ from, kind }) => from === here && kind === replicaMessageKinds.join,
  );
  expect(asked.map(({ to }) => to)).toEqual([...others, 'b:1']);
});

it('a replica admits no joiner while a connected peer reports it as removed', () => {
  const network = new ManuallySteppedReplicaNetwork([here, there]);
  network.link(here, there);
  network.settle();
  const fenced = {
    judgement: 'fenced',
    listed: false,
    presenceBy: undefined,
    bindingBy: undefined,
  } as const;
  const payload = encodeHandshakeVerdict({ ...fenced, forgotten: undefined });
  network.do(here, { type: 'message', from: there, kind: replicaMessageKinds.verdict, payload });
  expect(joinedBy(network, 'c:1')).toBe(false);
  network.do(here, { type: 'peer-down', address: there });
  expect(joinedBy(network, 'c:1')).toBe(true);
});

it('a replica that was never admitted does not admit a member that does not know it', () => {
  const network = new ManuallySteppedReplicaNetwork([here, there]);
  network.link(here, there);
  network.settle();
  const { ledger, exchange } = network.replica(here);
  expect(exchange.peer(there)?.judgement).toBe('open');
  const verdict = {
    judgement: 'rejoin',
    listed: true,
    presenceBy: undefined,
    bindingBy: undefined,
  } as const;
  const said = encodeHandshakeVerdict({ ...verdict, forgotten: undefined });
  network.do(here, { type: 'message', from: there, kind: replicaMessageKinds.verdict, payload: said });
  const before = ledger.ownSequence;
  const payload = encodeReplicaJoinRequest({ epoch: 1, node: testNodeIdFromHexDigit('c') });
  network.do(here, { type: 'message', from: there, kind: replicaMessageKinds.join, payload });
  expect(ledger.ownSequence).toBe(before);
});

it('a replica admits no joiner while it is already sending two snapshots', () => {
  const network = new ManuallySteppedReplicaNetwork([here]);
  expect(joinedBy(network, 'c:1')).toBe(true);
  network.sync(here);
  expect(joinedBy(network, 'd:1')).toBe(true);
  network.sync(here);
  expect(joinedBy(network, 'e:1')).toBe(false);
});

/** Sends a join request from an unknown node and returns whether it was admitted. */
function joinedBy(network: ManuallySteppedReplicaNetwork, stranger: string): boolean {
  const { ledger } = network.replica(here);
  const before = ledger.ownSequence;
  const node = testNodeIdFromHexDigit(stranger.slice(0, 1));
  const greeting = { group: 0, address: stranger, node, start: 1, origin: node, applied: new Map() };
  const { greet, join } = replicaMessageKinds;
  network.do(here, { type: 'peer-up', address: stranger });
  network.do(here, {
    type: 'message',
    from: stranger,
    kind: greet,
    payload: encodeHandshakeMessage(greeting),
  });
  network.do(here, {
    type: 'message',
    from: stranger,
    kind: join,
    payload: encodeReplicaJoinRequest({ epoch: 1, node }),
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
    ledger.state.members.found([here, ...Array.from({ length: members - 1 }, (_, index) => `m${index}:1`)]);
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
  const peer = () => network.replica(here).exchange.peer(there);
  const removes = { type: 'view-change', change: { id: 1, address: there, present: false } } as const;
  network.do(here, removes);
  network.sync(here);
  network.do(here, { ...removes, change: { id: 2, address: there, present: true } });
  network.sync(here);
  expect(peer()?.judgement).toBe('rejoin');
  // The operator's removal is not yet durable when the join request arrives.
  network.do(here, { ...removes, change: { id: 3, address: there, present: false } });
  const payload = encodeReplicaJoinRequest({ epoch: 1, node: testNodeIdFromHexDigit('c') });
  network.do(here, { type: 'message', from: there, kind: replicaMessageKinds.join, payload });
  network.sync(here);
  expect(network.replica(here).view(network.nowMs)).toEqual([here]);
  const origin = peer()?.lastOrigin as string;
  const greeting = encodeHandshakeMessage({
    group: 0,
    address: there,
    node: testNodeIdFromHexDigit('c'),
    start: 1,
    origin,
    applied: new Map(),
  });
  network.do(here, { type: 'message', from: there, kind: replicaMessageKinds.greet, payload: greeting });
  expect(peer()?.judgement).toBe('fenced');
});

it('a replica repeats its handshake each time that it regains a record which a peer reported lost', () => {
  const holders = ['c:1', 'd:1'];
  const network = new ManuallySteppedReplicaNetwork([here, there, ...holders]);
  network.link(here, there);
  network.settle();
  // From now on the peer ignores all messages, among them the join requests.
  network.do(there, { type: 'peer-down', address: here });
  const deliver = vi.spyOn(network, 'deliver');

  for (const holder of holders) {
    const forgotten = { origin: network.replica(holder).ledger.own.origin, sequence: 1 };
    const payload = encodeHandshakeVerdict({ ...restored, listed: true, forgotten });
    network.do(here, { type: 'message', from: there, kind: replicaMessageKinds.verdict, payload });
    deliver.mockClear();
    network.link(here, holder);
    network.settle();

    network.wait(limits.joinMs);
    network.settle();
    const sent = deliver.mock.calls.flat().filter(({ to }) => to === there);
    expect(sent.filter(({ kind }) => kind === replicaMessageKinds.greet)).toHaveLength(1);
  }
});
