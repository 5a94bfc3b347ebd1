import { describe, it } from 'vitest';
import * as appending from './appending.ts';
import * as closing from './closing.ts';
import * as damage from './damage.ts';
import * as room from './room.ts';
import * as snapshots from './snapshots.ts';
import type { JournalFixture } from './stage.ts';

export type MakeJournalFixture = () => JournalFixture;

/** Tests the behaviour of a journal on any disk. */
export function journalAcceptance(name: string, make: MakeJournalFixture): void {
  const on = (body: (stage: JournalFixture) => Promise<void>) => async () => {
    const stage = make();
    try {
      await body(stage);
    } finally {
      stage.close?.();
    }
  };
  describe(`Journal: ${name}`, () => {
    describe('appending', () => {
      it(
        'acknowledges asynchronously, once and in order, and replays the same',
        on(appending.testAppendsAckedInOrder),
      );
      it('copies the bytes of a record during the call', on(appending.testAppendCopiesRecordBytes));
      it('commits the appends of one turn in a single write', on(appending.testSameTickAppendsBatched));
      it('accepts records from 1 byte to the maximum size', on(appending.testAllRecordSizesAccepted));
      it('replays records across many segments', on(appending.testReplayAcrossSegments));
      it('stores a record that is larger than a segment', on(appending.testOversizedRecordStored));
      it('refuses appends as busy when its queue is full', on(appending.testFullQueueRejectsAppends));
      it('continues its positions across restarts', on(appending.testJournalResumesAfterRestart));
    });
    describe('snapshots', () => {
      it('a snapshot replaces the records before it', on(snapshots.testSnapshotReplacesRecords));
      it('appends continue while a snapshot is written', on(snapshots.testAppendsDuringSnapshot));
      it(
        'a snapshot may be empty, large, or repeated at one position',
        on(snapshots.testAllSnapshotSizesAccepted),
      );
      it('only one snapshot runs at a time', on(snapshots.testOneSnapshotAtATime));
      it(
        'bytesSinceSnapshot survives a restart, and a snapshot resets it',
        on(snapshots.testBytesSinceSnapshotCounted),
      );
      it(
        'recovery uses an older snapshot when the newest is damaged',
        on(snapshots.testFallbackToOlderSnapshot),
      );
      it(
        'recovery falls back to a full replay if all records exist',
        on(snapshots.testFallbackToFullReplay),
      );
      it(
        'recovery never replaces a snapshot at position 0 by the empty state',
        on(snapshots.testSnapshotAtPositionZeroKept),
      );
      it(
        'recovery fails if a snapshot is damaged and its records are gone',
        on(snapshots.testDamagedOnlySnapshotFails),
      );
      it(
        'recovery detects any corrupt byte or truncation in a snapshot',
        on(snapshots.testSnapshotCorruptionDetected),
      );
      it('recovery fails when a needed snapshot is missing', on(snapshots.testOpenFailsWithoutSnapshot));
      it(
        'recovery removes the temporary file of an unfinished snapshot',
        on(snapshots.testTemporaryFilesRemoved),
      );
    });
    describe('damage', () => {
      it('reports the location, cause and remedy of damage', on(damage.testJournalDamageIsDescribed));
      it(
        'distinguishes damage at the tail from damage in the middle',
        on(damage.testTailDamageIsDistinguished),
      );
      it('detects corruption at every byte of a record', on(damage.testEveryCorruptByteDetected));
      it(
        'truncates the damaged records permanently, and quarantines them',
        on(damage.testDamagedRecordsTruncated),
      );
      it('quarantines all segments after the damage', on(damage.testLaterSegmentsQuarantined));
      it('detects corruption in segment headers', on(damage.testCorruptHeadersDetected));
      it('reports a missing segment', on(damage.testMissingSegmentReported));
      it(
        'ignores garbage after the records of any segment but the last',
        on(damage.testTrailingGarbageIgnored),
      );
      it(
        'keeps the quarantined bytes of the last four incidents',
        on(damage.testRecentQuarantineFilesKept),
      );
      it(
        'refuses a newer format version instead of treating it as damage',
        on(damage.testNewerJournalFormatRejected),
      );
      it(
        'keeps its position when the damage precedes a snapshot',
        on(damage.testDamageBeforeSnapshotSurvived),
      );
    });
    describe('a full disk', () => {
      it('makes the journal refuse appends until space is free', on(room.testFullDiskRejectsAppends));
      it('delays accepted records, and keeps their order', on(room.testFullDiskDelaysRecords));
      it('aborts a snapshot without stopping the journal', on(room.testFullDiskAbortsSnapshot));
    });
    describe('closing', () => {
      it('makes queued records durable', on(closing.testCloseFlushesQueuedRecords));
      it('refuses further appends and snapshots', on(closing.testClosedJournalRejectsWrites));
      it('aborts a snapshot in progress', on(closing.testCloseAbortsSnapshot));
      it(
        'releases the lock that keeps a second journal out of the folder',
        on(closing.testCloseReleasesFolderLock),
      );
    });
  });
}
