import { must } from '../../../../foundation/std/index.ts';
import type { EncodedRecord } from '../data/record.ts';
import { type VersionVector, versionVectorEntryOf } from '../data/vector.ts';
import { IndexedQueue } from './indexed-queue.ts';

interface Limits {
  readonly recordsMax: number;
  readonly bytesMax: number;
}

/** The log positions of one origin's records. `positions[0]` belongs to the record with sequence `first`. */
interface Stretch {
  first: number;
  readonly positions: IndexedQueue<number>;
}

/**
 * The latest records in the order of their acceptance here. That order is causal, so a peer that receives it
 * finds each record's dependencies before it. It is bounded: a peer that lags further gets a snapshot.
 */
export class ReplicationLog {
  readonly #limits: Limits;
  readonly #records = new IndexedQueue<EncodedRecord>();
  readonly #stretches = new Map<string, Stretch>();
  #bytes = 0;

  constructor(limits: Limits) {
    this.#limits = limits;
  }

  /** The position of the oldest record that is still here. */
  get start(): number {
    return this.#records.start;
  }

  /** The position that the next record gets. */
  get end(): number {
    return this.#records.end;
  }

  get bytes(): number {
    return this.#bytes;
  }

  at(position: number): EncodedRecord {
    return this.#records.at(position);
  }

  append(encoded: EncodedRecord): void {
    const { origin, sequence } = encoded.record;
    let stretch = this.#stretches.get(origin);
    if (stretch === undefined) {
      stretch = { first: sequence, positions: new IndexedQueue() };
      this.#stretches.set(origin, stretch);
    }
    stretch.positions.push(this.#records.end);
    this.#records.push(encoded);
    this.#bytes += encoded.bytes.byteLength;
    while (this.#bytes > this.#limits.bytesMax || this.#records.size > this.#limits.recordsMax)
      this.#drop();
  }

  /** Drops the oldest records that every member has. */
  trim(stable: VersionVector): void {
    for (;;) {
      if (this.#records.size === 0) return;
      const { record } = this.#records.at(this.start);
      if (record.sequence > versionVectorEntryOf(stable, record.origin)) return;
      this.#drop();
    }
  }

  /**
   * Returns the log position from which to send to a peer with the version vector `theirs`. Returns undefined
   * if the log no longer has all the records of `mine` that the peer lacks.
   */
  positionFor(mine: VersionVector, theirs: VersionVector): number | undefined {
    let position = this.end;
    for (const [origin, sequence] of mine) {
      const next = versionVectorEntryOf(theirs, origin) + 1;
      if (next > sequence) continue;
      const stretch = this.#stretches.get(origin);
      if (stretch === undefined || next < stretch.first) return undefined;
      const found = stretch.positions.at(stretch.positions.start + next - stretch.first);
      position = Math.min(position, found);
    }
    return position;
  }

  /** Drops all records, because a snapshot has advanced the state past them. */
  clear(): void {
    while (this.#records.size > 0) this.#drop();
  }

  #drop(): void {
    const { record, bytes } = this.#records.shift();
    this.#bytes -= bytes.byteLength;
    const stretch = must(this.#stretches.get(record.origin), 'the stretch of a record');
    stretch.positions.shift();
    stretch.first++;
    if (stretch.positions.size === 0) this.#stretches.delete(record.origin);
  }
}
