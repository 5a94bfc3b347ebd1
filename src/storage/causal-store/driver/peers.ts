import type { Connection, ConnectionHandlers, Host } from '../../../foundation/host/index.ts';
import type { Observe } from '../../../foundation/std/index.ts';
import { MalformedBytes } from '../../../foundation/std/index.ts';
import {
  ChunkReceiver,
  ChunkSender,
  type Link,
  type LinkEvent,
  type LinkStream,
  Links,
  type MessageTraces,
} from '../../../network/link/index.ts';
import type { IncomingSnapshot, SnapshotSource } from '../core/events.ts';
import { describeReplicaMessage } from '../describe-message.ts';
import { limits } from '../limits.ts';
import {
  decodeHello,
  decodeSnapshotStreamHeader,
  encodeHello,
  encodeSnapshotStreamHeader,
  replicaMessageKinds,
  type SnapshotStreamHeader,
  snapshotStreamKind,
} from '../messages.ts';
import { refusalOfHello } from './name.ts';

/** Events from peers, as passed to the core. */
export interface PeerListener {
  up(address: string, startStamp: number): void;
  down(address: string): void;
  silent(address: string): void;
  heard(address: string): void;
  paused(pausedMs: number): void;
  message(from: string, kind: number, payload: Uint8Array): void;
  /** Returns false to refuse the snapshot. */
  snapshotBegins(incoming: IncomingSnapshot): boolean;
  snapshotChunk(incoming: IncomingSnapshot, chunk: Uint8Array): void;
  /** Whether the journal has capacity for more of the snapshot. */
  canStage(): boolean;
  snapshotLost(incoming: IncomingSnapshot): void;
  snapshotSent(to: string, scan: SnapshotSource): void;
  /** The next message of records for a peer, when there is something to send. */
  nextBatch(address: string): Uint8Array | 'too-far-behind' | undefined;
  /** The peer's missing records have to be sent as a snapshot. */
  behind(address: string): void;
}

export interface PeerLinksOptions {
  readonly host: Host;
  readonly address: string;
  /** The store's name. */
  readonly name: string | undefined;
  readonly startStamp: () => number;
  readonly session: string;
  readonly clusterKey: string | undefined;
  /** No records are queued while more than this waits to be sent. */
  readonly queueBytesMax: number;
  readonly listener: PeerListener;
  readonly traces: MessageTraces;
  readonly observe: Observe<LinkEvent>;
}

/** The links to the other replicas. */
export class PeerLinks {
  readonly #options: PeerLinksOptions;
  readonly #links: Links;
  readonly #dialled = new Map<string, Link>();
  /** The message that did not fit into each link's queue, by address. */
  readonly #unsent = new Map<string, Uint8Array>();
  readonly #up = new Map<string, Link>();
  readonly #receivers = new Set<ChunkReceiver>();
  #isFlushDue = false;

  constructor(options: PeerLinksOptions) {
    this.#options = options;
    const { host, address, name, session, clusterKey, observe, listener, traces } = options;
    this.#links = new Links({
      host,
      address,
      session,
      hello: () => encodeHello({ name, startStamp: options.startStamp() }),
      checkHello: (hello) => refusalOfHello(name, hello),
      ...(clusterKey === undefined ? {} : { clusterKey }),
      observe,
      describe: describeReplicaMessage,
      listener: {
        up: (link, { hello }) => {
          this.#up.set(link.address, link);
          listener.up(link.address, decodeHello(hello).startStamp);
        },
        down: (link) => {
          this.#up.delete(link.address);
          this.#unsent.delete(link.address);
          traces.answered(link.address);
          listener.down(link.address);
        },
        silent: (link) => listener.silent(link.address),
        heard: (link) => listener.heard(link.address),
        paused: (pausedMs) => listener.paused(pausedMs),
        message: ({ address: from }, kind, payload, traceparent) =>
          traces.received(from, traceparent, () => listener.message(from, kind, payload)),
        stream: (link, kind, payload, stream) =>
          kind === snapshotStreamKind ? this.#receive(link.address, payload, stream) : undefined,
        drained: (link) => this.#flushTo(link),
      },
    });
  }

  accept(connection: Connection): ConnectionHandlers {
    return this.#links.accept(connection);
  }

  /** Maintains links to exactly these addresses. */
  keep(addresses: readonly string[]): void {
    const wanted = new Set(addresses);
    for (const [address, link] of this.#dialled) {
      if (wanted.has(address)) continue;
      this.#dialled.delete(address);
      link.close();
    }
    for (const address of wanted) {
      if (!this.#dialled.has(address)) this.#dialled.set(address, this.#links.connect(address));
    }
  }

  send(to: string, kind: number, payload: Uint8Array): void {
    const link = this.#up.get(to);
    // Record batches leave room in the queue for control messages, so a link that cannot queue one is
    // unusable and is closed.
    if (link !== undefined && !link.send(kind, payload)) this.disconnect(to);
    if (kind === replicaMessageKinds.ack) this.#options.traces.answered(to);
  }

  /**
   * Streams a snapshot to a peer. A peer that stops reading is abandoned, because no tombstone can be
   * collected during the scan.
   */
  sendSnapshot(to: string, head: SnapshotStreamHeader, scan: SnapshotSource): void {
    const { host, listener } = this.#options;
    const sender = new ChunkSender({
      clock: host.clock,
      next: () => scan.next(),
      stallMs: limits.snapshotStallMs,
      done: () => listener.snapshotSent(to, scan),
    });
    sender.start(this.#up.get(to), snapshotStreamKind, encodeSnapshotStreamHeader(head));
  }

  /** Closes the link. It is dialled again the next time that links are maintained. */
  disconnect(address: string): void {
    this.#up.get(address)?.close();
    this.#dialled.get(address)?.close();
    this.#dialled.delete(address);
  }

  /** Resumes incoming snapshots after the disk has made progress. */
  resumeSnapshots(): void {
    for (const receiver of this.#receivers) receiver.resume();
  }

  /** Sends any pending records together at the end of this event-loop turn. */
  flushSoon(): void {
    if (this.#isFlushDue || this.#up.size === 0) return;
    this.#isFlushDue = true;
    this.#options.host.clock.setTimer(0, () => {
      this.#isFlushDue = false;
      for (const link of this.#up.values()) {
        this.#flushTo(link);
        link.flush();
      }
      this.#options.traces.flushed();
    });
  }

  close(done: () => void): void {
    this.#links.close(done);
  }

  /**
   * Returns undefined to refuse a snapshot that was not requested. A disk slower than the link applies
   * backpressure. A sender that stalls is abandoned, because another may have the snapshot.
   */
  #receive(from: string, head: Uint8Array, stream: LinkStream): ChunkReceiver | undefined {
    const { host, listener } = this.#options;
    const incoming = incomingOf(from, head);
    if (incoming === undefined || !listener.snapshotBegins(incoming)) return undefined;
    const receiver = new ChunkReceiver({
      clock: host.clock,
      stream,
      chunkBytesMax: limits.snapshotChunkBytesMax,
      stallMs: limits.snapshotStallMs,
      chunk: (chunk) => listener.snapshotChunk(incoming, chunk),
      hasRoom: () => listener.canStage(),
      closed: () => {
        this.#receivers.delete(receiver);
        // This reports an incomplete transfer. After the last chunk it has no effect.
        listener.snapshotLost(incoming);
      },
    });
    this.#receivers.add(receiver);
    return receiver;
  }

  #flushTo(link: Link): void {
    const { address } = link;
    while (link.queuedBytes < this.#options.queueBytesMax) {
      const payload = this.#unsent.get(address) ?? this.#options.listener.nextBatch(address);
      if (payload === undefined) return;
      if (payload === 'too-far-behind') {
        this.#options.listener.behind(address);
        return;
      }
      if (!link.send(replicaMessageKinds.records, payload, this.#options.traces.send())) {
        this.#unsent.set(address, payload);
        return;
      }
      this.#unsent.delete(address);
    }
  }
}

function incomingOf(from: string, head: Uint8Array): IncomingSnapshot | undefined {
  try {
    return { from, ...decodeSnapshotStreamHeader(head) };
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}
