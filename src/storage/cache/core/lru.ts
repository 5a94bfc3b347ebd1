interface Place<Value> {
  readonly key: string;
  value: Value;
  newer: Place<Value> | undefined;
  older: Place<Value> | undefined;
}

/**
 * A least-recently-used map with constant-time operations.
 *
 * Invariant: the list from `#newest` along `older` to `#oldest` holds each entry once, in the order of last
 * use.
 */
export class LruMap<Value> {
  readonly #entriesMax: number;
  readonly #places = new Map<string, Place<Value>>();
  #newest: Place<Value> | undefined;
  #oldest: Place<Value> | undefined;

  constructor(entriesMax: number) {
    this.#entriesMax = entriesMax;
  }

  get size(): number {
    return this.#places.size;
  }

  /** Returns the value, and marks it as most recently used. */
  get(key: string): Value | undefined {
    const place = this.#places.get(key);
    if (place === undefined) return undefined;
    if (place !== this.#newest) {
      this.#unlink(place);
      this.#link(place);
    }
    return place.value;
  }

  /** Stores the value. Returns whether another entry was evicted. */
  set(key: string, value: Value): boolean {
    const known = this.#places.get(key);
    if (known !== undefined) this.#unlink(known);
    const place = known ?? { key, value, newer: undefined, older: undefined };
    place.value = value;
    this.#places.set(key, place);
    this.#link(place);
    if (this.#places.size <= this.#entriesMax || this.#oldest === undefined) return false;
    this.delete(this.#oldest.key);
    return true;
  }

  delete(key: string): boolean {
    const place = this.#places.get(key);
    if (place === undefined) return false;
    this.#places.delete(key);
    this.#unlink(place);
    return true;
  }

  clear(): void {
    this.#places.clear();
    this.#newest = undefined;
    this.#oldest = undefined;
  }

  /** Iterates from the most recently used entry. The cache must not change during the iteration. */
  *entries(): Generator<readonly [key: string, value: Value]> {
    for (let place = this.#newest; place !== undefined; place = place.older) yield [place.key, place.value];
  }

  #link(place: Place<Value>): void {
    place.newer = undefined;
    place.older = this.#newest;
    if (this.#newest === undefined) this.#oldest = place;
    else this.#newest.newer = place;
    this.#newest = place;
  }

  #unlink(place: Place<Value>): void {
    if (place.newer === undefined) this.#newest = place.older;
    else place.newer.older = place.older;
    if (place.older === undefined) this.#oldest = place.newer;
    else place.older.newer = place.newer;
  }
}
