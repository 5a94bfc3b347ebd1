import type { Connection, ConnectionHandlers, Host } from '../../../foundation/host/index.ts';
import { ByteReader, ByteWriter, MalformedBytes, type Observe } from '../../../foundation/std/index.ts';
import {
  ChunkReceiver,
  ChunkSender,
  type Link,
  type LinkEvent,
  type LinkStream,
  Links,
  type MessageTraces,
} from '../../../network/link/index.ts';
import type { Received } from '../core/events.ts';
import { limits } from '../limits.ts';
import { messageKinds, snapshotStream } from '../messages.ts';
import { SnapshotReader } from '../snapshot.ts';

/** Events from other replicas, as passed to the core. */
export interface PeerListener {
  up(address: string): void;
  down(address: string): void;
  paused(pausedMs: number): void;
  message(from: string, kind: number, payload: Uint8Array): void;
  snapshotSent(to: string): void;
  snapshotReceived(from: string, received: Received): void;
}

export interface PeersOptions {
  readonly host: Host;
  readonly address: string;
  readonly session: string;
  readonly clusterKey: string | undefined;
  readonly listener: PeerListener;
  readonly traces: MessageTraces;
  readonly observe: Observe<LinkEvent>;
}

/** The links to the other replicas. */
export class Peers {
  readonly #options: PeersOptions;
  readonly #links: Links;
  readonly #dialled = new Map<string, Link>();
  readonly #up = new Map<string, Link>();

  constructor(options: PeersOptions) {
    this.#options = options;
    const { host, address, session, clusterKey, observe, listener, traces } = options;
    this.#links = new Links({
      host,
      address,
      session,
      clusterKey,
      observe,
      listener: {
        up: (link) => {
          this.#up.set(link.address, link);
          listener.up(link.address);
        },
        down: (link) => {
          this.#up.delete(link.address);
          traces.answered(link.address);
          listener.down(link.address);
        },
        paused: (pausedMs) => listener.paused(pausedMs),
        // Entries are long-lived, so they must not retain the network chunk that they arrived in.
        message: ({ address: from }, kind, payload, traceparent) =>
          traces.received(from, traceparent, () =>
            listener.message(from, kind, Buffer.copyBytesFrom(payload)),
          ),
        stream: (link, kind, head, stream) =>
          kind === snapshotStream ? this.#receive(link.address, head, stream) : undefined,
      },
    });
  }

  accept(connection: Connection): ConnectionHandlers {
    return this.#links.accept(connection);
  }

  /** Maintains links to exactly these addresses. */
  keep(addresses: readonly string[]): void {
    for (const [address, link] of this.#dialled) {
      if (addresses.includes(address)) continue;
      this.#dialled.delete(address);
      link.close();
    }
    for (const address of addresses) {
      if (!this.#dialled.has(address)) this.#dialled.set(address, this.#links.connect(address));
    }
  }

  /** A link that refuses messages is unusable. It is dialled again, and the core detects what is missing. */
  send(to: string, kind: number, payload: Uint8Array): void {
    const link = this.#up.get(to);
    const { traces } = this.#options;
    const traceparent = kind === messageKinds.append ? traces.send() : undefined;
    if (kind === messageKinds.appended) traces.answered(to);
    if (link === undefined || link.send(kind, payload, traceparent)) return;
    link.close();
    if (this.#dialled.delete(to)) this.#dialled.set(to, this.#links.connect(to));
  }

  /** Sends the messages queued in this turn now. */
  flush(): void {
    for (const link of this.#up.values()) link.flush();
    this.#options.traces.flushed();
  }

  sendSnapshot(to: string, term: number, next: () => Uint8Array | undefined): void {
    const { host, listener } = this.#options;
    const head = new ByteWriter(8);
    head.varint(term);
    const done = (): void => listener.snapshotSent(to);
    const sender = new ChunkSender({ clock: host.clock, next, stallMs: limits.snapshotStallMs, done });
    sender.start(this.#up.get(to), snapshotStream, head.take());
  }

  close(done: () => void): void {
    this.#links.close(done);
  }

  /** Buffers a snapshot in memory, since a partial state is unusable. Returns undefined to refuse it. */
  #receive(from: string, head: Uint8Array, stream: LinkStream): ChunkReceiver | undefined {
    const { host, listener } = this.#options;
    const term = termIn(head);
    if (term === undefined) return undefined;
    const reader = new SnapshotReader();
    const take = (chunk: Uint8Array): void => {
      try {
        reader.take(Buffer.copyBytesFrom(chunk));
      } catch (error) {
        if (!(error instanceof MalformedBytes)) throw error;
        stream.reset('This is not a snapshot.');
      }
    };
    return new ChunkReceiver({
      clock: host.clock,
      stream,
      chunkBytesMax: limits.snapshotChunkBytesMax,
      stallMs: limits.snapshotStallMs,
      chunk: take,
      hasRoom: () => reader.bytes <= limits.snapshotBytesMax,
      closed: (isWhole) => {
        const received = isWhole ? reader.received(term) : undefined;
        if (received !== undefined) listener.snapshotReceived(from, received);
      },
    });
  }
}

function termIn(head: Uint8Array): number | undefined {
  try {
    const reader = new ByteReader(head);
    const term = reader.varint();
    reader.end();
    return term;
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}
