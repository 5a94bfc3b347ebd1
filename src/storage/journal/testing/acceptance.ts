import { describe, it } from 'vitest';
import * as appending from './appending.ts';
import * as closing from './closing.ts';
import * as damage from './damage.ts';
import * as room from './room.ts';
import * as snapshots from './snapshots.ts';
import type { JournalStage } from './stage.ts';

export type MakeStage = () => JournalStage;

/** Tests the behaviour of a journal on any disk. */
export function journalAcceptance(name: string, make: MakeStage): void {
  const on = (body: (stage: JournalStage) => Promise<void>) => async () => {
    const stage = make();
    try {
      await body(stage);
    } finally {
      stage.close?.();
    }
  };
  describe(`Journal: ${name}`, () => {
    describe('appending', () => {
      it('acknowledges asynchronously, once and in order, and replays the same', on(appending.inOrder));
      it('copies the bytes of a record during the call', on(appending.copies));
      it('commits the appends of one turn in a single write', on(appending.groups));
      it('accepts records from 1 byte to the maximum size', on(appending.sizes));
      it('replays records across many segments', on(appending.segments));
      it('stores a record that is larger than a segment', on(appending.largeRecord));
      it('refuses appends as busy when its queue is full', on(appending.busy));
      it('continues its positions across restarts', on(appending.restarts));
    });
    describe('snapshots', () => {
      it('a snapshot replaces the records before it', on(snapshots.replace));
      it('appends continue while a snapshot is written', on(snapshots.whileAppending));
      it('a snapshot may be empty, large, or repeated at one position', on(snapshots.sizes));
      it('only one snapshot runs at a time', on(snapshots.oneAtATime));
      it('bytesSinceSnapshot survives a restart, and a snapshot resets it', on(snapshots.bytesSince));
      it('recovery uses an older snapshot when the newest is damaged', on(snapshots.fallBack));
      it('recovery falls back to a full replay if all records exist', on(snapshots.fallBackToBeginning));
      it('recovery never replaces a snapshot at position 0 by the empty state', on(snapshots.beginning));
      it('recovery fails if a snapshot is damaged and its records are gone', on(snapshots.noFallBack));
      it('recovery detects any corrupt byte or truncation in a snapshot', on(snapshots.damagedAnywhere));
      it('recovery fails when a needed snapshot is missing', on(snapshots.missing));
      it('recovery removes the temporary file of an unfinished snapshot', on(snapshots.temporaries));
    });
    describe('damage', () => {
      it('reports the location, cause and remedy of damage', on(damage.isDescribed));
      it('distinguishes damage at the tail from damage in the middle', on(damage.whereItIs));
      it('detects corruption at every byte of a record', on(damage.everyByte));
      it('truncates the damaged records permanently, and quarantines them', on(damage.isCutOff));
      it('quarantines all segments after the damage', on(damage.takesLaterSegments));
      it('detects corruption in segment headers', on(damage.headers));
      it('reports a missing segment', on(damage.missingSegment));
      it('ignores garbage after the records of any segment but the last', on(damage.slack));
      it('keeps the quarantined bytes of the last four incidents', on(damage.keptTimes));
      it('refuses a newer format version instead of treating it as damage', on(damage.newer));
      it('keeps its position when the damage precedes a snapshot', on(damage.beforeSnapshot));
    });
    describe('a full disk', () => {
      it('makes the journal refuse appends until space is free', on(room.refuses));
      it('delays accepted records, and keeps their order', on(room.holds));
      it('aborts a snapshot without stopping the journal', on(room.endsSnapshot));
    });
    describe('closing', () => {
      it('makes queued records durable', on(closing.writesQueue));
      it('refuses further appends and snapshots', on(closing.refuses));
      it('aborts a snapshot in progress', on(closing.givesUpSnapshot));
      it('releases the lock that keeps a second journal out of the folder', on(closing.locks));
    });
  });
}
