/**
 * Merges the whole states of two replicas by the observed-remove rule (Bieniusa and others, "An optimized
 * conflict-free replicated set", 2012): a write is dropped if the other side has seen it, and no longer holds
 * it. Of two writes that remain for a key, the later one wins.
 *
 * A write can thus outlive a concurrent delete whose tombstone was collected, although it loses at a replica
 * that still has the tombstone. No record says which happened. So a merge that decides such a case adds a
 * mark to the state: a vector entry without records, which is stable at once. A peer that lacks a stable
 * entry gets whole states, so the decision spreads by merges, and equal vectors still imply equal values.
 */
import { must } from '../../../foundation/std/index.ts';
import { mergeSnapshotTrailer, snapshotTrailerOf } from './header.ts';
import { compareVersions, versionOf, type Write } from './record.ts';
import type { StagedSnapshot } from './scan.ts';
import { State } from './state.ts';
import { dominatesVector, type VersionVector, versionVectorIncludesRecord } from './vector.ts';

/** What a merge depends on besides the journal's records. Collecting a tombstone is not journalled. */
export interface MergeBasis {
  /** The local stable vector. The tombstones within it count as collected. */
  readonly stable: VersionVector;
  /** The highest timestamp of those tombstones. */
  readonly horizon: number;
  /** The id of the mark, in case one is needed. */
  readonly mark: string;
  /** False for a newcomer, whose configured list gives way to the members of the store that it joins. */
  readonly keepsList: boolean;
}

/** One of the two states, as the rule sees it. */
interface MergeSide {
  readonly state: State;
  readonly stable: VersionVector;
  readonly horizon: number;
  writeOf(key: string): Write | undefined;
}

/** Returns a new state. `own` stays unchanged, because a scan may still be reading it. */
export function mergeWholeSnapshot(own: State, staged: StagedSnapshot, basis: MergeBasis): State {
  const header = must(staged.header, 'the end of a published snapshot');
  const merged = new State();
  for (const write of staged.writes) merged.table.apply(write);
  mergeSnapshotTrailer(merged, header);

  const mine = ownSideOf(own, basis);
  const theirs: MergeSide = { ...header, state: merged, writeOf: (key) => merged.table.get(key) };
  const needsMark = mergeWrites(mine, theirs);

  const { stable, horizon, keepsList } = basis;
  mergeSnapshotTrailer(merged, { ...snapshotTrailerOf(own, keepsList), stable, horizon });
  if (needsMark) {
    merged.applied.set(basis.mark, 1);
    merged.claims.restore(new Map([[basis.mark, 1]]));
  }
  return merged;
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
  const header = must(staged.header, 'the end of a snapshot');
  if (!dominatesVector(accepted, header.stable) || hasMarkBeyond(own, header.applied)) return false;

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
