import { MalformedBytes } from '../../foundation/std/index.ts';
import { journalPayloadsOf } from '../journal/index.ts';
import { decodeRaftJournalRecord, decodeRaftSnapshotChunk } from './records.ts';

/**
 * @internal Finds the id of a log, as its status shows it, in a file of a replica's journal. Returns
 * undefined if this file does not have it, or is no part of a log.
 */
export function storedLogIdOf(kind: 'snapshot' | 'segment', bytes: Uint8Array): string | undefined {
  const payloads = journalPayloadsOf(bytes);
  try {
    return (kind === 'snapshot' ? idInSnapshot(payloads) : idInSegment(payloads))?.toString(16);
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}

function idInSnapshot([first]: readonly Uint8Array[]): number | undefined {
  const chunk = first && decodeRaftSnapshotChunk(first);
  return chunk?.kind === 'head' ? chunk.head.logId : undefined;
}

function idInSegment(payloads: readonly Uint8Array[]): number | undefined {
  for (const payload of payloads) {
    const record = decodeRaftJournalRecord(payload);
    if (record.kind === 'bound') return record.logId;
  }
  return undefined;
}
