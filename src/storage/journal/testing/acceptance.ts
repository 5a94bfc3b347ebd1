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
        on(appending.acknowledgesInOrder),
      );
      it('copies the bytes of a record during the call', on(appending.copiesRecordBytes));
      it('commits the appends of one turn in a single write', on(appending.groupsAppendsOfOneTurn));
      it('accepts records from 1 byte to the maximum size', on(appending.acceptsAllRecordSizes));
      it('replays records across many segments', on(appending.replaysAcrossSegments));
      it('stores a record that is larger than a segment', on(appending.storesOversizedRecord));
      it('refuses appends as busy when its queue is full', on(appending.refusesWhenQueueIsFull));
      it('continues its positions across restarts', on(appending.continuesAfterRestart));
    });
    describe('snapshots', () => {
      it('a snapshot replaces the records before it', on(snapshots.replacesEarlierRecords));
      it('appends continue while a snapshot is written', on(snapshots.allowsConcurrentAppends));
      it(
        'a snapshot may be empty, large, or repeated at one position',
        on(snapshots.acceptsAllSnapshotSizes),
      );
      it('only one snapshot runs at a time', on(snapshots.runsOneSnapshotAtATime));
      it(
        'bytesSinceSnapshot survives a restart, and a snapshot resets it',
        on(snapshots.countsBytesSinceSnapshot),
      );
      it(
        'recovery uses an older snapshot when the newest is damaged',
        on(snapshots.fallsBackToOlderSnapshot),
      );
      it('recovery falls back to a full replay if all records exist', on(snapshots.fallsBackToFullReplay));
      it(
        'recovery never replaces a snapshot at position 0 by the empty state',
        on(snapshots.keepsSnapshotAtPositionZero),
      );
      it(
        'recovery fails if a snapshot is damaged and its records are gone',
        on(snapshots.failsWithoutFallback),
      );
      it(
        'recovery detects any corrupt byte or truncation in a snapshot',
        on(snapshots.detectsAnyCorruption),
      );
      it('recovery fails when a needed snapshot is missing', on(snapshots.failsOnMissingSnapshot));
      it(
        'recovery removes the temporary file of an unfinished snapshot',
        on(snapshots.removesTemporaryFiles),
      );
    });
    describe('damage', () => {
      it('reports the location, cause and remedy of damage', on(damage.describesDamage));
      it('distinguishes damage at the tail from damage in the middle', on(damage.distinguishesTailDamage));
      it('detects corruption at every byte of a record', on(damage.detectsCorruptionAtEveryByte));
      it(
        'truncates the damaged records permanently, and quarantines them',
        on(damage.truncatesDamagedRecords),
      );
      it('quarantines all segments after the damage', on(damage.quarantinesLaterSegments));
      it('detects corruption in segment headers', on(damage.detectsCorruptHeaders));
      it('reports a missing segment', on(damage.reportsMissingSegment));
      it(
        'ignores garbage after the records of any segment but the last',
        on(damage.ignoresTrailingGarbage),
      );
      it('keeps the quarantined bytes of the last four incidents', on(damage.keepsRecentQuarantines));
      it('refuses a newer format version instead of treating it as damage', on(damage.refusesNewerFormat));
      it('keeps its position when the damage precedes a snapshot', on(damage.survivesDamageBeforeSnapshot));
    });
    describe('a full disk', () => {
      it('makes the journal refuse appends until space is free', on(room.refusesAppendsOnFullDisk));
      it('delays accepted records, and keeps their order', on(room.delaysAcceptedRecords));
      it('aborts a snapshot without stopping the journal', on(room.abortsSnapshotOnFullDisk));
    });
    describe('closing', () => {
      it('makes queued records durable', on(closing.flushesQueuedRecords));
      it('refuses further appends and snapshots', on(closing.refusesAfterClose));
      it('aborts a snapshot in progress', on(closing.abortsSnapshotOnClose));
      it('releases the lock that keeps a second journal out of the folder', on(closing.releasesFolderLock));
    });
  });
}
