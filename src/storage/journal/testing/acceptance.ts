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
      it('replace the records before them', on(snapshots.replace));
      it('allow appends while they are being written', on(snapshots.whileAppending));
      it('may be empty, large, and taken twice at one position', on(snapshots.sizes));
      it('are taken one at a time', on(snapshots.oneAtATime));
      it('reset bytesSinceSnapshot, which survives a restart', on(snapshots.bytesSince));
      it('fall back on an older one when the newest is damaged', on(snapshots.fallBack));
      it('fall back to a full replay if all records exist', on(snapshots.fallBackToBeginning));
      it('at position 0 are never replaced by the empty state', on(snapshots.beginning));
      it('do not fall back when records in between are gone', on(snapshots.noFallBack));
      it('are detected as damaged at any byte or truncation', on(snapshots.damagedAnywhere));
      it('prevent opening when a needed one is missing', on(snapshots.missing));
      it('have their temporary files removed by recovery', on(snapshots.temporaries));
    });
    describe('damage', () => {
      it('is reported with its location, cause and remedy', on(damage.isDescribed));
      it('is classified as at the tail or in the middle', on(damage.whereItIs));
      it('is detected at every byte of a record', on(damage.everyByte));
      it('is truncated permanently, and its bytes are quarantined', on(damage.isCutOff));
      it('causes all later segments to be quarantined', on(damage.takesLaterSegments));
      it('is detected in segment headers', on(damage.headers));
      it('is reported for a missing segment', on(damage.missingSegment));
      it('is ignored after the records of any segment but the last', on(damage.slack));
      it('stays in quarantine for the last four incidents', on(damage.keptTimes));
      it('is not assumed for a file of a newer format version', on(damage.newer));
      it('before a snapshot in the same segment keeps the position', on(damage.beforeSnapshot));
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
