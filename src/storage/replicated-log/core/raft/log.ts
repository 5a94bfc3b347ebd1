import { assert, must } from '../../../../foundation/std/index.ts';
import type { LogEntry, LogPosition } from './entry.ts';

/** The minimum number of dropped entries, or of their bytes, before the array is compacted. */
const shiftEntriesMin = 1_024;
const shiftBytesMin = 1024 * 1024;

/**
 * The in-memory log: the entries after `base`, which summarises all earlier ones. Entries are appended at the
 * end, truncated there when they conflict with a leader's (Raft, 5.3), and dropped at the front when
 * snapshots cover them. It knows nothing of commitment or disks.
 */
export class InMemoryLog {
  #base: LogPosition;
  #entries: LogEntry[] = [];
  /** Entries at the front of the array that are dropped already. */
  #dropped = 0;
  #droppedBytes = 0;
  /** Total size of the entries in the array. */
  #bytes = 0;

  constructor(base: LogPosition = { term: 0, index: 0 }) {
    this.#base = base;
  }

  /** The position of the last compacted entry. */
  get base(): LogPosition {
    return this.#base;
  }

  get last(): LogPosition {
    const last = this.#entries.length > this.#dropped ? this.#entries.at(-1) : undefined;
    return last === undefined ? this.#base : { term: last.term, index: this.lastIndex };
  }

  get lastIndex(): number {
    return this.#base.index + this.#entries.length - this.#dropped;
  }

  /** The size of the entries after the base. */
  get bytes(): number {
    return this.#bytes - this.#droppedBytes;
  }

  /** Returns undefined for an index before the base or after the end. */
  termAt(index: number): number | undefined {
    if (index === this.#base.index) return this.#base.term;
    return this.entryAt(index)?.term;
  }

  /** Whether this log is known to have, or to have compacted, another entry than the one at `position`. */
  contradicts({ term, index }: LogPosition): boolean {
    // Terms never fall, so no compacted entry has a later term than the base.
    if (index < this.#base.index) return term > this.#base.term;
    return index <= this.lastIndex && this.termAt(index) !== term;
  }

  entryAt(index: number): LogEntry | undefined {
    return index <= this.#base.index
      ? undefined
      : this.#entries[index - this.#base.index - 1 + this.#dropped];
  }

  append(entry: LogEntry): void {
    const before = this.#entries.length > this.#dropped ? this.#entries.at(-1) : undefined;
    assert(entry.term >= (before ?? this.#base).term, 'terms in a log never fall');
    this.#entries.push(entry);
    this.#bytes += entry.encoded.byteLength;
  }

  /** Removes the entry at `index` and all later ones. */
  truncate(index: number): void {
    assert(index > this.#base.index, 'what a snapshot covers is not cut off');
    while (this.lastIndex >= index) this.#bytes -= this.#entries.pop()?.encoded.byteLength ?? 0;
  }

  /** Returns the entries from `index` on that fit into `bytesMax`, but at least one. */
  batch(index: number, bytesMax: number): LogEntry[] {
    const batch: LogEntry[] = [];
    let bytes = 0;
    for (let at = index; at <= this.lastIndex; at++) {
      const entry = must(this.entryAt(at), 'an entry of the log');
      bytes += entry.encoded.byteLength;
      if (batch.length > 0 && bytes > bytesMax) break;
      batch.push(entry);
    }
    return batch;
  }

  /** Returns all entries after `index`, for a snapshot that is written while the log grows. */
  tail(index: number): LogEntry[] {
    return this.#entries.slice(index - this.#base.index + this.#dropped);
  }

  /** The index up to which entries must be dropped for the rest to fit these limits. */
  beyond(entriesMax: number, bytesMax: number): number {
    let index = Math.max(this.#base.index, this.lastIndex - entriesMax);
    let { bytes } = this;
    for (let at = this.#base.index + 1; bytes > bytesMax && at <= this.lastIndex; at++) {
      bytes -= this.entryAt(at)?.encoded.byteLength ?? 0;
      index = Math.max(index, at);
    }
    return index;
  }

  /** Drops the entries up to `index`. */
  dropUntil(index: number): void {
    if (index <= this.#base.index) return;
    const term = must(this.termAt(index), 'the term at the new base');
    const dropped = this.#dropped + index - this.#base.index;
    for (let at = this.#dropped; at < dropped; at++) {
      this.#droppedBytes += this.#entries[at]?.encoded.byteLength ?? 0;
    }
    this.#dropped = dropped;
    this.#base = { term, index };
    const isLittle = this.#dropped < shiftEntriesMin && this.#droppedBytes < shiftBytesMin;
    if (isLittle && this.#dropped < this.#entries.length) return;
    this.#entries = this.#entries.slice(this.#dropped);
    this.#dropped = 0;
    this.#bytes -= this.#droppedBytes;
    this.#droppedBytes = 0;
  }

  /** Restarts the log after a snapshot received from another replica. */
  reset(base: LogPosition): void {
    this.#base = base;
    this.#entries = [];
    this.#dropped = 0;
    this.#droppedBytes = 0;
    this.#bytes = 0;
  }

  /**
   * Returns the last position at or before `index` whose term is at most `term`. The other log cannot match
   * beyond it, so the leader skips conflicting entries instead of probing each one (Raft, 5.3).
   */
  lastUpTo(term: number, index: number): LogPosition {
    let at = Math.min(index, this.lastIndex);
    while (at > this.#base.index && must(this.termAt(at), 'a term') > term) at--;
    return { index: at, term: this.termAt(at) ?? 0 };
  }
}
