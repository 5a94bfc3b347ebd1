/**
 * Credit-based flow control for both directions of a stream. The writer may send what the reader has granted:
 * first the window, then what was consumed. Accepted writes beyond the credit wait here.
 *
 * Invariant: with an honest peer, the bytes sent but not consumed never exceed the window.
 */
export class StreamFlowControl {
  readonly #sendWindowBytes: number;
  /** The limit on buffered writes, however large a window the peer grants. */
  readonly #waitingBytesMax: number;
  readonly #receiveWindowBytes: number;
  #credit: number;
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  /** Bytes received but not yet consumed by the reader. */
  #unconsumed = 0;
  /** Bytes consumed but not yet returned to the writer as credit. */
  #ungranted = 0;

  constructor(sendWindowBytes: number, receiveWindowBytes: number) {
    this.#sendWindowBytes = sendWindowBytes;
    this.#waitingBytesMax = receiveWindowBytes;
    this.#receiveWindowBytes = receiveWindowBytes;
    this.#credit = sendWindowBytes;
  }

  /** Whether another write is accepted, which requires credit beyond what is already buffered. */
  get accepts(): boolean {
    return this.#waitingBytes < Math.min(this.#credit, this.#waitingBytesMax);
  }

  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** Whether there is something that may be sent now. */
  get sendable(): boolean {
    return this.#waitingBytes > 0 && this.#credit > 0;
  }

  get unconsumedBytes(): number {
    return this.#unconsumed;
  }

  put(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
  }

  /** Returns the next bytes to send, from a single write, limited by the credit and `bytesMax`. */
  take(bytesMax: number): Uint8Array {
    const first = this.#waiting[0] ?? new Uint8Array(0);
    const bytes = first.subarray(0, Math.min(bytesMax, this.#credit));
    if (bytes.length === first.length) this.#waiting.shift();
    else this.#waiting[0] = first.subarray(bytes.length);
    this.#waitingBytes -= bytes.length;
    this.#credit -= bytes.length;
    return bytes;
  }

  /** Adds credit. Returns false if the reader grants more than the window allows. */
  granted(byteCount: number): boolean {
    this.#credit += byteCount;
    return this.#credit <= this.#sendWindowBytes;
  }

  /** Records received bytes. Returns false if the writer exceeded its credit. */
  received(byteCount: number): boolean {
    this.#unconsumed += byteCount;
    return this.#unconsumed + this.#ungranted <= this.#receiveWindowBytes;
  }

  /** Returns the credit to grant now, or 0. Granting a quarter of the window at a time saves frames. */
  consumed(byteCount: number): number {
    this.#unconsumed -= byteCount;
    this.#ungranted += byteCount;
    if (this.#ungranted < this.#receiveWindowBytes / 4) return 0;
    const grant = this.#ungranted;
    this.#ungranted = 0;
    return grant;
  }

  /** Discards the buffered writes. */
  clear(): void {
    this.#waiting = [];
    this.#waitingBytes = 0;
  }
}
