import type { Clock } from '../../../foundation/host/index.ts';
import type { Link, LinkStream } from '../link.ts';
import { StallDetector } from './stall-watch.ts';

export const lengthPrefixBytes = 4;

/** @internal */
export interface ChunkSenderOptions {
  readonly clock: Clock;
  /** The next chunk, undefined after the last. */
  readonly next: () => Uint8Array | undefined;
  /** The stream is aborted if the receiver consumes nothing for this long. */
  readonly stallMs: number;
  /** Called once, when all chunks have been written or the transfer has failed. */
  readonly done: () => void;
}

/**
 * Sends length-prefixed chunks over a dedicated stream, one per event-loop turn, as fast as the peer reads
 * them. @internal
 */
export class ChunkSender {
  readonly #options: ChunkSenderOptions;
  readonly #watch: StallDetector;
  #stream: LinkStream | undefined;
  #pending: Uint8Array | undefined;
  #isOver = false;
  #isWriteScheduled = false;

  constructor(options: ChunkSenderOptions) {
    this.#options = options;
    this.#watch = new StallDetector(options.clock, options.stallMs, () => this.#giveUp());
  }

  /** Opens the stream with `kind` and `head`. If there is no link, the transfer fails asynchronously. */
  start(link: Link | undefined, kind: number, head: Uint8Array): void {
    this.#stream = link?.openStream(kind, head, {
      data: () => {},
      writable: () => this.#scheduleWrite(),
      closed: () => this.#end(),
    });
    if (this.#stream === undefined) this.#options.clock.setTimer(0, () => this.#end());
    else this.#scheduleWrite();
  }

  #scheduleWrite(): void {
    if (this.#isWriteScheduled || this.#isOver) return;
    this.#isWriteScheduled = true;
    this.#options.clock.setTimer(0, () => {
      this.#isWriteScheduled = false;
      this.#write();
    });
  }

  #write(): void {
    if (this.#isOver || this.#stream === undefined) return;
    const framed = this.#pending ?? framedChunk(this.#options.next());
    if (framed === undefined) {
      this.#stream.end();
      this.#end();
      return;
    }
    const isTaken = this.#stream.write(framed);
    this.#pending = isTaken ? undefined : framed;
    if (!isTaken) return;
    this.#watch.moved();
    this.#scheduleWrite();
  }

  #giveUp(): void {
    this.#stream?.reset('Nothing more was taken for too long.');
    this.#end();
  }

  #end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#watch.stop();
    this.#options.done();
  }
}

function framedChunk(chunk: Uint8Array | undefined): Uint8Array | undefined {
  if (chunk === undefined) return undefined;
  const framed = Buffer.allocUnsafe(lengthPrefixBytes + chunk.byteLength);
  framed.writeUInt32LE(chunk.byteLength, 0);
  framed.set(chunk, lengthPrefixBytes);
  return framed;
}
