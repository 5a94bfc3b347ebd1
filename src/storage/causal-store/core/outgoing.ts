import { encodeReplicationBatch } from '../messages.ts';
import type { CausalDeliveryQueue } from './intake.ts';
import { advanceVersionVector, type VersionVector, versionVectorEntryOf } from './vector.ts';

/** A transfer in progress to a peer that has pulled the records it lacks. */
export interface OutgoingRecordTransfer {
  readonly epoch: number;
  /** The peer's version vector when it pulled. It may have dropped records that were sent since. */
  readonly had: VersionVector;
  /** The records of each origin that were sent or that the peer already had. */
  readonly sent: Map<string, number>;
  /** The next position of the log to look at. */
  cursor: number;
  /**
   * Before this log position, the records of all origins are sent. After it, only this replica's own records
   * are sent.
   */
  readonly catchUpEnd: number;
}

/**
 * Builds the next batch of records for a peer: records that are durable here, and local writes up to
 * `aheadTo`, whose clients wait for replication. They are in log order, so a peer gets dependencies first. A
 * progress report tells peers that records are durable, so neither it nor any later record is sent before the
 * report is durable itself.
 */
export function nextReplicationBatch(
  intake: CausalDeliveryQueue,
  own: string,
  outgoing: OutgoingRecordTransfer,
  { aheadTo, bytesMax }: { readonly aheadTo: number; readonly bytesMax: number },
): Uint8Array | 'too-far-behind' | undefined {
  const { log, durableEnd } = intake;
  if (outgoing.cursor < log.start) return 'too-far-behind';
  const records: Uint8Array[] = [];
  let size = 0;
  let wantsAck = false;
  for (; outgoing.cursor < log.end && size < bytesMax; outgoing.cursor++) {
    const { record, bytes } = log.at(outgoing.cursor);
    const isOwn = record.origin === own;
    if (!isOwn && outgoing.cursor >= outgoing.catchUpEnd) continue;
    const isAhead = isOwn && record.sequence <= aheadTo;
    if (outgoing.cursor >= durableEnd && !(isAhead && record.kind === 'write')) break;
    if (record.sequence <= versionVectorEntryOf(outgoing.sent, record.origin)) continue;
    advanceVersionVector(outgoing.sent, record.origin, record.sequence);
    records.push(bytes);
    size += bytes.byteLength;
    wantsAck ||= isAhead;
  }
  if (records.length === 0) return undefined;
  return encodeReplicationBatch({ epoch: outgoing.epoch, wantsAck, records });
}
