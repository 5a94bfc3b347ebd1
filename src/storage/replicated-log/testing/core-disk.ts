import type { DiskIntegrityState } from '../core/events.ts';
import type { Replica } from '../core/replica.ts';
import type { LogBuffers } from '../limits.ts';
import { decodeRaftJournalRecord } from '../records.ts';
import { createSnapshotSource, SnapshotReader } from '../snapshot.ts';

/** A replica's journal, kept in memory by the test: a snapshot, and the records after it. */
export class InMemoryReplicaJournal {
  snapshot: readonly Uint8Array[] = [];
  records: Uint8Array[] = [];
  /** Number of durable records. */
  durable = 0;
  /** Whether the recovery marker is present. */
  isDoubted = false;

  get undurable(): number {
    return this.records.length - this.durable;
  }

  /** Compacts the whole journal into a snapshot. */
  shorten(replica: Replica, buffers: LogBuffers): void {
    this.snapshot = collectChunks(createSnapshotSource(replica, buffers, true));
    this.records = [];
    this.durable = 0;
  }

  /** Replaces the disk with an empty one. */
  wipe(): void {
    this.snapshot = [];
    this.records = [];
    this.durable = 0;
    this.isDoubted = false;
  }

  /** Discards the records that were not durable. */
  powerCut(): void {
    this.records.length = this.durable;
  }

  /** Corrupts the last records, which the next start detects. */
  tear(records: number): void {
    this.records.splice(this.durable - records);
    this.durable -= records;
    this.isDoubted = true;
  }

  /** Replays the journal as `driver/open.ts` does. */
  replay(replica: Replica): DiskIntegrityState {
    const { state, applied } = replica;
    const reader = new SnapshotReader();
    for (const chunk of this.snapshot) reader.take(chunk);
    const { head } = reader;
    if (head !== undefined) {
      state.replayHead(head);
      applied.restore(head.base.index, reader.chunks);
      state.replayEntries(head.base.index + 1, reader.entries);
    }
    for (const record of this.records) state.replay(decodeRaftJournalRecord(record));
    if (this.isDoubted) return 'doubted';
    return state.isBlank ? 'blank' : 'whole';
  }
}

export function collectChunks(next: () => Uint8Array | undefined): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (let chunk = next(); chunk !== undefined; chunk = next()) chunks.push(chunk);
  return chunks;
}
