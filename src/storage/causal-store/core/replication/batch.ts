import { encodeBatch } from '../../messages.ts';
import { advanceVersionVector, versionVectorEntryOf } from '../data/vector.ts';
import type { CausalDelivery } from '../durable/delivery.ts';
import type { RecordStream } from '../peers/sending.ts';

/**
 * Builds the next batch of records for a peer: records that are durable here, and local writes up to
 * `aheadTo`, whose clients wait for replication. They are in log order, so a peer gets dependencies first. A
 * claim tells peers that records are durable, so neither it nor any later record is sent before the claim is
 * durable itself.
 */
export function nextBatch(
  delivery: CausalDelivery,
  own: string,
  stream: RecordStream,
  { aheadTo, bytesMax }: { readonly aheadTo: number; readonly bytesMax: number },
): Uint8Array | 'too-far-behind' | undefined {
  const { log, durableEnd } = delivery;
  if (stream.cursor < log.start) return 'too-far-behind';
  const records: Uint8Array[] = [];
  let size = 0;
  let wantsAck = false;
  for (; stream.cursor < log.end && size < bytesMax; stream.cursor++) {
    const { record, bytes } = log.at(stream.cursor);
    const isOwn = record.origin === own;
    if (!isOwn && stream.cursor >= stream.catchUpEnd) continue;
    const isAhead = isOwn && record.sequence <= aheadTo;
    if (stream.cursor >= durableEnd && !(isAhead && record.kind === 'write')) break;
    if (record.sequence <= versionVectorEntryOf(stream.sent, record.origin)) continue;
    advanceVersionVector(stream.sent, record.origin, record.sequence);
    records.push(bytes);
    size += bytes.byteLength;
    wantsAck ||= isAhead;
  }
  if (records.length === 0) return undefined;
  return encodeBatch({ epoch: stream.epoch, wantsAck, records });
}
