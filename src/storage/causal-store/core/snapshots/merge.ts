/**
 * Merges the whole states of two replicas by the observed-remove rule (Bieniusa and others, "An optimized
 * conflict-free replicated set", 2012): a write is dropped if the other side has seen it, and no longer holds
 * it. Of two writes that remain for a key, the later one wins.
 *
 * Suppose that a removed replica writes a key, and a member deletes that key later, without having seen the
 * write. Where the tombstone remains, it beats the write. Where it has been collected, the write survives the
 * merge. No record says which happened, so replicas with equal vectors could differ.
 *
 * A merge that decides such a case therefore adds a merge mark: a vector entry without records, which is
 * stable at once. A peer that lacks a stable entry gets whole states, so the decision spreads by merges.
 */

import { must } from '../../../../foundation/std/index.ts';
import { compareVersions, versionOf, type Write } from '../data/record.ts';
import { State } from '../data/state.ts';
import { dominatesVector, type VersionVector, versionVectorIncludesRecord } from '../data/vector.ts';
import type { MergeBasis } from '../durable/notes.ts';
import type { StagedSnapshot } from './staged.ts';
import { mergeSnapshotTrailer, snapshotTrailerOf } from './trailer.ts';

/** One of the two states, as the rule sees it. */
interface MergeSide {
  readonly state: State;
  readonly stable: VersionVector;
  readonly horizon: number;
  writeOf(key: string): Write | undefined;
}

/** Returns a new state. `own` stays unchanged, because a scan may still be reading it. */
export function mergeWholeSnapshot(own: State, staged: StagedSnapshot, basis: MergeBasis): State {
  const trailer = must(staged.trailer, 'the end of a snapshot');
  const merged = new State();
  for (const write of staged.writes) merged.table.apply(write);
  mergeSnapshotTrailer(merged, trailer);

  const mine = ownSideOf(own, basis);
  const theirs: MergeSide = { ...trailer, state: merged, writeOf: (key) => merged.table.get(key) };
  const needsMark = mergeWrites(mine, theirs);

  const { stable, horizon, keepsInitialMembers } = basis;
  mergeSnapshotTrailer(merged, { ...snapshotTrailerOf(own, keepsInitialMembers), stable, horizon });
  if (needsMark) {
    merged.applied.set(basis.mark, 1);
    merged.claims.restore(new Map([[basis.mark, 1]]));
  }
  return merged;
}

/** Adds a partial snapshot to the state, as its records would have been applied. */
export function addPartialSnapshot(state: State, { writes, trailer }: StagedSnapshot): void {
  for (const write of writes) {
    // A write that has also arrived as a record may have been deleted since.
    if (!versionVectorIncludesRecord(state.applied, write)) state.table.apply(write);
  }
  mergeSnapshotTrailer(state, must(trailer, 'the end of a snapshot'));
}

/**
 * Whether a snapshot that leaves out what `accepted` includes can be added as records would be. It cannot if
 * either side has collected or decided something that the other has to merge.
 */
export function isPartialSnapshotEnough(
  own: State,
  accepted: VersionVector,
  staged: StagedSnapshot,
): boolean {
  const trailer = must(staged.trailer, 'the end of a snapshot');
  if (!dominatesVector(accepted, trailer.stable) || hasMarkBeyond(own, trailer.applied)) return false;

  return !staged.writes.some(
    (write) => !versionVectorIncludesRecord(accepted, write) && own.table.isLate(write),
  );
}

/** A mark is the only vector entry that belongs to no incarnation. */
function hasMarkBeyond({ applied, nodes }: State, vector: VersionVector): boolean {
  return [...applied.keys()].some((origin) => nodes.nodeOf(origin) === undefined && !vector.has(origin));
}

function ownSideOf(state: State, { stable, horizon }: MergeBasis): MergeSide {
  const writeOf = (key: string): Write | undefined => {
    const write = state.table.get(key);
    const isTombstone = write !== undefined && write.value === undefined;
    return isTombstone && versionVectorIncludesRecord(stable, write) ? undefined : write;
  };
  return { state, stable, horizon, writeOf };
}

/** Turns the table of `theirs` into the merged one. Returns whether the result needs a mark. */
function mergeWrites(mine: MergeSide, theirs: MergeSide): boolean {
  const { table } = theirs.state;
  const isMineUnexplained = unexplainedOutcomesOf(mine, theirs);
  const isTheirsUnexplained = unexplainedOutcomesOf(theirs, mine);
  let needsMark = false;

  const mergeKey = (key: string): void => {
    const own = mine.writeOf(key);
    const other = theirs.writeOf(key);
    if (own !== undefined && other !== undefined && !isLater(own, other) && !isLater(other, own)) return;

    const winner = laterOf(unlessSeenBy(theirs, own), unlessSeenBy(mine, other));
    needsMark ||= isMineUnexplained(own, winner) || isTheirsUnexplained(other, winner);
    if (winner === other) return;

    table.drop(key);
    if (winner !== undefined) table.apply(winner);
  };

  const onlyTheirs = [...table.writes()].filter(({ key }) => mine.state.table.get(key) === undefined);
  for (const { key } of mine.state.table.writes()) mergeKey(key);
  for (const { key } of onlyTheirs) mergeKey(key);
  return needsMark;
}

/** A side that has seen a write, and holds another or none for its key, has replaced or deleted it. */
function unlessSeenBy({ state }: MergeSide, write: Write | undefined): Write | undefined {
  const isSeen = write !== undefined && (state.covers(write) || state.covers(versionOf(write)));
  return isSeen ? undefined : write;
}

/** Returns a test of whether a peer that applies only records could treat a write of `side` differently. */
function unexplainedOutcomesOf(
  side: MergeSide,
  other: MergeSide,
): (write: Write | undefined, winner: Write | undefined) => boolean {
  const hasMissedDeletes = !dominatesVector(side.state.applied, other.stable);
  const hasUnknownMark = hasMarkBeyond(side.state, other.state.applied);

  return (write, winner) => {
    if (write === undefined) return false;
    // The write may have outlived a delete that the other side has collected.
    if (write === winner) return hasMissedDeletes && versionOf(write).stamp <= other.horizon;
    // The write may have outlived a delete in an earlier merge, and no later write says that it is gone now.
    return hasUnknownMark && (winner === undefined || isLater(write, winner));
  };
}

function isLater(one: Write, other: Write): boolean {
  return compareVersions(versionOf(one), versionOf(other)) > 0;
}

function laterOf(one: Write | undefined, other: Write | undefined): Write | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  return isLater(one, other) ? one : other;
}
