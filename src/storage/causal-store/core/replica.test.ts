import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { encodeBatch, encodePull, replicaMessageKinds } from '../messages.ts';
import { ManuallySteppedReplicaNetwork } from '../testing/core-network.ts';
import {
  parseRecordIdListShorthand,
  testNodeIdFromHexDigit,
  testWriteRecord,
  toEncodedRecord,
} from '../testing/records.ts';
import type { StoreRecord } from './data/record.ts';
import { SnapshotScan } from './snapshots/scan.ts';
import { emptyStagedSnapshot, stageSnapshotChunk } from './snapshots/staged.ts';

const a = 'a:1';
const b = 'b:1';

function linked(): ManuallySteppedReplicaNetwork {
  const network = new ManuallySteppedReplicaNetwork([a, b]);
  network.link(a, b);
  network.settle();
  // Both replicas have accepted each other's handshake, so they now pull records.
  network.wait(1);
  network.settle();
  return network;
}

function put(network: ManuallySteppedReplicaNetwork, at: string, value: string, copies = 1): void {
  network.do(at, {
    type: 'request',
    request: { kind: 'put', id: value, key: 'k', value, token: [], copies },
  });
}

function valueAt(network: ManuallySteppedReplicaNetwork, at: string): string | undefined {
  return network.replica(at).ledger.state.table.get('k')?.value;
}

/** Delivers records from a peer in the epoch of the latest pull. */
function say(
  network: ManuallySteppedReplicaNetwork,
  from: string,
  to: string,
  records: readonly StoreRecord[],
): void {
  const { epoch } = network.replica(to).parts.peers.get(from).receiving;
  const bytes = records.map((record) => toEncodedRecord(record).bytes);
  const payload = encodeBatch({ epoch, wantsAck: false, records: bytes });
  network.deliver({ from, to, kind: replicaMessageKinds.records, payload });
}

describe('a write', () => {
  it('a write is acknowledged, visible and replicated only once it is durable', () => {
    const network = linked();
    put(network, a, '1');
    expect(network.answers.has('1')).toBe(false);
    expect(valueAt(network, a)).toBeUndefined();
    expect(network.pump(a, b)).toBeUndefined();
    network.sync(a);
    expect(network.answers.get('1')).toMatchObject({ kind: 'created' });
    expect(valueAt(network, a)).toBe('1');
    expect(network.pump(a, b)).toBeDefined();
  });

  it('a write with two copies is sent at once and confirmed when both disks have it', () => {
    const network = linked();
    put(network, a, '1', 2);
    const message = network.pump(a, b);
    if (message !== undefined) network.deliver(message);
    // The write is only in b's memory, so it is neither confirmed nor visible there.
    expect(network.messages.filter(({ kind }) => kind === replicaMessageKinds.ack)).toEqual([]);
    expect(valueAt(network, b)).toBeUndefined();
    network.sync(a);
    expect(network.answers.has('1')).toBe(false);
    network.settle();
    expect(network.answers.get('1')).toMatchObject({ kind: 'created', isReplicated: true });
  });

  it('a write is confirmed only when it is durable on the peer, not when it is received', () => {
    const network = linked();
    for (const value of ['1', '2']) {
      put(network, a, value, 2);
      const message = network.pump(a, b);
      if (message !== undefined) network.deliver(message);
    }
    network.sync(a);
    // b has made one of its two received writes durable.
    network.do(b, { type: 'durable', appends: 1 });
    for (const message of network.messages.splice(0)) network.deliver(message);
    expect(network.answers.get('1')).toMatchObject({ kind: 'created', isReplicated: true });
    expect(network.answers.has('2')).toBe(false);
  });

  it('a write is reported as unreplicated when no peer confirms it before the timeout', () => {
    const network = new ManuallySteppedReplicaNetwork([a, b]);
    network.wait(limits.firstContactMs);
    put(network, a, '1', 2);
    network.sync(a);
    network.wait(limits.copiesWaitMs - 1);
    expect(network.answers.has('1')).toBe(false);
    network.wait(1);
    expect(network.answers.get('1')).toMatchObject({ kind: 'created', isReplicated: false });
  });

  it('a write is refused while the disk is full, but reads succeed', () => {
    const network = linked();
    network.do(a, { type: 'disk', refusing: 'full' });
    put(network, a, '1');
    expect(network.answers.get('1')).toEqual({ kind: 'refused', why: 'full' });
    network.do(a, { type: 'request', request: { kind: 'get', id: 'get', key: 'k', token: [] } });
    expect(network.answers.get('get')).toMatchObject({ kind: 'absent' });
    network.do(a, { type: 'disk', refusing: undefined });
    put(network, a, '2');
    network.sync(a);
    expect(network.answers.get('2')).toMatchObject({ kind: 'created' });
  });
});

it('a waiting read, unlike a delete, proceeds when its token becomes durable on a full disk', () => {
  const network = linked();
  const ask = (kind: 'get' | 'delete', token: string): void => {
    network.do(b, {
      type: 'request',
      request: { kind, id: kind, key: 'k', token: parseRecordIdListShorthand(token) },
    });
  };
  say(network, a, b, [testWriteRecord('c1')]);
  ask('get', 'c1');
  ask('delete', 'c1');
  network.do(b, { type: 'disk', refusing: 'full' });
  network.sync(b);
  expect(network.answers.get('get')).toMatchObject({ kind: 'found' });
  expect(network.answers.has('delete')).toBe(false);
});

it('discards the acknowledgements of a disconnected peer when it continues as a new node', () => {
  const network = linked();
  for (let count = 0; count < 20; count++) {
    put(network, a, String(count), 2);
    network.settle();
  }
  expect(network.replica(a).parts.peers.get(b).sending.ackReceived).toBeGreaterThan(10);
  network.do(a, { type: 'peer-down', address: b });
  network.replica(a).parts.peers.get(b).onOwnRenewal();
  expect(network.replica(a).parts.recordSender.copiesOf(2)).toBe(1);
});

it('a replica whose greeting arrives late is accepted, and keeps its identity', () => {
  const c = 'c:1';
  const network = new ManuallySteppedReplicaNetwork([a, b, c]);
  network.link(a, c);
  network.link(b, c);
  network.settle();
  rest(network, 6);
  network.link(a, b);
  const isLate = (message: { from: string; to: string }): boolean => message.from === a && message.to === b;
  const late = network.messages.filter(isLate);
  network.messages.splice(0, Infinity, ...network.messages.filter((message) => !isLate(message)));
  network.settle();
  // Replica a reports that it has applied c's write, and b receives that progress report through c.
  put(network, c, '1');
  rest(network, 9);
  const { origin } = network.replica(a).ledger.own;
  for (const message of late) network.deliver(message);
  rest(network, 2);
  expect(network.replica(b).parts.peers.get(a).handshake.verdictSent).toBe('open');
  expect(network.replica(a).ledger.own.origin).toBe(origin);
});

it('repeats in a snapshot the writes that it has sent to a peer, which may have dropped them', () => {
  const network = linked();
  put(network, a, '1');
  network.sync(a);
  expect(network.pump(a, b)).toBeDefined();

  const [{ scan }] = network.replica(a).step({ type: 'peer-behind', address: b, nowMs: 1, wallMs: 1 });

  const staged = emptyStagedSnapshot();
  stageSnapshotChunk(staged, scan.next());
  expect(staged.writes).toMatchObject([{ value: '1' }]);
});

/** Advances the clock by `seconds`, delivering all messages. */
function rest(network: ManuallySteppedReplicaNetwork, seconds: number): void {
  for (let second = 0; second < seconds; second++) {
    network.wait(1_000);
    network.settle();
  }
}

describe('a write during snapshot installation', () => {
  function installing(): ManuallySteppedReplicaNetwork {
    const network = linked();
    const { epoch } = network.replica(a).parts.peers.get(b).receiving;
    const incoming = { from: b, epoch, isWhole: false };
    network.do(a, { type: 'snapshot-begins', incoming });
    const scan = new SnapshotScan(network.replica(b).ledger.state);
    for (let chunk = scan.next(); chunk !== undefined; chunk = scan.next()) {
      network.do(a, { type: 'snapshot-chunk', incoming, chunk });
    }
    expect(network.replica(a).ledger.isInstalling).toBe(true);
    put(network, a, '1');
    return network;
  }

  it('a write waits for a snapshot installation beyond the causal wait timeout', () => {
    const network = installing();
    network.wait(limits.durableWaitMs - 1);
    expect(network.answers.has('1')).toBe(false);
    network.sync(a);
    network.sync(a);
    expect(network.answers.get('1')).toMatchObject({ kind: 'created' });
  });

  it('a write during snapshot installation is refused as busy when the disk is too slow', () => {
    const network = installing();
    network.wait(limits.durableWaitMs);
    expect(network.answers.get('1')).toEqual({ kind: 'refused', why: 'busy' });
  });
});

describe('a network partition', () => {
  it('a partition ends the epoch: late records are ignored and pulled again after the healing delay', () => {
    const network = linked();
    put(network, a, '1');
    network.sync(a);
    const late = network.pump(a, b);
    network.wait(limits.cutMs);
    network.do(b, { type: 'peer-silent', address: a, silentMs: limits.cutMs });
    if (late !== undefined) network.deliver(late);
    network.wait(1);
    network.do(b, { type: 'peer-heard', address: a });
    if (late !== undefined) network.deliver(late);
    network.settle();
    expect(valueAt(network, b)).toBeUndefined();
    const { healPeriodsMin, healPeriodsMax, antiEntropyMs } = limits;
    network.wait(healPeriodsMin * antiEntropyMs - 1);
    network.settle();
    expect(valueAt(network, b)).toBeUndefined();
    network.wait((healPeriodsMax - healPeriodsMin) * antiEntropyMs + 1);
    network.settle();
    expect(valueAt(network, b)).toBe('1');
  });

  it('a partition causes no healing delay when the peer returns as a new incarnation', () => {
    const network = linked();
    network.do(b, { type: 'peer-down', address: a });
    network.wait(10_000);
    const restarted = new ManuallySteppedReplicaNetwork([a], 100);
    const greetings = restarted.messages;
    restarted.do(a, { type: 'peer-up', address: b, startStamp: 0 });
    network.do(b, { type: 'peer-up', address: a, startStamp: 0 });
    network.messages.length = 0;
    for (const { kind, payload } of greetings) network.deliver({ from: a, to: b, kind, payload });
    // This is a different node, so its records are not accepted until it joins. The pull delay that follows a
    // network partition does not apply.
    expect(network.replica(b).parts.peers.get(a).receiving.state).toBe('stopped');
  });
});

describe('a message from a peer', () => {
  it('a peer message is accepted only in the epoch of the latest pull', () => {
    const network = linked();
    const { epoch } = network.replica(b).parts.peers.get(a).receiving;
    const record = toEncodedRecord(testWriteRecord('c1')).bytes;
    for (const [other, isTaken] of [
      [epoch - 1, false],
      [epoch + 1, false],
      [epoch, true],
    ] as const) {
      const payload = encodeBatch({ epoch: other, wantsAck: false, records: [record] });
      network.deliver({ from: a, to: b, kind: replicaMessageKinds.records, payload });
      network.sync(b);
      expect(valueAt(network, b) !== undefined).toBe(isTaken);
    }
  });

  it('a peer message has no effect when it is delivered again', () => {
    const network = linked();
    const records = [testWriteRecord('c1'), testWriteRecord('c2', { value: '"two"' })];
    say(network, a, b, records);
    network.sync(b);
    const { applied } = network.replica(b).ledger.state;
    const before = new Map(applied);
    say(network, a, b, records);
    say(network, a, b, records.toReversed());
    expect(network.undurable.get(b)).toBe(0);
    expect(applied).toEqual(before);
  });

  it('a peer message is applied only once its dependencies have arrived and are durable', () => {
    const network = linked();
    say(network, a, b, [testWriteRecord('d1', { after: 'c1', key: 'late' })]);
    network.sync(b);
    expect(
      network.replica(b).ledger.state.covers({ origin: testNodeIdFromHexDigit('d'), sequence: 1 }),
    ).toBe(false);
    say(network, a, b, [testWriteRecord('c1')]);
    expect(network.replica(b).ledger.state.table.get('late')).toBeUndefined();
    network.sync(b);
    expect(network.replica(b).ledger.state.table.get('late')).toBeDefined();
  });

  it.each([
    ['a record of another group', [testWriteRecord('c1', { group: 3 })]],
    ['of an unknown kind', []],
  ])('disconnects a peer whose message is %s', (_, records) => {
    const network = linked();
    if (records.length > 0) say(network, a, b, records);
    else network.deliver({ from: a, to: b, kind: 99, payload: Buffer.alloc(0) });
    expect(network.cutOff).toEqual([{ at: b, peer: a }]);
    expect(network.reports.at(-1)).toMatchObject({ type: 'peer-garbage', peer: a });
  });

  it('a peer message is refused with a rate-limited warning when its stamp is far in the future', () => {
    const network = linked();
    const stampMax = network.replica(b).ledger.state.stampMax;
    say(network, a, b, [testWriteRecord('c1', { stamp: 2 ** 52 })]);
    network.sync(b);
    expect(network.reports.at(-1)).toMatchObject({ type: 'stamp-refused', peer: a });
    const said = (): number => network.reports.filter(({ type }) => type === 'stamp-refused').length;
    say(network, a, b, [testWriteRecord('c1', { stamp: 2 ** 52 })]);
    expect(said()).toBe(1);
    network.nowMs += limits.warnEveryMs;
    say(network, a, b, [testWriteRecord('c1', { stamp: 2 ** 52 })]);
    expect(said()).toBe(2);
    expect(network.replica(b).ledger.state.stampMax).toBe(stampMax);
  });

  it('a peer that pulls receives the missing records in a single batch', () => {
    const network = linked();
    say(network, b, a, [testWriteRecord('c1'), testWriteRecord('d1', { after: 'c1' })]);
    network.sync(a);
    const payload = encodePull({
      epoch: 77,
      accepted: network.replica(b).ledger.state.applied,
    });
    network.deliver({ from: b, to: a, kind: replicaMessageKinds.pull, payload });
    const message = network.pump(a, b);
    expect(message).toBeDefined();
    expect(
      Buffer.from(message?.payload ?? [])
        .subarray(0, 2)
        .toString('hex'),
    ).toBe('4d00');
    expect(network.pump(a, b)).toBeUndefined();
  });
});

it('pulls from every peer about every three seconds', () => {
  const network = linked();
  const asked = (): number =>
    network.reports.filter(({ type, at }) => type === 'exchange' && at === a).length;
  const before = asked();
  for (let second = 0; second < 30; second++) {
    network.wait(1_000);
    network.settle();
  }
  expect(asked() - before).toBeGreaterThanOrEqual(7);
  expect(asked() - before).toBeLessThanOrEqual(13);
});

it('stops writing claims a few rounds after the last write', () => {
  const network = linked();
  put(network, a, '1');
  for (let second = 0; second < 10; second++) {
    network.wait(1_000);
    network.settle();
  }
  const before = network.replica(b).ledger.state.applied;
  const rested = new Map(before);
  for (let second = 0; second < 30; second++) {
    network.wait(1_000);
    network.settle();
  }
  expect(network.replica(b).ledger.state.applied).toEqual(rested);
  expect(network.replica(a).ledger.state.applied).toEqual(rested);
  expect(network.replica(a).ledger.delivery.log.start).toBeGreaterThan(0);
});
