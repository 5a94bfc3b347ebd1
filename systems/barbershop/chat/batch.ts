import { limits } from './limits.ts';
import type { Message } from './messages.ts';
import { chatMessageFrame, encodeWebSocketTextFrame } from './wire.ts';

/** Consecutive messages, encoded once for all recipients. */
export class EncodedMessageBatch {
  readonly lastSeq: number;
  readonly #frames: readonly Buffer[];
  /** Caches the result of the last call, because most members are at the same position. */
  #skipped = -1;
  #bytes: Buffer = Buffer.alloc(0);

  constructor(lastSeq: number, frames: readonly Buffer[]) {
    this.lastSeq = lastSeq;
    this.#frames = frames;
  }

  /** Returns the frames after `seq` as one buffer, or undefined if there are none or there is a gap. */
  after(seq: number): Buffer | undefined {
    const skipped = this.#frames.length - (this.lastSeq - seq);
    if (skipped < 0 || seq >= this.lastSeq) return undefined;
    if (skipped !== this.#skipped) {
      this.#skipped = skipped;
      const frames = this.#frames.slice(skipped);
      this.#bytes = frames.length === 1 ? (frames[0] as Buffer) : Buffer.concat(frames);
    }
    return this.#bytes;
  }
}

/** Splits consecutive `messages` into batches that a member can receive one at a time. */
export function* encodeMessageBatches(messages: readonly Message[]): Generator<EncodedMessageBatch> {
  let frames: Buffer[] = [];
  let bytes = 0;
  for (const message of messages) {
    const frame = encodeWebSocketTextFrame(chatMessageFrame(message));
    frames.push(frame);
    bytes += frame.length;
    if (bytes < limits.batchBytes && message !== messages.at(-1)) continue;
    yield new EncodedMessageBatch(message.seq, frames);
    frames = [];
    bytes = 0;
  }
}
