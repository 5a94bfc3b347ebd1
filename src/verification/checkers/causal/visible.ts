import { groupIndexes } from './grouping.ts';
import { elementAt, noOperationIndex } from './ints.ts';
import type { SessionOrderedHistory } from './layout.ts';

/**
 * Groups writes into runs. A run lists, in session order, the writes to one key that are visible in one
 * session. Only the last write of a run that a vector clock covers matters, since the earlier writes precede
 * it in every possible order. A cursor in each run finds that write, and only moves forward while the vector
 * clocks grow.
 */
export class WriteVisibilityIndex {
  /**
   * The range of runs (per-session lists of writes) for each key: from `first[key]` up to, but excluding,
   * `first[key + 1]`.
   */
  readonly first: Int32Array;
  /** The session of each run, which is the sequence of writes to one key that are visible in one session. */
  readonly session: Int32Array;
  /** The entries of all runs: a write, and the operation at which it becomes visible. */
  readonly writes: Int32Array;
  readonly where: Int32Array;
  /** The offset at which each run begins, followed by the end of the last run. */
  readonly start: Int32Array;
  /** For each run of writes, the index after the last write found so far. */
  readonly #cursor: Int32Array;

  /**
   * @param where The operations at which the writes become visible, in ascending order. They determine each
   * write's key and session. @param source If those operations are reads, the write that each saw. If it is
   * omitted, the operations are the writes themselves.
   */
  constructor(layout: SessionOrderedHistory, where: Int32Array, source?: Int32Array) {
    const keys = where.map((operation) => elementAt(layout.key, operation));
    this.where = groupIndexes(keys, layout.keyCount).order.map((index) => elementAt(where, index));
    this.writes = source === undefined ? this.where : this.where.map((read) => elementAt(source, read));

    this.first = new Int32Array(layout.keyCount + 1);
    const start: number[] = [];
    let key = noOperationIndex;
    let session = noOperationIndex;

    for (const [place, operation] of this.where.entries()) {
      const isSameKey = key === elementAt(layout.key, operation);
      if (isSameKey && session === elementAt(layout.session, operation)) continue;

      while (key < elementAt(layout.key, operation)) {
        key++;
        this.first[key] = start.length;
      }
      session = elementAt(layout.session, operation);
      start.push(place);
    }
    this.first.fill(start.length, key + 1);

    this.session = Int32Array.from(start, (place) =>
      elementAt(layout.session, elementAt(this.where, place)),
    );
    this.start = Int32Array.from([...start, where.length]);
    this.#cursor = new Int32Array(start.length);
  }

  /** Resets the cursors for this key. */
  enter(key: number): void {
    for (let run = elementAt(this.first, key); run < elementAt(this.first, key + 1); run++) {
      this.#cursor[run] = elementAt(this.start, run);
    }
  }

  /** Returns the last write of a run that is visible at this vector clock entry, or `noOperationIndex`. */
  reach(run: number, entry: number): number {
    const end = elementAt(this.start, run + 1);
    let cursor = elementAt(this.#cursor, run);
    while (cursor < end && elementAt(this.where, cursor) <= entry) cursor++;
    this.#cursor[run] = cursor;
    return cursor === elementAt(this.start, run) ? noOperationIndex : elementAt(this.writes, cursor - 1);
  }

  /** The write `count` places after the one that `reach` found, or `noOperationIndex` past the end. */
  after(run: number, count: number): number {
    const place = elementAt(this.#cursor, run) + count - 1;
    return place < elementAt(this.start, run + 1) ? elementAt(this.writes, place) : noOperationIndex;
  }
}
