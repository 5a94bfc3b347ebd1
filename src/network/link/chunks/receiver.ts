import type { Clock } from '../../../foundation/host/index.ts';
import type { LinkStream, StreamHandlers } from '../link.ts';
import { lengthPrefixBytes } from './sender.ts';
import { StallDetector } from './stall-watch.ts';

/** @internal */
export interface ChunkReceiverOptions {
  readonly clock: Clock;
  readonly stream: LinkStream;
  readonly chunkBytesMax: number;
  /** The stream is aborted if the sender is silent for this long. */
  readonly stallMs: number;
  readonly chunk: (chunk: Uint8Array) => void;
  /** Whether there is capacity for more. The sender waits until there is. */
  readonly hasRoom: () => boolean;
  /** Called once. `isWhole` is true if the sender completed the transfer. */
  readonly closed: (isWhole: boolean) => void;
}

/** @internal Reassembles chunks from the bytes of a stream. */
export class ChunkReceiver implements StreamHandlers {
  readonly #options: ChunkReceiverOptions;
  readonly #watch: StallDetector;
  #parts: Uint8Array[] = [];
  #length = 0;
  /** The length of the current chunk; undefined until its header has arrived. */
  #wanted: number | undefined;
  #unconsumed = 0;
  #isWhole = false;

  constructor(options: ChunkReceiverOptions) {
    this.#options = options;
    this.#watch = new StallDetector(options.clock, options.stallMs, () => this.#giveUp());
  }

  data(bytes: Uint8Array): void {
    if (bytes.byteLength === 0) return;
    this.#parts.push(bytes);
    this.#length += bytes.byteLength;
    this.#unconsumed += bytes.byteLength;
    this.#watch.moved();
    for (let chunk = this.#take(); chunk !== undefined; chunk = this.#take()) this.#options.chunk(chunk);
    this.resume();
  }

  /** Resumes reading if there is capacity again. */
  resume(): void {
    if (this.#unconsumed === 0 || !this.#options.hasRoom()) return;
    const bytes = this.#unconsumed;
    this.#unconsumed = 0;
    this.#watch.moved();
    this.#options.stream.consumed(bytes);
  }

  ended(): void {
    this.#isWhole = this.#length === 0 && this.#wanted === undefined;
    this.#options.stream.end();
  }

  closed(): void {
    this.#unconsumed = 0;
    this.#watch.stop();
    this.#options.closed(this.#isWhole);
  }

  #giveUp(): void {
    // Reset the stall timer while data is unconsumed, because the sender is then blocked by this side's
    // backpressure.
    if (this.#unconsumed > 0) this.#watch.moved();
    else this.#options.stream.reset('Nothing more has come for too long.');
  }

  /** Returns the next chunk once it has arrived completely. */
  #take(): Uint8Array | undefined {
    if (this.#wanted === undefined) {
      if (this.#length < lengthPrefixBytes) return undefined;
      const head = this.#joined();
      this.#wanted = new DataView(head.buffer, head.byteOffset).getUint32(0, true);
      if (this.#wanted > this.#options.chunkBytesMax) {
        this.#options.stream.reset('A chunk is too long.');
        this.#parts = [];
        this.#length = 0;
        return undefined;
      }
    }
    const end = lengthPrefixBytes + this.#wanted;
    if (this.#length < end) return undefined;
    const all = this.#joined();
    const rest = all.subarray(end);
    this.#parts = rest.byteLength === 0 ? [] : [rest];
    this.#length = rest.byteLength;
    this.#wanted = undefined;
    return all.subarray(lengthPrefixBytes, end);
  }

  #joined(): Uint8Array {
    const all = this.#parts.length === 1 ? (this.#parts[0] as Uint8Array) : Buffer.concat(this.#parts);
    this.#parts = [all];
    return all;
  }
}
