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
import type { ReplicaEvent } from '../core/events.ts';
import { describeRaftMessage } from '../describe-message.ts';
import type { CommandLabels } from '../describe-state.ts';
import { limits } from '../limits.ts';
import { raftMessageKinds, snapshotStreamKind } from '../messages.ts';
import { SnapshotReader } from '../snapshot.ts';

type WithoutTime<E> = E extends ReplicaEvent ? Omit<E, 'nowMs'> : never;

/** An event for the Raft replica, before the driver adds its timestamp. */
export type UntimestampedReplicaEvent = WithoutTime<ReplicaEvent>;

export interface PeerLinksOptions {
  readonly host: Host;
  readonly address: string;
  readonly session: string;
  readonly clusterKey: string | undefined;
  /** Passes an event from a peer to the local Raft replica. */
  readonly dispatch: (event: UntimestampedReplicaEvent) => void;
  readonly traces: MessageTraces;
  readonly labels?: CommandLabels | undefined;
  readonly observe: Observe<LinkEvent>;
}

/** The links to the other replicas. */
export class PeerLinks {
  readonly #options: PeerLinksOptions;
  readonly #links: Links;
  readonly #dialled = new Map<string, Link>();
  readonly #up = new Map<string, Link>();

  constructor(options: PeerLinksOptions) {
    this.#options = options;
    const { host, address, session, clusterKey, observe, dispatch, traces, labels = {} } = options;
    this.#links = new Links({
      host,
      address,
      session,
      clusterKey,
      observe,
      describe: (kind, payload) => describeRaftMessage(kind, payload, labels),
      listener: {
        up: (link) => {
          this.#up.set(link.address, link);
          dispatch({ type: 'link-up', address: link.address });
        },
        down: (link) => {
          this.#up.delete(link.address);
          traces.answered(link.address);
          dispatch({ type: 'link-down', address: link.address });
        },
        paused: (pausedMs) => dispatch({ type: 'paused', pausedMs }),
        // The payload is copied, so that long-lived entries do not retain the network chunk that they arrived
        // in.
        message: ({ address: from }, kind, payload, traceparent) =>
          traces.received(from, traceparent, () =>
            dispatch({ type: 'message', from, kind, payload: Buffer.copyBytesFrom(payload) }),
          ),
        stream: (link, kind, head, stream) =>
          kind === snapshotStreamKind ? this.#receive(link.address, head, stream) : undefined,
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

  /**
   * Sends a message. A link that rejects a message is reconnected, and the Raft replica detects which
   * messages were lost.
   */
  send(to: string, kind: number, payload: Uint8Array): void {
    const link = this.#up.get(to);
    const { traces } = this.#options;
    const traceparent = kind === raftMessageKinds.append ? traces.send() : undefined;
    if (kind === raftMessageKinds.appended) traces.answered(to);
    if (link === undefined || link.send(kind, payload, traceparent)) return;
    link.close();
    if (this.#dialled.delete(to)) this.#dialled.set(to, this.#links.connect(to));
  }

  /** Immediately sends the messages queued in this event-loop turn. */
  flush(): void {
    for (const link of this.#up.values()) link.flush();
    this.#options.traces.flushed();
  }

  sendSnapshot(to: string, term: number, next: () => Uint8Array | undefined): void {
    const { host, dispatch } = this.#options;
    const head = new ByteWriter(8);
    head.varint(term);
    const done = (): void => dispatch({ type: 'snapshot-sent', to });
    const sender = new ChunkSender({ clock: host.clock, next, stallMs: limits.snapshotStallMs, done });
    sender.start(this.#up.get(to), snapshotStreamKind, head.take());
  }

  close(done: () => void): void {
    this.#links.close(done);
  }

  /** Buffers a snapshot in memory, since a partial state is unusable. Returns undefined to refuse it. */
  #receive(from: string, head: Uint8Array, stream: LinkStream): ChunkReceiver | undefined {
    const { host, dispatch } = this.#options;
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
        if (!isWhole || reader.head === undefined) return;
        const received = { term, head: reader.head, chunks: reader.chunks };
        dispatch({ type: 'snapshot-received', from, received });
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
