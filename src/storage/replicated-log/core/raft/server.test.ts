import { describe, expect, it } from 'vitest';
import { limits } from '../../limits.ts';
import type { RaftMessage } from '../../messages.ts';
import {
  decodeMessageInFlight,
  ManuallySteppedRaftNetwork,
  type MessageInFlight,
} from '../../testing/core-network.ts';
import { formatRaftLogShorthand } from '../../testing/entries.ts';

const three = ['r1', 'r2', 'r3'];

/** Returns a network in which every replica knows r3 as the leader. */
function led(
  options?: ConstructorParameters<typeof ManuallySteppedRaftNetwork>[1],
): ManuallySteppedRaftNetwork {
  const network = ManuallySteppedRaftNetwork.ready(three, options);
  network.elect('r3');
  network.settle();
  return network;
}

function kindsOf(parcels: readonly MessageInFlight[]): (RaftMessage['kind'] | undefined)[] {
  return parcels.map((parcel) => decodeMessageInFlight(parcel)?.kind);
}

describe('a term', () => {
  it('a candidate that loses an election does not commit its uncommitted entries', () => {
    const five = [...three, 'r4', 'r5'];
    const network = ManuallySteppedRaftNetwork.ready(five, { buffers: { batchBytesMax: 1 } });
    network.elect('r5');
    network.settle();
    // Of the followers, only r1 has the entries x and y.
    for (const other of ['r2', 'r3', 'r4']) network.cut('r5', other);
    network.propose('r5', 'x');
    network.propose('r5', 'y');
    network.settle();
    expect(formatRaftLogShorthand(network.replica('r1').state.log)).toBe('1M 1x 1y');
    network.crash('r5');
    // r1 wins the pre-vote and becomes a candidate in term 2, but its vote requests are lost.
    network.stand('r1');
    while (network.replica('r1').state.term === 1) {
      for (const address of five) network.sync(address);
      network.deliver(network.parcels.shift() as MessageInFlight);
    }
    for (const other of ['r2', 'r3', 'r4']) network.cut('r1', other);
    // r2 gets the votes of the others in the same term.
    network.elect('r2');
    network.propose('r2', 'a');
    network.settle();
    expect([network.replica('r2').role, network.replica('r2').state.term]).toEqual(['leader', 2]);
    expect(network.replica('r1').state.term).toBe(2);
    network.link('r1', 'r2');
    network.settle();
    network.pass(200);
    expect([network.texts('r2'), network.texts('r1')]).toEqual([['a'], ['a']]);
  });

  it('a newer term makes the old leader step down and report its proposals as unknown', () => {
    const network = led();
    network.isolate('r3');
    network.elect('r2');
    network.settle();
    network.propose('r3', 'x');
    network.link('r3', 'r1');
    network.settle();
    expect([network.replica('r3').role, network.replica('r3').state.term]).toEqual(['follower', 2]);
    expect(network.answers.get('x')).toEqual({ kind: 'unknown' });
    expect(network.reports).toContainEqual(
      expect.objectContaining({ type: 'stepped-down', at: 'r3', term: 2 }),
    );
  });
});

describe('a vote', () => {
  it('a vote is sent only once it is durable', () => {
    const network = ManuallySteppedRaftNetwork.ready(three);
    network.stand('r3');
    while (kindsOf(network.parcels)[0] !== undefined) {
      const parcel = network.parcels.shift() as MessageInFlight;
      network.deliver(parcel);
      if (network.replica('r3').state.term === 1) break;
    }
    expect(network.replica('r3').state.ballot).toEqual({ term: 1, vote: 3 });
    // The candidate requests no votes until its own vote is durable.
    expect(network.take('r3', 'r1')).toEqual([]);
    network.sync('r3');
    const [request] = network.take('r3', 'r1') as [MessageInFlight];
    network.deliver(request);
    expect(network.take('r1', 'r3')).toEqual([]);
    network.sync('r1');
    expect(kindsOf(network.take('r1', 'r3'))).toEqual(['vote']);
  });
});

describe('a follower with a live leader', () => {
  it('a follower with a live leader ignores candidates, so the leader keeps its term', () => {
    const network = led();
    network.cut('r1', 'r3');
    network.stand('r1');
    network.settle();
    expect(network.replica('r1').role).toBe('candidate');
    expect(network.replica('r2').leader?.id).toBe(3);
    network.pass(5_000);
    expect([network.replica('r3').role, network.replica('r3').state.term]).toEqual(['leader', 1]);
  });

  it("followers start an election soon after the leader's link closes, highest id first", () => {
    const network = led();
    const { nowMs } = network;
    network.crash('r3');
    const [one = 0, two = 0] = ['r1', 'r2'].map((address) => network.replica(address).wakeAtMs);
    expect(two).toBeLessThan(one);
    expect(one - nowMs).toBeLessThanOrEqual(3 * limits.lostLeaderStepMs);
    network.pass(3 * limits.lostLeaderStepMs);
    expect(network.replica('r2').role).toBe('leader');
  });
});

describe('a leader', () => {
  it('a leader steps down without a quorum and reports pending proposals as unknown', () => {
    const network = led();
    network.isolate('r3');
    network.propose('r3', 'x');
    network.read('r3', 'read');
    network.pass(2 * limits.electionMs);
    expect(network.replica('r3').role).not.toBe('leader');
    expect(network.answers.get('x')).toEqual({ kind: 'unknown' });
    expect(network.answers.get('read')).toBe('not-leader');
    network.propose('r3', 'y');
    expect(network.answers.get('y')).toMatchObject({ kind: 'not-leader' });
  });

  it('a leader steps down after a process pause as long as the election timeout', () => {
    const network = led();
    network.do('r3', { type: 'paused', pausedMs: limits.electionMs - 1 });
    expect(network.replica('r3').role).toBe('leader');
    network.do('r3', { type: 'paused', pausedMs: limits.electionMs });
    expect(network.replica('r3').role).toBe('follower');
  });

  it('a leader commits alone in a single-replica cluster', () => {
    const network = ManuallySteppedRaftNetwork.ready(['r1']);
    network.elect('r1');
    network.propose('r1', 'x');
    expect(network.answers.get('x')).toBeUndefined();
    network.settle();
    expect(network.answers.get('x')).toMatchObject({ kind: 'applied', index: 2 });
    network.read('r1', 'read');
    expect(network.answers.get('read')).toBe('ready');
  });
});

describe('a snapshot from the leader', () => {
  /** Returns a network in which r1 lacks entries that r3 has already compacted. */
  function lagging(): ManuallySteppedRaftNetwork {
    const network = led({ buffers: { trailingEntriesMax: 0 } });
    network.isolate('r1');
    for (const text of ['a', 'b', 'c']) network.propose('r3', text);
    network.settle();
    network.shorten('r3');
    return network;
  }

  it("a leader's snapshot replaces the log, and later entries are appended after it", () => {
    const network = lagging();
    network.link('r1', 'r3');
    network.propose('r3', 'd');
    network.pass(300);
    expect(network.texts('r1')).toEqual(['a', 'b', 'c', 'd']);
    expect(network.replica('r1').state.log.base.index).toBe(4);
    network.crash('r1');
    network.start('r1');
    expect(network.texts('r1')).toEqual(['a', 'b', 'c']);
  });

  it("a leader's snapshot blocks appends until it is durable", () => {
    const network = lagging();
    network.link('r1', 'r3');
    const [snapshot] = network.take('r3', 'r1') as [MessageInFlight];
    expect(snapshot.type).toBe('snapshot');
    network.deliver(snapshot);
    network.propose('r3', 'd');
    network.wake('r3');
    for (const parcel of network.take('r3', 'r1')) network.deliver(parcel);
    expect(network.replica('r1').state.log.lastIndex).toBe(4);
    network.sync('r1');
    network.pass(300);
    expect(network.texts('r1')).toEqual(['a', 'b', 'c', 'd']);
  });

  /**
   * Returns a network in which r1 saves a snapshot, while `count` appends are on their way to it. A late
   * acknowledgement has ended the leader's probing, so the leader will not repeat them.
   */
  function savingWithAppendsInFlight(count: number): ManuallySteppedRaftNetwork {
    const network = led({ buffers: { trailingEntriesMax: 0 } });
    network.propose('r3', 'a');
    for (const parcel of network.take('r3', 'r1')) network.deliver(parcel);
    network.sync('r1');
    const lateAcknowledgements = network.take('r1', 'r3');

    network.cut('r1', 'r3');
    network.settle();
    network.shorten('r3');
    network.propose('r3', 'b');
    network.settle();
    network.link('r1', 'r3');
    for (const snapshot of network.take('r3', 'r1')) network.deliver(snapshot);

    for (const parcel of lateAcknowledgements) network.deliver(parcel);
    for (let index = 0; index < count; index++) network.propose('r3', `c${index}`);
    return network;
  }

  it.each([1, 2 * limits.messagesInFlightMax])(
    'a follower catches up after %i appends that arrive while it saves a snapshot',
    (count) => {
      const network = savingWithAppendsInFlight(count);
      for (const parcel of network.take('r3', 'r1')) network.deliver(parcel);

      network.pass(300);
      expect(network.texts('r1')).toHaveLength(2 + count);
    },
  );

  it('a follower catches up although its disk was full when it had saved a snapshot', () => {
    const count = 2 * limits.messagesInFlightMax;
    const network = savingWithAppendsInFlight(count);
    network.wake('r1');
    const records = network.disk('r1').undurable;
    network.do('r1', { type: 'disk', refusing: 'full' });

    // Each read causes a heartbeat, whose response waits for the disk.
    for (let read = 0; read < limits.promisesMax; read++) network.read('r3', read);
    for (const parcel of network.take('r3', 'r1')) network.deliver(parcel);
    network.shorten('r1');
    network.do('r1', { type: 'snapshot-saved' });

    network.do('r1', { type: 'disk', refusing: undefined });
    network.do('r1', { type: 'durable', records });
    network.pass(5_000);
    expect(network.texts('r1')).toHaveLength(2 + count);
  });

  /**
   * The follower may have acknowledged the later entries, and a quorum may depend on that (Raft, figure 13,
   * step 6).
   */
  it("a leader's snapshot keeps the later entries that the follower's log already has", () => {
    const network = led();
    network.isolate('r2');
    for (const text of ['a', 'b']) network.propose('r3', text);
    const [first, second] = network.take('r3', 'r1') as [MessageInFlight, MessageInFlight];
    network.sync('r3');
    network.deliver(first);
    network.sync('r1');
    for (const parcel of network.take('r1', 'r3')) network.deliver(parcel);
    // r3 knows that entry `a` is committed, but r1 does not.
    const received = network.snapshotOf('r3');
    expect(received.head.base.index).toBe(2);
    network.deliver(second);
    network.sync('r1');
    for (const parcel of network.take('r1', 'r3')) network.deliver(parcel);
    expect(network.answers.get('b')).toMatchObject({ kind: 'applied' });
    network.do('r1', { type: 'snapshot-received', from: 'r3', received });
    network.sync('r1');
    expect(formatRaftLogShorthand(network.replica('r1').state.log)).toMatch(/1b$/);
  });
});
