import { limits } from '../../limits.ts';
import { compareVersions, versionOf, type Write } from './record.ts';
import { type Page, SortedKeys } from './sorted-keys.ts';
import { TombstoneIndex } from './tombstone-index.ts';
import type { VersionVector } from './vector.ts';

/**
 * The winning write of each key, which is a tombstone for a delete.
 *
 * Invariants: a write is replaced only by a higher version, except in a merge of whole states; `live` lists
 * the keys with a value, in order.
 */
export class LastWriterWinsTable {
  readonly #writes = new Map<string, Write>();
  readonly #live = new SortedKeys();
  readonly #tombstoneIndex = new TombstoneIndex(
    (tombstone) => this.#writes.get(tombstone.key) === tombstone,
  );
  #tombstoneCount = 0;
  #bytes = 0;
  /**
   * The highest timestamp of a collected tombstone. A missing key whose write is older may have been deleted.
   */
  horizon = 0;
  /** Called for every collected tombstone, for tests. */
  onCollected: ((tombstone: Write) => void) | undefined;
  /** Called for every key that changes. */
  #observers = new Set<(key: string) => void>();

  /** The number of keys with a value. */
  get size(): number {
    return this.#live.size;
  }

  /** The number of keys, including tombstones. */
  get entries(): number {
    return this.#writes.size;
  }

  get tombstones(): number {
    return this.#tombstoneCount;
  }

  /** An estimate of the memory that the keys, values and tombstones take. */
  get bytes(): number {
    return this.#bytes;
  }

  /** By how much `bytes` would change if the key got this value. */
  growthBytes(key: string, value: string): number {
    return bytesOf({ key, value }) - bytesOf(this.#writes.get(key));
  }

  get(key: string): Write | undefined {
    return this.#writes.get(key);
  }

  writes(): IterableIterator<Write> {
    return this.#writes.values();
  }

  /** Applies a write. Returns whether the key had a value before and whether the write won. */
  apply(write: Write): { readonly existed: boolean; readonly wins: boolean } {
    const before = this.#writes.get(write.key);
    const existed = before?.value !== undefined;
    if (before !== undefined && compareVersions(versionOf(write), versionOf(before)) <= 0) {
      return { existed, wins: false };
    }
    this.#writes.set(write.key, write);
    this.#bytes += bytesOf(write) - bytesOf(before);
    if (before !== undefined && before.value === undefined) this.#tombstoneCount--;
    if (write.value === undefined) {
      this.#tombstoneCount++;
      this.#tombstoneIndex.add(write);
    }
    if (existed !== (write.value !== undefined)) {
      if (existed) this.#live.delete(write.key);
      else this.#live.add(write.key);
    }
    for (const changed of this.#observers) changed(write.key);
    return { existed, wins: true };
  }

  /** Removes a key's write and leaves no tombstone. No scan may be reading the table. */
  drop(key: string): void {
    const write = this.#writes.get(key);
    if (write === undefined) return;

    this.#writes.delete(key);
    this.#bytes -= bytesOf(write);
    if (write.value === undefined) this.#tombstoneCount--;
    else this.#live.delete(key);
  }

  /** Whether a write is late: it could have lost to a collected tombstone. Only a merge decides that. */
  isLate(write: Write): boolean {
    return versionOf(write).stamp <= this.horizon;
  }

  /** The horizon as it will be when the tombstones within `stable` have been collected. */
  horizonAt(stable: VersionVector): number {
    const due = this.#tombstoneIndex.within(stable);
    return due.reduce((horizon, each) => Math.max(horizon, versionOf(each).stamp), this.horizon);
  }

  /**
   * Removes the tombstones that every member is known to have. It removes none during a scan, whose reader
   * may already have the deleted value and would never learn of the delete.
   */
  collect(stable: VersionVector): number {
    if (this.#observers.size > 0) return 0;
    const tombstones = this.#tombstoneIndex.take(stable);
    for (const tombstone of tombstones) {
      this.drop(tombstone.key);
      this.horizon = Math.max(this.horizon, versionOf(tombstone).stamp);
      this.onCollected?.(tombstone);
    }
    return tombstones.length;
  }

  page(prefix: string, after: string | undefined, most: number): Page {
    return this.#live.page(prefix, after, most);
  }

  /** Calls `changed` with every key that changes. Returns a function that unsubscribes. */
  observe(changed: (key: string) => void): () => void {
    this.#observers.add(changed);
    return () => this.#observers.delete(changed);
  }
}

function bytesOf(write: Pick<Write, 'key' | 'value'> | undefined): number {
  if (write === undefined) return 0;
  return limits.keyOverheadBytes + textBytes(write.key) + textBytes(write.value ?? '');
}

const beyondLatin1 = /[\u0100-\uffff]/;

/** V8 stores a whole string with two bytes a character if a single one of them is beyond Latin-1. */
function textBytes(text: string): number {
  return beyondLatin1.test(text) ? 2 * text.length : text.length;
}
