/**
 * The records that replicas exchange and journal. Every record has an id: the incarnation that wrote it,
 * and a sequence that runs from 1 without gaps. Papers on version vectors call this pair a dot.
 */
export interface RecordId {
  /** The id of the incarnation that wrote the record: 16 hexadecimal digits, drawn at random. */
  readonly origin: string;
  /** The position among that incarnation's records, starting at 1. */
  readonly sequence: number;
}

/**
 * Orders two values of one key identically on all replicas: the higher timestamp wins, then the higher record
 * id.
 */
export interface WriteVersion extends RecordId {
  /** Hybrid logical time (Kulkarni et al. 2014): milliseconds of the wall clock times 1024, or later. */
  readonly stamp: number;
}

interface RecordHead extends RecordId {
  /** The shard group that the record belongs to. */
  readonly group: number;
  readonly stamp: number;
  /** The records that must be applied before this one, besides the earlier ones of its incarnation. */
  readonly dependencies: readonly RecordId[];
}

/** @internal Sets a key to a JSON value, or deletes it and leaves a tombstone. */
export interface Write extends RecordHead {
  readonly kind: 'write';
  readonly key: string;
  readonly value: string | undefined;
  /** The original version, if a join of 0.8.0 or earlier has resubmitted the write with this record. */
  readonly first: WriteVersion | undefined;
}

/**
 * A record without a value that says what its origin has applied: its dependencies are those entries of the
 * origin's version vector that have changed since its last claim.
 */
export interface Claim extends RecordHead {
  readonly kind: 'claim';
  /**
   * Whether the origin has applied only other claims since its own last one. No replica responds to an echo
   * with a claim of its own.
   */
  readonly isEcho: boolean;
}

/** The first record of an incarnation: its identity. Its dependencies are the whole version vector. */
export interface Opening extends RecordHead {
  readonly kind: 'opening';
  /** The durable identity of the disk: 16 hexadecimal digits. */
  readonly node: string;
  /** The number of times that the node has started. */
  readonly start: number;
  /** The node's address. */
  readonly address: string;
  /** The address that the node gives up. Only 0.8.0 and earlier write this, and the three fields below. */
  readonly leaves: string | undefined;
  /**
   * Earlier incarnations of this node that ended before the other replicas had accepted all their records.
   * The next `handsIn` records of this stream resubmit the writes that should survive. A replica that has
   * applied those stops waiting for any record of these incarnations.
   */
  readonly abandons: readonly string[];
  /**
   * Records of other nodes' incarnations that were applied here but that the other replicas lacked, and may
   * never get. They count as applied at any replica that has the resubmitted records.
   */
  readonly vouches: readonly RecordId[];
  readonly handsIn: number;
}

/** An address becomes a member, or stops being one. */
export interface MemberChange extends RecordHead {
  readonly kind: 'member';
  readonly address: string;
  readonly present: boolean;
  /**
   * The joining node of an admission, or `vacated` if the replica has moved away. An operator's change names
   * nobody. In 0.9.0 and earlier it named a process, which no longer matters.
   */
  readonly who: string | undefined;
  /**
   * The admitting replica already knew the address as a member, so only the node at that address changes. A
   * join in flight therefore cannot undo an operator's concurrent removal.
   */
  readonly rebinds: boolean;
}

/** @internal */
export type StoreRecord = Write | Claim | Opening | MemberChange;

/** A record with its wire form, which journal, log and network share. */
export interface EncodedRecord {
  readonly record: StoreRecord;
  readonly bytes: Uint8Array;
}

/** @internal Returns a negative number if `one` loses to `two`. */
export function compareVersions(one: WriteVersion, two: WriteVersion): number {
  if (one.stamp !== two.stamp) return one.stamp - two.stamp;
  if (one.origin !== two.origin) return one.origin < two.origin ? -1 : 1;
  return one.sequence - two.sequence;
}

/** @internal */
export function versionOf(record: StoreRecord): WriteVersion {
  return record.kind === 'write' ? (record.first ?? record) : record;
}
