import type { LogEntry } from './core/raft/entry.ts';
import { DeduplicationTable } from './core/raft/requests.ts';
import type { Replica } from './core/replica.ts';
import { type LogBuffers, limits } from './limits.ts';
import {
  decodeRaftSnapshotChunk,
  encodeRaftSnapshotChunk,
  isEntriesChunk,
  type RaftSnapshotHeader,
} from './records.ts';
import { logVersions } from './version.ts';

/**
 * Captures a replica's current state, to be read in chunks while it keeps running. A snapshot for its own
 * journal includes the uncommitted entries; a snapshot for another replica does not.
 */
export function createSnapshotSource(
  { state, applied }: Replica,
  { batchBytesMax }: LogBuffers,
  hasTail: boolean,
): () => Uint8Array | undefined {
  const { index, version } = applied;
  const head = state.head(index);
  const parts = applied.snapshot();
  const tail = hasTail ? state.log.tail(index) : [];
  function* chunks(): Generator<Uint8Array, undefined> {
    yield encodeRaftSnapshotChunk({ kind: 'head', head });
    if (version > logVersions.first) yield encodeRaftSnapshotChunk({ kind: 'version', version });
    for (const kind of ['state', 'requests'] as const) {
      const next = parts[kind];
      for (let bytes = next(); bytes !== undefined; bytes = next())
        yield encodeRaftSnapshotChunk({ kind, bytes });
    }
    for (const entries of batches(tail, batchBytesMax))
      yield encodeRaftSnapshotChunk({ kind: 'entries', entries });
  }
  const remaining = chunks();
  return () => remaining.next().value;
}

/** Turns the chunks of a replica's own snapshot into one for another replica, without the later entries. */
export function createStoredSnapshotSource(stored: readonly Uint8Array[]): () => Uint8Array | undefined {
  const remaining = stored.filter((chunk) => !isEntriesChunk(chunk)).values();
  return () => remaining.next().value;
}

function* batches(entries: readonly LogEntry[], bytesMax: number): Generator<readonly LogEntry[]> {
  for (let at = 0; at < entries.length;) {
    const start = at;
    for (let bytes = 0; at < entries.length && (at === start || bytes < bytesMax); at++) {
      bytes += entries[at]?.encoded.byteLength ?? 0;
    }
    yield entries.slice(start, at);
  }
}

/** Reassembles the chunks of `createSnapshotSource`. */
export class SnapshotReader {
  head: RaftSnapshotHeader | undefined;
  readonly chunks: { version: number; state: Uint8Array[]; requests: Uint8Array[] } = {
    version: logVersions.first,
    state: [],
    requests: [],
  };
  readonly entries: LogEntry[] = [];
  bytes = 0;

  /** Adds a chunk, and keeps a reference to its bytes. Throws `MalformedBytes`. */
  take(bytes: Uint8Array): void {
    this.bytes += bytes.byteLength;
    const chunk = decodeRaftSnapshotChunk(bytes);
    if (chunk.kind === 'head') this.head = chunk.head;
    else if (chunk.kind === 'version') this.chunks.version = chunk.version;
    else if (chunk.kind === 'entries') for (const entry of chunk.entries) this.entries.push(entry);
    else {
      // Validate the requests now, before they replace any state.
      if (chunk.kind === 'requests') new DeduplicationTable(limits.requestsMax).restore([chunk.bytes]);
      this.chunks[chunk.kind].push(chunk.bytes);
    }
  }
}
