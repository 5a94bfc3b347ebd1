import { MalformedBytes } from '../../../../foundation/std/index.ts';
import { type Batch, encodeAck, replicaMessageKinds } from '../../messages.ts';
import { decodeCausalRecord } from '../../wire.ts';
import { highestPlausibleStamp } from '../data/clock.ts';
import type { EncodedRecord, StoreRecord } from '../data/record.ts';
import { versionVectorEntryOf } from '../data/vector.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { Time } from '../events.ts';
import type { Peer } from '../peers/peer.ts';
import type { Peers } from '../peers/peers.ts';

export interface RecordReceiverParts {
  readonly ledger: Ledger;
  readonly peers: Peers;
  readonly effects: Effects;
}

/** Passes the records that peers send to the ledger, and acknowledges them once they are durable. */
export class RecordReceiver {
  readonly #parts: RecordReceiverParts;

  constructor(parts: RecordReceiverParts) {
    this.#parts = parts;
  }

  /** Throws `MalformedBytes`. */
  onBatch(peer: Peer, { epoch, wantsAck, records }: Batch, time: Time): void {
    const { ledger } = this.#parts;
    if (!peer.isAwaited(epoch)) return;
    if (!ledger.takesRecords) {
      peer.receiving.noteGap();
      return;
    }

    for (const bytes of records) {
      const mayContinue = this.#onRecord(peer, decodeCausalRecord(bytes), time);
      if (!mayContinue) return;
    }
    if (!wantsAck) return;

    peer.receiving.oweAck();
    // If all records were known already, no later append would trigger the acknowledgement.
    if (ledger.delivery.undurable === 0) this.#sendAck(peer);
  }

  /** Acknowledges what has become durable, to the peers that wait for it. */
  sendOwedAcks(): void {
    for (const peer of this.#parts.peers) if (peer.receiving.isAckOwed) this.#sendAck(peer);
  }

  /** Returns false if the rest of the batch is to be dropped. */
  #onRecord(peer: Peer, encoded: EncodedRecord, { nowMs, wallMs }: Time): boolean {
    const { ledger, effects } = this.#parts;
    const { address, receiving } = peer;
    this.#checkOrigin(encoded.record);

    const { stamp } = encoded.record;
    if (stamp > highestPlausibleStamp(wallMs)) {
      if (peer.isReportDue('stamp-refused', nowMs)) {
        effects.report({ type: 'stamp-refused', peer: address, stamp });
      }
      receiving.noteGap();
      return false;
    }

    const result = ledger.receive(encoded);
    // A record that is sent again shows that the peer has missed the acknowledgement.
    if (result === 'known') receiving.forgetAckSent();
    if (result === 'dropped' || result === 'late') receiving.noteGap();
    if (result === 'late') receiving.askForWhole();
    return result !== 'late';
  }

  #checkOrigin({ group, origin, sequence }: StoreRecord): void {
    const { ledger } = this.#parts;
    if (group !== ledger.group) throw new MalformedBytes('A record is of another group.');
    if (origin === ledger.own.origin && sequence > ledger.ownSequence) {
      throw new MalformedBytes('A record is said to be of this replica, which never wrote it.');
    }
  }

  #sendAck({ address, handshake, receiving }: Peer): void {
    const { ledger, effects } = this.#parts;
    const origin = handshake.greeting?.origin;
    if (origin === undefined) return;

    const isAllApplied = ledger.delivery.undurable === 0 && ledger.delivery.held === 0;
    if (isAllApplied) receiving.cancelOwedAck();

    const sequence = versionVectorEntryOf(ledger.state.applied, origin);
    if (sequence === receiving.ackSent) return;
    receiving.sendAck(sequence);
    effects.send(address, replicaMessageKinds.ack, encodeAck({ origin, sequence }));
  }
}
