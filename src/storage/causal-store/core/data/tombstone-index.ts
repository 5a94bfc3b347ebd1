import { limits } from '../../limits.ts';
import type { Write } from './record.ts';
import { type VersionVector, versionVectorEntryOf } from './vector.ts';

/** The tombstones of one origin's stream. */
interface Row {
  tombstones: Write[];
  /** Streams arrive in sequence order, but a snapshot delivers its tombstones in key order. */
  isSorted: boolean;
  /** At this size, the tombstones that a later write has replaced are dropped. */
  sweepAt: number;
}

/** Tombstones in the order of their origin's stream, so that those which all members have form a prefix. */
export class TombstoneIndex {
  readonly #rows = new Map<string, Row>();
  readonly #isCurrent: (tombstone: Write) => boolean;

  /** `isCurrent` returns whether a tombstone is still the winning write of its key. */
  constructor(isCurrent: (tombstone: Write) => boolean) {
    this.#isCurrent = isCurrent;
  }

  /** The number of tombstones kept, including superseded ones. */
  get size(): number {
    let size = 0;
    for (const { tombstones } of this.#rows.values()) size += tombstones.length;
    return size;
  }

  add(tombstone: Write): void {
    const row = this.#rows.get(tombstone.origin);
    if (row === undefined) {
      const sweepAt = limits.gravesSweptMin;
      this.#rows.set(tombstone.origin, { tombstones: [tombstone], isSorted: true, sweepAt });
      return;
    }
    const last = row.tombstones.at(-1);
    if (last !== undefined && last.sequence > tombstone.sequence) row.isSorted = false;
    row.tombstones.push(tombstone);
    if (row.tombstones.length < row.sweepAt) return;
    // Drops superseded tombstones, or a key that is repeatedly written and deleted would leave one each time.
    row.tombstones = row.tombstones.filter(this.#isCurrent);
    row.sweepAt = Math.max(limits.gravesSweptMin, 2 * row.tombstones.length);
  }

  /** Returns the tombstones that the version vector includes, and that were not superseded. */
  within(vector: VersionVector): Write[] {
    return [...this.#rows].flatMap(([origin, row]) => {
      const end = endOf(row, versionVectorEntryOf(vector, origin));
      return row.tombstones.slice(0, end).filter(this.#isCurrent);
    });
  }

  /** Removes the tombstones that the version vector includes, and returns those that were not superseded. */
  take(within: VersionVector): Write[] {
    const taken: Write[] = [];
    for (const [origin, row] of this.#rows) {
      const upTo = versionVectorEntryOf(within, origin);
      const end = endOf(row, upTo);
      if (end === 0) continue;
      for (const tombstone of row.tombstones.splice(0, end)) {
        if (this.#isCurrent(tombstone)) taken.push(tombstone);
      }
      if (row.tombstones.length === 0) this.#rows.delete(origin);
    }
    return taken;
  }
}

/** Returns how many of the row's tombstones have a sequence up to `upTo`. */
function endOf(row: Row, upTo: number): number {
  if (!row.isSorted) {
    row.tombstones.sort((one, other) => one.sequence - other.sequence);
    row.isSorted = true;
  }
  const { tombstones } = row;
  let end = 0;
  while (end < tombstones.length && (tombstones[end] as Write).sequence <= upTo) end++;
  return end;
}
