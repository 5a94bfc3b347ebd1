import type { JournalSegment } from './segment.ts';
import { headerBlockBytes, journalFrameHeaderBytes, writeHeaderBlock, writeJournalFrame } from './wire.ts';

const initialBytes = 4096;

/** The buffer of a batch. Later batches reuse it, so a busy journal does not allocate. */
export class JournalBatchBuffer {
  bytes = new Uint8Array(initialBytes);
  view = new DataView(this.bytes.buffer);

  /** Grows the buffer, and keeps its first `kept` bytes. */
  grow(kept: number, wanted: number): void {
    if (wanted <= this.bytes.byteLength) return;
    const grown = new Uint8Array(Math.max(wanted, this.bytes.byteLength * 2));
    grown.set(this.bytes.subarray(0, kept));
    this.bytes = grown;
    this.view = new DataView(grown.buffer);
  }
}

/** The records of one write, in their on-disk form. */
export class WriteBatch {
  readonly segment: JournalSegment;
  /** Position of its first record. */
  readonly first: number;
  /** The batch's offset in its segment. */
  readonly offset: number;
  readonly durables: (() => void)[] = [];
  /** Called when the batch is durable, and also when it is abandoned. */
  readonly settled: (() => void)[] = [];
  readonly memory: JournalBatchBuffer;
  #length = 0;

  /** Begins after the segment's reserved bytes. The first batch includes the segment's header. */
  constructor(segment: JournalSegment, position: number, memory: JournalBatchBuffer) {
    this.segment = segment;
    this.first = position;
    this.memory = memory;
    this.offset = segment.usedBytes;
    if (this.offset > 0) return;
    writeHeaderBlock(memory.view, 'HFsegmnt', segment.number, position);
    this.#length = headerBlockBytes;
    segment.usedBytes = headerBlockBytes;
  }

  get length(): number {
    return this.#length;
  }

  get bytes(): Uint8Array {
    return this.memory.bytes.subarray(0, this.#length);
  }

  /** Copies the record, and reserves its space in the segment. */
  add(payload: Uint8Array, sequence: number, durable: () => void): void {
    this.memory.grow(this.#length, this.#length + journalFrameHeaderBytes + payload.byteLength);
    const end = writeJournalFrame(this.memory, this.#length, {
      payload,
      sequence,
      opens: this.#length === 0,
    });
    this.segment.usedBytes += end - this.#length;
    this.#length = end;
    this.durables.push(durable);
  }
}
