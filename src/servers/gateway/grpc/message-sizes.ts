import { FrameBoundaryTracker, readBigEndian } from '../forward/frames.ts';

/** Each message is prefixed by a one-byte flag and a four-byte length. */
const prefixBytes = 5;

/** Detects an oversized gRPC message in a byte stream that is forwarded unchanged. */
export class GrpcMessageSizeChecker {
  readonly #bytesMax: number;
  readonly #messages: FrameBoundaryTracker;
  #longest = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
    this.#messages = new FrameBoundaryTracker((prefix) => {
      if (prefix.length < prefixBytes) return undefined;
      const length = readBigEndian(prefix.slice(1));
      this.#longest = Math.max(this.#longest, length);
      return length;
    });
  }

  /** Returns false once the prefix of an oversized message has been seen. */
  take(bytes: Buffer): boolean {
    this.#messages.take(bytes);
    return this.#longest <= this.#bytesMax;
  }
}
