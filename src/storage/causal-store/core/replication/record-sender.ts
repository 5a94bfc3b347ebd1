import { encodeBatch, type Pull, replicaMessageKinds } from '../../messages.ts';
import type { RecordId } from '../data/record.ts';
import { advanceVersionVector, versionVectorEntryOf } from '../data/vector.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { Peer } from '../peers/peer.ts';
import type { Peers } from '../peers/peers.ts';
import type { RecordStream } from '../peers/sending.ts';
import type { SnapshotSender } from '../snapshots/snapshot-sender.ts';
import { nextBatch } from './batch.ts';

export interface RecordSenderParts {
  readonly ledger: Ledger;
  readonly peers: Peers;
  readonly effects: Effects;
  readonly snapshotSender: SnapshotSender;
}

/**
 * Sends records to the peers that have pulled: first those that a peer lacks, from any writer, and then
 * each new record of this incarnation. A peer that the log cannot serve gets a snapshot instead.
 */
export class RecordSender {
  readonly #parts: RecordSenderParts;
  /** Writes up to this sequence are sent before they are durable here, and peers acknowledge them. */
  #aheadTo = 0;

  constructor(parts: RecordSenderParts) {
    this.#parts = parts;
  }

  onPull(peer: Peer, { epoch, accepted }: Pull): void {
    const { handshake, sending } = peer;
    if (handshake.verdictSent !== 'open' || sending.state === 'snapshot') return;

    const stream = this.#streamFor(peer, { epoch, accepted });
    if (stream === undefined) this.#parts.snapshotSender.send(peer, epoch, accepted);
    else sending.beginRecords(stream);

    this.#requestMissingAck(peer, { epoch, accepted });
  }

  /**
   * Returns the next batch for a peer, or undefined if there is none. The driver calls it between events, as
   * fast as the link takes messages.
   */
  nextBatchFor(address: string): Uint8Array | 'too-far-behind' | undefined {
    const { ledger, peers } = this.#parts;
    const stream = peers.get(address)?.sending.stream;
    if (stream === undefined) return undefined;

    const bounds = { aheadTo: this.#aheadTo, bytesMax: ledger.buffers.batchBytesMax };
    return nextBatch(ledger.delivery, ledger.own.origin, stream, bounds);
  }

  /** Handles a peer whose next records are no longer in the log. */
  onTooFarBehind(address: string): void {
    const peer = this.#parts.peers.get(address);
    if (peer?.sending.stream === undefined) return;

    const { epoch, had } = peer.sending.stream;
    this.#parts.snapshotSender.send(peer, epoch, had);
  }

  /** Sends this write without waiting for the local disk, because its client waits for other disks too. */
  sendAhead(sequence: number): void {
    this.#aheadTo = sequence;
  }

  onAck({ sending }: Peer, { origin, sequence }: RecordId): void {
    if (origin === this.#parts.ledger.own.origin) sending.receiveAck(sequence);
  }

  /** The number of members' disks that have this incarnation's record, including the local one. */
  copiesOf(sequence: number): number {
    const { ledger, peers } = this.#parts;
    let copies = 1;
    for (const { address, sending } of peers) {
      if (sending.ackReceived >= sequence && ledger.state.members.has(address)) copies++;
    }
    return copies;
  }

  /** The sequences of a new incarnation begin at 1 again. */
  onRenewal(): void {
    this.#aheadTo = 0;
  }

  /** Returns undefined if the peer needs a snapshot. */
  #streamFor({ sending }: Peer, { epoch, accepted }: Pull): RecordStream | undefined {
    const { ledger, snapshotSender } = this.#parts;
    if (snapshotSender.needsWhole(accepted)) return undefined;

    // What was sent in this epoch may still be in flight, and is not sent again.
    const sent = new Map(accepted);
    if (sending.stream?.epoch === epoch) {
      for (const [origin, sequence] of sending.stream.sent) advanceVersionVector(sent, origin, sequence);
    }

    const { log } = ledger.delivery;
    const cursor = log.positionFor(ledger.delivery.accepted, sent);
    return cursor === undefined ? undefined : { epoch, had: accepted, sent, cursor, catchUpEnd: log.end };
  }

  /** Writes that the peer already has are not sent again, so an empty batch asks it to acknowledge them. */
  #requestMissingAck({ address, sending }: Peer, { epoch, accepted }: Pull): void {
    const { ledger, effects } = this.#parts;
    const awaited = Math.min(this.#aheadTo, versionVectorEntryOf(accepted, ledger.own.origin));
    if (awaited <= sending.ackReceived) return;

    effects.send(address, replicaMessageKinds.records, encodeBatch({ epoch, wantsAck: true, records: [] }));
  }
}
