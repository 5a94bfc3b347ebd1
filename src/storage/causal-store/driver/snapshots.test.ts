import { describe, expect, it } from 'vitest';
import type { Host } from '../../../foundation/host/index.ts';
import { type LinkStream, Links, MessageTraces } from '../../../network/link/index.ts';
import { createSimulation, type Simulation } from '../../../verification/simulator/index.ts';
import { State } from '../core/data/state.ts';
import type { IncomingSnapshot } from '../core/events.ts';
import { SnapshotScan } from '../core/snapshots/scan.ts';
import { emptyStagedSnapshot, stageSnapshotChunk } from '../core/snapshots/staged.ts';
import { limits } from '../limits.ts';
import { encodeHello, snapshotStreamKind } from '../messages.ts';
import { testWriteRecord } from '../testing/records.ts';
import { PeerLinks, type PeerListener } from './peers.ts';

/** Records the events of one side, in order. */
class Heard implements PeerListener {
  readonly lines: string[] = [];
  readonly chunks: Uint8Array[] = [];
  up = (address: string) => this.lines.push(`up ${address}`);
  down = (address: string) => this.lines.push(`down ${address}`);
  silent = (): void => {};
  heard = (): void => {};
  paused = (): void => {};
  message = (from: string, kind: number) => this.lines.push(`message ${kind} from ${from}`);
  wants = true;
  snapshotBegins = ({ from, epoch, isWhole }: IncomingSnapshot) => {
    this.lines.push(`begins ${from} ${epoch}${isWhole ? ' whole' : ''}`);
    return this.wants;
  };
  room = true;
  canStage = () => this.room;
  snapshotChunk = (_incoming: IncomingSnapshot, chunk: Uint8Array) => this.chunks.push(chunk);
  snapshotLost = ({ from, epoch }: IncomingSnapshot) => this.lines.push(`lost ${from} ${epoch}`);
  snapshotSent = (to: string, scan: SnapshotScan): void => {
    scan.close();
    this.lines.push(`sent ${to}`);
  };
  nextBatch = () => undefined;
  behind = (): void => {};
}

function peersOn(host: Host, address: string, listener: PeerListener): PeerLinks {
  const peers = new PeerLinks({
    host,
    address,
    startStamp: () => 0,
    session: address,
    clusterKey: undefined,
    queueBytesMax: 1024 * 1024,
    listener,
    traces: new MessageTraces('copy', undefined),
    observe: () => {},
  });
  host.network.listen(
    { host: '0.0.0.0', port: 1 },
    (connection) => peers.accept(connection),
    () => {},
  );
  return peers;
}

const beyond = { epoch: 5, isWhole: false };

/** Two sides with a link between them. */
function linked() {
  const simulation = createSimulation({ seed: 1 });
  const [sender, receiver] = [new Heard(), new Heard()];
  const from = peersOn(simulation.host('a'), 'a:1', sender);
  const to = peersOn(simulation.host('b'), 'b:1', receiver);
  from.keep(['b:1']);
  simulation.runUntil(() => sender.lines.length > 0 && receiver.lines.length > 0, 5_000);
  return { simulation, sender, receiver, from, to };
}

/** Returns a state that is larger than a link's buffer. */
function largeState(): State {
  const state = new State();
  for (let sequence = 1; sequence <= 40; sequence++) {
    state.apply(testWriteRecord(`a${sequence}`, { key: `k${sequence}`, value: 'x'.repeat(50_000) }));
  }
  return state;
}

describe('a snapshot transfer', () => {
  it('a transfer delivers the whole state in chunks, including writes made during the transfer', () => {
    const { simulation, sender, receiver, from } = linked();
    const state = largeState();
    from.sendSnapshot('b:1', beyond, new SnapshotScan(state));
    simulation.runUntil(() => receiver.chunks.length > 2, 5_000);
    state.apply(testWriteRecord('a41', { key: 'k1', value: '"changed"', stamp: 99 }));
    simulation.runUntil(() => receiver.lines.some((line) => line.startsWith('lost')), 5_000);
    const staged = emptyStagedSnapshot();
    for (const chunk of receiver.chunks) stageSnapshotChunk(staged, chunk);
    expect(staged.trailer?.applied).toEqual(state.applied);
    const table = new State().table;
    for (const each of staged.writes) table.apply(each);
    expect([table.get('k1')?.value, table.size]).toEqual(['"changed"', 40]);
    expect(sender.lines).toEqual(['up b:1', 'sent b:1']);
    // The receiver ignores the end of the stream once it has the last chunk.
    expect(receiver.lines).toEqual(['up a:1', 'begins a:1 5', 'lost a:1 5']);
  });

  it('a transfer notifies both sides when a partition interrupts it', () => {
    const { simulation, sender, receiver, from } = linked();
    from.sendSnapshot('b:1', beyond, new SnapshotScan(largeState()));
    simulation.runUntil(() => receiver.chunks.length > 2, 5_000);
    simulation.partition(['a'], ['b']);
    simulation.runUntil(() => sender.lines.length > 2 && receiver.lines.length > 3, 20_000);
    expect(sender.lines.toSorted()).toEqual(['down b:1', 'sent b:1', 'up b:1']);
    expect(receiver.lines.toSorted()).toEqual(['begins a:1 5', 'down a:1', 'lost a:1 5', 'up a:1']);
  });

  it("a transfer applies backpressure while the receiver's disk is busy", () => {
    const { simulation, sender, receiver, from, to } = linked();
    receiver.room = false;
    from.sendSnapshot('b:1', beyond, new SnapshotScan(largeState()));
    simulation.runFor(5_000);
    const waiting = receiver.chunks.length;
    expect(sender.lines).toEqual(['up b:1']);
    receiver.room = true;
    to.resumeSnapshots();
    simulation.runUntil(() => sender.lines.length > 1, 5_000);
    expect(sender.lines).toEqual(['up b:1', 'sent b:1']);
    expect(receiver.chunks.length).toBeGreaterThan(waiting);
  });

  it("a transfer times out when the sender stalls, but not while the receiver's disk is busy", () => {
    const { simulation, receiver, to } = linked();
    const reasons: string[] = [];
    const stream = streamTo(simulation, '0501', (why) => reasons.push(why));
    simulation.runUntil(() => receiver.lines.includes('begins x:1 5 whole'), 5_000);
    receiver.room = false;
    stream?.write(Buffer.from([3]));
    simulation.runFor(3 * limits.snapshotStallMs);
    expect(reasons).toEqual([]);
    receiver.room = true;
    to.resumeSnapshots();
    simulation.runFor(limits.snapshotStallMs - 100);
    expect(reasons).toEqual([]);
    simulation.runFor(200);
    expect(reasons).toEqual([expect.stringMatching(/Nothing more has come/)]);
    expect(receiver.lines.at(-1)).toBe('lost x:1 5');
  });

  it('a transfer is aborted when the receiver stalls, since it blocks tombstone collection', () => {
    const { simulation, sender, receiver, from } = linked();
    receiver.room = false;
    from.sendSnapshot('b:1', beyond, new SnapshotScan(largeState()));
    simulation.runFor(limits.snapshotStallMs - 1_000);
    expect(sender.lines).toEqual(['up b:1']);
    simulation.runFor(2_000);
    expect(sender.lines).toEqual(['up b:1', 'sent b:1']);
    expect(receiver.lines.at(-1)).toBe('lost a:1 5');
  });

  it('a transfer delivers no chunks when the receiver declines it', () => {
    const { simulation, sender, receiver, from } = linked();
    receiver.wants = false;
    from.sendSnapshot('b:1', beyond, new SnapshotScan(largeState()));
    simulation.runUntil(() => sender.lines.length > 1, 5_000);
    expect(sender.lines).toEqual(['up b:1', 'sent b:1']);
    expect([receiver.chunks, receiver.lines]).toEqual([[], ['up a:1', 'begins a:1 5']]);
  });

  it('a transfer ends at once when the peer is not connected', () => {
    const { simulation, sender, from } = linked();
    from.sendSnapshot('c:1', beyond, new SnapshotScan(new State()));
    simulation.runFor(1);
    expect(sender.lines).toEqual(['up b:1', 'sent c:1']);
  });
});

/** Opens a snapshot stream from a raw link peer that can send arbitrary bytes. */
function streamTo(
  simulation: Simulation,
  header: string,
  why: (reason: string) => void,
): LinkStream | undefined {
  let stream: LinkStream | undefined;
  const links = new Links({
    host: simulation.host('x'),
    address: 'x:1',
    session: 'x',
    hello: () => encodeHello({ name: undefined, startStamp: 0 }),
    observe: () => {},
    listener: {
      up: (link) => {
        const handlers = { data: () => {}, closed: why };
        stream = link.openStream(snapshotStreamKind, Buffer.from(header, 'hex'), handlers);
      },
      down: () => {},
      message: () => {},
    },
  });
  links.connect('b:1');
  simulation.runUntil(() => stream !== undefined, 5_000);
  return stream;
}

describe('a malformed snapshot stream', () => {
  it('a snapshot stream is closed when a chunk exceeds the size limit', () => {
    const { simulation, receiver } = linked();
    let reason: string | undefined;
    const stream = streamTo(simulation, '0500', (why) => {
      reason = why;
    });
    const length = Buffer.alloc(4);
    length.writeUInt32LE(limits.snapshotChunkBytesMax + 1);
    stream?.write(length);
    simulation.runUntil(() => reason !== undefined, 5_000);
    expect(reason).toMatch(/too long/);
    expect(receiver.chunks).toEqual([]);
  });

  it('a snapshot stream is refused when its header is invalid', () => {
    const { simulation, receiver } = linked();
    let reason: string | undefined;
    streamTo(simulation, '80', (why) => {
      reason = why;
    });
    simulation.runUntil(() => reason !== undefined, 5_000);
    expect(receiver.lines).toEqual(['up a:1', 'up x:1']);
  });
});
