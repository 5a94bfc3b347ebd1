import { must } from '../../../foundation/std/index.ts';
import {
  compareVersions,
  type Opening,
  type RecordId,
  type StoreRecord,
  versionOf,
  type Write,
} from '../core/data/record.ts';
import { State } from '../core/data/state.ts';
import {
  advanceVersionVector,
  versionVectorEntryOf,
  versionVectorIncludesRecord,
  versionVectorToRecordIds,
} from '../core/data/vector.ts';
import type { RejoiningReplicaIdentity, ReplicaIdentity } from '../core/durable/notes.ts';
import type { StagedSnapshot } from '../core/snapshots/staged.ts';
import { mergeSnapshotTrailer } from '../core/snapshots/trailer.ts';
import type { Quarantined } from './quarantine.ts';

export interface ReplicaRejoinPlan {
  readonly state: State;
  /** The new incarnation's first records: the one that announces it, then the resubmitted writes. */
  readonly records: readonly StoreRecord[];
  readonly quarantined: readonly Quarantined[];
}

/**
 * Rejoins a replica that is no longer a member, because it was removed or its disk is new or an old
 * copy. The others' snapshot replaces its state: a key that the snapshot covers but lacks was deleted. A new
 * incarnation resubmits the writes that only this replica has, under their original timestamps and record
 * ids, so conflicts resolve as they would have. One case is undecidable: a missing key whose write is older
 * than the last collected tombstone, so that the others may have forgotten a delete. That write is
 * quarantined.
 *
 * The function is pure, so replaying the journal yields the same records.
 */
export function planReplicaRejoin(
  old: State,
  staged: StagedSnapshot,
  was: ReplicaIdentity,
  becomes: RejoiningReplicaIdentity & { group: number },
): ReplicaRejoinPlan {
  const trailer = must(staged.trailer, 'the end of a published snapshot');
  const state = new State();
  for (const write of staged.writes) state.table.apply(write);
  mergeSnapshotTrailer(state, trailer);

  const again: Write[] = [];
  const quarantined: Quarantined[] = [];
  for (const write of surplusOf(old, trailer.applied)) {
    const verdict = resolveStaleWrite(write, state.table.get(write.key), trailer.horizon);
    if (verdict === 'wins') again.push(write);
    else if (verdict === 'undecidable') quarantined.push(setAside(write));
  }

  const { origin } = becomes;
  const stampMax = Math.max(becomes.stamp, old.stampMax + 1, trailer.stampMax + 1);
  const abandons = abandonedBy(old, was, trailer.applied);
  const opening: Opening = {
    kind: 'opening',
    group: becomes.group,
    origin,
    sequence: 1,
    stamp: stampMax,
    dependencies: versionVectorToRecordIds(state.applied),
    node: becomes.node,
    start: becomes.start,
    address: becomes.address,
    leaves: becomes.leaves,
    abandons,
    vouches: vouchedBy(old, trailer.applied, abandons),
    handsIn: again.length,
  };
  const records: StoreRecord[] = [opening];
  for (const write of again) {
    const sequence = records.length + 1;
    const { stamp, origin: firstOrigin, sequence: firstSequence } = versionOf(write);
    const first = { stamp, origin: firstOrigin, sequence: firstSequence };
    records.push({ ...write, origin, sequence, stamp: stampMax, dependencies: [], first });
  }
  for (const record of records) state.apply(record);
  return { state, records, quarantined };
}

/** Returns the local writes that the other replicas lack, ordered by version so that every replay agrees. */
function surplusOf(old: State, covered: ReadonlyMap<string, number>): Write[] {
  const surplus: Write[] = [];
  for (const write of old.table.writes())
    if (!versionVectorIncludesRecord(covered, write)) surplus.push(write);
  return surplus.sort((one, two) => compareVersions(versionOf(one), versionOf(two)));
}

/**
 * Returns the incarnations whose every record is accounted for. Among this node's, that is only the running
 * one: the disk may be a copy that lacks the last records of an earlier one.
 */
function abandonedBy(old: State, was: ReplicaIdentity, covered: ReadonlyMap<string, number>): string[] {
  const abandoned = new Set([was.origin]);
  // If the other replicas lack the record that marked an origin as abandoned, it must be marked again.
  for (const [origin, by] of old.nodes.abandoned)
    if (!versionVectorIncludesRecord(covered, by)) abandoned.add(origin);
  return [...abandoned].sort();
}

/**
 * Returns the remaining records that the old state had and all other replicas lack. Those that still
 * decide a key's value are resubmitted, so that no request waits for ever for a record that no replica has.
 */
function vouchedBy(
  old: State,
  covered: ReadonlyMap<string, number>,
  abandons: readonly string[],
): readonly RecordId[] {
  const upTo = new Map<string, number>();
  const vouch = (origin: string, sequence: number): void => {
    if (sequence > versionVectorEntryOf(covered, origin) && !abandons.includes(origin))
      advanceVersionVector(upTo, origin, sequence);
  };
  for (const [origin, sequence] of old.applied) vouch(origin, sequence);
  for (const [origin, { upTo: sequence, by }] of old.nodes.vouched) {
    if (versionVectorIncludesRecord(old.applied, by) && !versionVectorIncludesRecord(covered, by))
      vouch(origin, sequence);
  }
  return versionVectorToRecordIds(upTo).toSorted((one, other) => (one.origin < other.origin ? -1 : 1));
}

/** Decides what to do with a write that may be older than the tombstones already collected. */
export function resolveStaleWrite(
  mine: Write,
  theirs: Write | undefined,
  horizon: number,
): 'wins' | 'loses' | 'undecidable' {
  const version = versionOf(mine);
  if (theirs !== undefined) return compareVersions(version, versionOf(theirs)) > 0 ? 'wins' : 'loses';
  // A delete always wins: a client that has seen the deletion must not see the old value if that arrives
  // later.
  if (mine.value === undefined) return 'wins';
  return version.stamp > horizon ? 'wins' : 'undecidable';
}

function setAside(write: Write): Quarantined {
  const { stamp, origin, sequence } = versionOf(write);
  return { key: write.key, value: must(write.value, 'a value'), stamp, dot: `${origin}:${sequence}` };
}
