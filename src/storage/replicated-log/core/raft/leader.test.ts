import { describe, expect, it } from 'vitest';
import { limits } from '../../limits.ts';
import {
  decodeMessageInFlight,
  ManuallySteppedRaftNetwork,
  type MessageInFlight,
} from '../../testing/core-network.ts';

const three = ['r1', 'r2', 'r3'];

function led(
  options?: ConstructorParameters<typeof ManuallySteppedRaftNetwork>[1],
): ManuallySteppedRaftNetwork {
  const network = ManuallySteppedRaftNetwork.ready(three, options);
  network.elect('r3');
  network.settle();
  return network;
}

function deliverAll(network: ManuallySteppedRaftNetwork, from: string, to: string): void {
  for (const parcel of network.take(from, to)) network.deliver(parcel);
}

describe('a leader', () => {
  it('responds once a command is durable on a majority, counting its own disk only after sync', () => {
    const network = led();
    network.propose('r3', 'x');
    deliverAll(network, 'r3', 'r1');
    network.sync('r1');
    deliverAll(network, 'r1', 'r3');
    expect(network.answers.has('x')).toBe(false);
    network.sync('r3');
    expect(network.answers.get('x')).toEqual({ kind: 'applied', index: 2, result: Buffer.from('0') });
  });

  it("commits without the leader's own disk when a majority of followers has the entry", () => {
    const network = led();
    network.propose('r3', 'x');
    for (const other of ['r1', 'r2']) {
      deliverAll(network, 'r3', other);
      network.sync(other);
      deliverAll(network, other, 'r3');
    }
    expect(network.disk('r3').undurable).toBe(1);
    expect(network.answers.get('x')).toMatchObject({ kind: 'applied' });
  });

  it('commits nothing before an entry of its own term', () => {
    const network = led();
    network.propose('r3', 'x');
    deliverAll(network, 'r3', 'r2');
    network.crash('r3');
    network.elect('r2');
    expect([network.replica('r2').applied.index, network.replica('r2').isLeading]).toEqual([1, false]);
    network.settle();
    expect([network.texts('r2'), network.replica('r2').isLeading]).toEqual([['x'], true]);
  });

  it('pipelines appends up to the in-flight limit', () => {
    const network = led({ buffers: { messagesInFlightMax: 3 } });
    for (let at = 0; at < 9; at++) network.propose('r3', `x${at}`);
    expect(network.take('r3', 'r1').length).toBe(3);
  });

  it('splits entries into messages at the batch size limit', () => {
    const network = led({ buffers: { batchBytesMax: 1 } });
    for (const text of ['a', 'b']) {
      const proposal = { requester: text, command: Buffer.from(text), request: '' };
      network.do('r3', { type: 'propose', proposal });
    }
    network.do('r3', { type: 'flush' });
    expect(network.take('r3', 'r1').map((parcel) => decodeMessageInFlight(parcel)?.kind)).toEqual([
      'append',
      'append',
    ]);
  });

  it.each([
    ['proposals', limits.proposalsMax, 0],
    ['bytes', limits.proposalBytesMax / limits.commandBytesMax, limits.commandBytesMax],
  ])('refuses a proposal as busy while too many %s are in flight', (_, most, bytes) => {
    const network = ManuallySteppedRaftNetwork.ready(['r1']);
    network.elect('r1');
    network.settle();
    const propose = (requester: string): void => {
      const proposal = { requester, command: new Uint8Array(bytes), request: '' };
      network.do('r1', { type: 'propose', proposal });
    };
    for (let at = 0; at < most; at++) propose('one that fits');
    expect(network.answers.size).toBe(0);
    propose('one more');
    expect(network.answers.get('one more')).toEqual({ kind: 'refused', why: 'busy' });
    network.do('r1', { type: 'flush' });
    network.settle();
    propose('one later');
    network.do('r1', { type: 'flush' });
    network.settle();
    expect(network.answers.get('one later')).toMatchObject({ kind: 'applied' });
  });

  it('sends a lagging follower one snapshot, then the entries after it', () => {
    const network = led({ buffers: { trailingEntriesMax: 2 } });
    network.isolate('r1');
    for (const text of ['a', 'b', 'c', 'd', 'e']) network.propose('r3', text);
    network.settle();
    network.shorten('r3');
    network.link('r1', 'r3');
    const [snapshot] = network.take('r3', 'r1') as [MessageInFlight];
    expect(snapshot).toMatchObject({ type: 'snapshot', received: { head: { base: { index: 6 } } } });
    // While the snapshot is in flight, the log grows and the journal is compacted again.
    for (const text of ['f', 'g']) network.propose('r3', text);
    network.settle();
    network.shorten('r3');
    network.deliver(snapshot);
    let snapshots = 0;
    network.sync('r1');
    for (let turn = 0; turn < 5; turn++) {
      network.wake('r3');
      network.settle(({ type }) => {
        if (type === 'snapshot') snapshots++;
      });
    }
    expect(network.texts('r1')).toEqual(['a', 'b', 'c', 'd', 'e', 'f', 'g']);
    expect(snapshots).toBe(0);
  });
});

describe('a read', () => {
  it('a read waits for a majority to acknowledge a heartbeat sent after the read arrived', () => {
    const network = led();
    network.wake('r3');
    network.wake('r3');
    const old = network.take('r3', 'r1');
    network.read('r3', 'read');
    for (const parcel of old) network.deliver(parcel);
    deliverAll(network, 'r1', 'r3');
    expect(network.answers.has('read')).toBe(false);
    deliverAll(network, 'r3', 'r1');
    deliverAll(network, 'r1', 'r3');
    expect(network.answers.get('read')).toBe('ready');
  });

  it('a read waits until a new leader has applied the entries committed in earlier terms', () => {
    const network = led();
    network.propose('r3', 'x');
    deliverAll(network, 'r3', 'r2');
    network.sync('r2');
    deliverAll(network, 'r2', 'r3');
    network.sync('r3');
    expect(network.answers.get('x')).toMatchObject({ kind: 'applied' });
    network.crash('r3');
    network.elect('r2');
    const appends = network.take('r2', 'r1');
    network.read('r2', 'read');
    deliverAll(network, 'r2', 'r1');
    deliverAll(network, 'r1', 'r2');
    expect([network.answers.has('read'), network.texts('r2')]).toEqual([false, []]);
    for (const parcel of appends) network.deliver(parcel);
    network.settle();
    expect([network.answers.get('read'), network.texts('r2')]).toEqual(['ready', ['x']]);
  });

  it('a read is refused as busy beyond the limit of pending reads', () => {
    const network = led();
    for (let at = 0; at <= limits.readsMax; at++) network.do('r3', { type: 'read', requester: at });
    expect([...network.answers]).toEqual([[limits.readsMax, 'busy']]);
  });
});
