import { assert } from '../../../../foundation/std/index.ts';
import { type BufferLimits, limits } from '../../limits.ts';
import type { EncodedRecord, RecordId, StoreRecord } from '../data/record.ts';
import type { State } from '../data/state.ts';
import { advanceVersionVector, versionVectorEntryOf } from '../data/vector.ts';
import { IndexedQueue } from './indexed-queue.ts';
import { ReplicationLog } from './log.ts';

/**
 * The outcome of receiving a record from a peer.
 * - `held`: it waits for its dependencies.
 * - `dropped`: there is no room for it to wait, so it has to be pulled again.
 * - `late`: it, or one that waited for it, is a write that could have lost to a collected tombstone. Such a
 *   write is accepted only in a merge.
 */
export type DeliveryResult = 'accepted' | 'known' | 'held' | 'dropped' | 'late';

/**
 * Causal delivery. A record is accepted, in journal order, once all its dependencies are, and
 * applied once it is durable. So a visible record is on this disk, and so are its dependencies.
 *
 * Invariants: `accepted` is causally closed and contains `state.applied`; accepted records that are not
 * applied yet wait in `#undurable`, in order; the buffer of records that wait for dependencies is bounded.
 */
export class CausalDelivery {
  /** The version vector of the records in the journal, durable or not. */
  readonly accepted: Map<string, number>;
  readonly log: ReplicationLog;
  readonly #buffers: BufferLimits;
  readonly #state: State;
  readonly #undurable = new IndexedQueue<EncodedRecord>();
  /** The log position after the last durable record. */
  #durableEnd = 0;
  /** Records that arrived before their dependencies, by origin and sequence. */
  readonly #held = new Map<string, Map<number, EncodedRecord>>();
  #heldBytes = 0;
  #heldRecords = 0;

  constructor(state: State, buffers: BufferLimits = limits) {
    this.#state = state;
    this.#buffers = buffers;
    this.log = new ReplicationLog({ recordsMax: buffers.logRecordsMax, bytesMax: buffers.logBytesMax });
    this.accepted = new Map(state.applied);
  }

  get durableEnd(): number {
    return this.#durableEnd;
  }

  get undurable(): number {
    return this.#undurable.size;
  }

  get held(): number {
    return this.#heldRecords;
  }

  acceptsAll(ids: readonly RecordId[]): boolean {
    for (const id of ids) if (!this.#state.nodes.covers(this.accepted, id)) return false;
    return true;
  }

  /** Accepts a record whose dependencies are accepted. It must be appended to the journal now. */
  accept(encoded: EncodedRecord): void {
    const { record } = encoded;
    assert(
      record.sequence === versionVectorEntryOf(this.accepted, record.origin) + 1,
      'a stream has no gap',
    );
    advanceVersionVector(this.accepted, record.origin, record.sequence);
    this.log.append(encoded);
    this.#undurable.push(encoded);
  }

  /**
   * Receives a record from a peer. Calls `accepted` for it, if it is accepted, and for each held record that
   * it unblocks.
   */
  receive(encoded: EncodedRecord, accepted: (encoded: EncodedRecord) => void): DeliveryResult {
    const { record } = encoded;
    const next = versionVectorEntryOf(this.accepted, record.origin) + 1;
    if (record.sequence < next) return 'known';
    if (next === 1 && this.accepted.size >= limits.originsTakenMax) return 'dropped';
    if (record.sequence > next || !this.acceptsAll(record.dependencies)) return this.#hold(encoded);
    if (this.#isLate(record)) return 'late';

    this.accept(encoded);
    accepted(encoded);
    return this.#release(accepted);
  }

  /** Marks the oldest pending record as durable and returns it to be applied. */
  nextDurable(): EncodedRecord {
    this.#durableEnd++;
    return this.#undurable.shift();
  }

  /**
   * Handles a partial snapshot that was added to the state. The version vector has jumped past the log, which
   * is cleared.
   */
  skipToState(): void {
    assert(this.#undurable.size === 0, 'a snapshot is installed after all that was accepted');
    for (const [origin, sequence] of this.#state.applied)
      advanceVersionVector(this.accepted, origin, sequence);
    this.log.clear();
    this.#durableEnd = this.log.end;
    this.#dropKnown();
  }

  /** Yields the records that are accepted but not yet applied, oldest first. */
  *waiting(): Generator<EncodedRecord> {
    for (let number = this.#undurable.start; number < this.#undurable.end; number++) {
      yield this.#undurable.at(number);
    }
  }

  /** Drops the records that wait for dependencies which may never arrive. Peers send them again. */
  dropHeld(): void {
    this.#held.clear();
    this.#heldBytes = 0;
    this.#heldRecords = 0;
  }

  #hold(encoded: EncodedRecord): DeliveryResult {
    const { origin, sequence } = encoded.record;
    const size = encoded.bytes.byteLength;
    let held = this.#held.get(origin);
    const isNewOrigin = held === undefined && this.#held.size >= limits.heldOriginsMax;
    const { heldRecordsMax, heldBytesMax } = this.#buffers;
    const isFull = this.#heldRecords >= heldRecordsMax || this.#heldBytes + size > heldBytesMax;
    if (isNewOrigin || isFull) return 'dropped';
    if (held === undefined) {
      held = new Map();
      this.#held.set(origin, held);
    }
    if (held.has(sequence)) return 'known';
    // Copies the bytes, which would otherwise retain the whole message.
    held.set(sequence, { record: encoded.record, bytes: new Uint8Array(encoded.bytes) });
    this.#heldRecords++;
    this.#heldBytes += size;
    return 'held';
  }

  /**
   * Accepts the buffered records whose dependencies have arrived. Each may unblock further records from any
   * origin.
   */
  #release(accepted: (encoded: EncodedRecord) => void): 'accepted' | 'late' {
    for (let hasAccepted = this.#heldRecords > 0; hasAccepted;) {
      hasAccepted = false;
      for (const [origin, held] of this.#held) {
        for (;;) {
          const sequence = versionVectorEntryOf(this.accepted, origin) + 1;
          const encoded = held.get(sequence);
          if (encoded === undefined || !this.acceptsAll(encoded.record.dependencies)) break;
          this.#unhold(origin, held, sequence);
          if (this.#isLate(encoded.record)) return 'late';

          this.accept(encoded);
          accepted(encoded);
          hasAccepted = true;
        }
      }
    }
    return 'accepted';
  }

  #isLate(record: StoreRecord): boolean {
    return record.kind === 'write' && this.#state.table.isLate(record);
  }

  #dropKnown(): void {
    for (const [origin, held] of this.#held) {
      for (const sequence of held.keys()) {
        if (sequence <= versionVectorEntryOf(this.accepted, origin)) this.#unhold(origin, held, sequence);
      }
    }
  }

  #unhold(origin: string, held: Map<number, EncodedRecord>, sequence: number): void {
    this.#heldBytes -= held.get(sequence)?.bytes.byteLength ?? 0;
    this.#heldRecords--;
    held.delete(sequence);
    if (held.size === 0) this.#held.delete(origin);
  }
}
