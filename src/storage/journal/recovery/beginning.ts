import type { Damage } from '../damage.ts';
import { segmentFileName, snapshotFileName } from '../names.ts';
import type { JournalLocation } from '../place.ts';
import type { DiskCoroutine } from '../steps.ts';
import { verifySnapshot } from './snapshot.ts';
import type { InspectedJournalSegment } from './survey.ts';
import { replayRecords } from './walk.ts';

/** Where a replay starts: at a snapshot, or at the empty state. */
export type JournalReplayStart =
  | {
      readonly kind: 'found';
      readonly position: number;
      /** Number of chunks in the snapshot; undefined when recovery starts from the empty state. */
      readonly chunks: number | undefined;
      /** Newer snapshots that cannot be used, the newest first. */
      readonly damage: readonly Damage[];
    }
  /** No starting point allows a replay of all records to the end. */
  | { readonly kind: 'lost'; readonly damage: Damage }
  | { readonly kind: 'newer'; readonly name: string };

/**
 * Chooses the newest intact snapshot. Falling back to an older snapshot, or to the empty state, is allowed
 * only if all records since then exist. The empty state cannot replace a snapshot at position 0, which holds
 * data that is in no record, such as a state received from a peer. Such a snapshot is kept as long as the
 * records from position 0 are. So if those records exist without it, no snapshot at position 0 was ever
 * written.
 */
export function* chooseJournalReplayStart(
  place: JournalLocation & { readonly requiresLatestSnapshot?: boolean | undefined },
  segments: readonly InspectedJournalSegment[],
  snapshots: readonly number[],
): DiskCoroutine<JournalReplayStart> {
  const damage: Damage[] = [];
  let beginning: JournalReplayStart = { kind: 'found', position: 0, chunks: undefined, damage };
  for (const position of [...snapshots].reverse()) {
    const verdict = yield* verifySnapshot(place, position);
    if (verdict.kind === 'newer') return { kind: 'newer', name: snapshotFileName(position) };
    if (verdict.kind === 'whole') {
      beginning = { kind: 'found', position, chunks: verdict.chunks, damage };
      break;
    }
    if (place.requiresLatestSnapshot === true) return { kind: 'lost', damage: verdict.damage };
    damage.push(verdict.damage);
  }
  const [newest] = damage;
  if (newest !== undefined) {
    const { position } = yield* replayRecords(place, segments, beginning.position, () => {});
    const isUnfounded = beginning.chunks === undefined && snapshots.includes(0);
    if (isUnfounded || position < newest.position) return { kind: 'lost', damage: newest };
  } else if (beginning.chunks === undefined) {
    const missing = missingSnapshot(segments);
    if (missing !== undefined) return { kind: 'lost', damage: missing };
  }
  return beginning;
}

/** Reports damage if the first records are gone and no snapshot replaces them. */
function missingSnapshot([first]: readonly InspectedJournalSegment[]): Damage | undefined {
  if (first?.kind !== 'begun' || first.first === 0) return undefined;
  const file = segmentFileName(first.number);
  const what = `records 0 to ${first.first - 1} are missing before it, and no snapshot covers them`;
  return { file, offset: 0, what, where: 'middle', position: 0 };
}
