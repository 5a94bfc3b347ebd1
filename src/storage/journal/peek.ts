import type { Disk, DiskFile, Done } from '../../foundation/host/index.ts';
import { parseJournalFileNames, segmentFileName, snapshotFileName } from './names.ts';
import { awaitDiskOperation, type DiskCoroutine, runDiskCoroutine, tryDiskOperation } from './steps.ts';
import {
  dataViewOf,
  headerBlockBytes,
  journalFrameHeaderBytes,
  journalFramePayloadLength,
} from './wire.ts';

const peekBytes = 16 * 1024;

/** @internal The first chunks of a journal's latest snapshot, or else the first records of each segment. */
export interface JournalBeginning {
  readonly isSnapshot: boolean;
  readonly payloads: readonly Uint8Array[];
}

/**
 * @internal Reads the beginning of a journal without locking or repairing it, so another process may have it
 * open. The checksums are not verified.
 */
export function peekJournal(disk: Disk, folder: string, done: Done<JournalBeginning>): void {
  runDiskCoroutine(readBeginning(disk, folder), done);
}

function* readBeginning(disk: Disk, folder: string): DiskCoroutine<JournalBeginning> {
  const names = yield* awaitDiskOperation<readonly string[]>((done) => disk.list(folder, done));
  const { snapshots, segments } = parseJournalFileNames(names);
  const snapshot = snapshots.map(snapshotFileName).at(-1);

  // Each start begins a segment, so the first one may hold almost nothing.
  const payloads: Uint8Array[] = [];
  for (const name of snapshot === undefined ? segments.map(segmentFileName) : [snapshot]) {
    payloads.push(...(yield* readFirstPayloads(disk, `${folder}/${name}`)));
  }
  return { isSnapshot: snapshot !== undefined, payloads };
}

function* readFirstPayloads(disk: Disk, path: string): DiskCoroutine<Uint8Array[]> {
  const file = yield* awaitDiskOperation<DiskFile>((done) => disk.open(path, { create: false }, done));
  try {
    return journalPayloadsOf(
      yield* awaitDiskOperation<Uint8Array>((done) => file.read(0, peekBytes, done)),
    );
  } finally {
    yield* tryDiskOperation<void>((done) => file.close(done));
  }
}

/** @internal Returns the whole payloads in a segment or a snapshot, or in its beginning, unverified. */
export function journalPayloadsOf(bytes: Uint8Array): Uint8Array[] {
  const view = dataViewOf(bytes);
  const payloads: Uint8Array[] = [];
  let offset = headerBlockBytes;
  while (offset + journalFrameHeaderBytes <= bytes.byteLength) {
    const length = journalFramePayloadLength(view, offset) ?? 0;
    const start = offset + journalFrameHeaderBytes;
    offset = start + length;
    if (length === 0 || offset > bytes.byteLength) break;
    payloads.push(bytes.subarray(start, offset));
  }
  return payloads;
}
