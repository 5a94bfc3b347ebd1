/** The fewest deletions between two copies of the table. */
const deletionsPerCopyMin = 256;

/**
 * A map for entries that live briefly, such as requests in flight, which lets them be collected young.
 *
 * V8 replaces a Map's hash table after every few insertions and deletions, and each replaced table points to
 * its successor. Once one table is in the old generation, that chain keeps all later tables and their entries
 * alive until the next full collection. Every scavenge then copies finished requests, and takes ten times as
 * long. A regular copy into a new Map ends the chain.
 */
export class InFlightMap<Key, Value> {
  #entries = new Map<Key, Value>();
  #deletionsSinceCopy = 0;

  get size(): number {
    return this.#entries.size;
  }

  /** The value of the key that was inserted first. */
  get oldest(): Value | undefined {
    return this.#entries.values().next().value;
  }

  has(key: Key): boolean {
    return this.#entries.has(key);
  }

  get(key: Key): Value | undefined {
    return this.#entries.get(key);
  }

  set(key: Key, value: Value): void {
    this.#entries.set(key, value);
  }

  delete(key: Key): boolean {
    if (!this.#entries.delete(key)) return false;

    this.#deletionsSinceCopy += 1;
    // Waiting for as many deletions as there are entries keeps the cost of a deletion constant.
    if (this.#deletionsSinceCopy >= Math.max(deletionsPerCopyMin, this.#entries.size)) {
      this.#entries = new Map(this.#entries);
      this.#deletionsSinceCopy = 0;
    }
    return true;
  }

  clear(): void {
    this.#entries = new Map();
  }

  /** Visits the keys in the order of insertion. One that is added during the visit may be left out. */
  *keys(): Generator<Key> {
    for (const key of this.#entries.keys()) {
      if (this.#entries.has(key)) yield key;
    }
  }

  *values(): Generator<Value> {
    for (const key of this.keys()) yield this.#entries.get(key) as Value;
  }

  *[Symbol.iterator](): Generator<[Key, Value]> {
    for (const key of this.keys()) yield [key, this.#entries.get(key) as Value];
  }
}
