import { frameHeaderBytes, writeFrameHeader } from './wire.ts';

/**
 * The buffer sizes. An idle link uses one small buffer, and a link that fills it faster than it is flushed
 * gets large ones.
 */
const pieceBytes = 16 * 1024;
const busyPieceBytes = 64 * 1024;
/** Copying a longer payload costs more than a separate write, mostly for the allocation. */
const copiedBytesMax = 32 * 1024;
const nothing = new Uint8Array(0);

/**
 * Buffers outgoing frames so that there are few writes and each byte is copied once. A long payload is not
 * copied at all, so payloads must not be modified afterwards.
 */
export class OutgoingFrameBuffer {
  #pieces: Uint8Array[] = [];
  /** The buffer being filled. The bytes before `#start` have already been taken. */
  #piece: Uint8Array = nothing;
  #start = 0;
  #end = 0;
  #bytes = 0;
  #totalBytes = 0;

  /** The number of bytes that have not been taken yet. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The number of bytes ever queued. The first `totalBytes - bytes` of them have been taken. */
  get totalBytes(): number {
    return this.#totalBytes;
  }

  put(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#piece.set(bytes, this.#end);
    this.#advance(bytes.length);
  }

  frame(type: number, kind = 0, id = 0, payload: Uint8Array = nothing): void {
    const { length } = payload;
    const isCopied = length <= copiedBytesMax;
    this.#reserve(frameHeaderBytes + (isCopied ? length : 0));
    writeFrameHeader(this.#piece, this.#end, type, kind, id, length);
    if (isCopied) {
      this.#piece.set(payload, this.#end + frameHeaderBytes);
      this.#advance(frameHeaderBytes + length);
    } else {
      this.#advance(frameHeaderBytes);
      this.#pushCut();
      this.#pieces.push(payload);
      this.#count(length);
    }
  }

  /** The next bytes to write, not to be changed. Undefined when there are none. */
  take(): Uint8Array | undefined {
    const bytes = this.#pieces.shift() ?? this.#cut();
    if (bytes !== undefined) this.#bytes -= bytes.length;
    return bytes;
  }

  clear(): void {
    this.#pieces = [];
    this.#piece = nothing;
    this.#start = 0;
    this.#end = 0;
    this.#bytes = 0;
  }

  #advance(length: number): void {
    this.#end += length;
    this.#count(length);
  }

  #count(length: number): void {
    this.#bytes += length;
    this.#totalBytes += length;
  }

  #reserve(length: number): void {
    if (this.#end + length <= this.#piece.length) return;
    const isBusy = this.#start < this.#end;
    this.#pushCut();
    this.#piece = new Uint8Array(Math.max(isBusy ? busyPieceBytes : pieceBytes, length));
    this.#start = 0;
    this.#end = 0;
  }

  #pushCut(): void {
    const bytes = this.#cut();
    if (bytes !== undefined) this.#pieces.push(bytes);
  }

  #cut(): Uint8Array | undefined {
    if (this.#start === this.#end) return undefined;
    const bytes = this.#piece.subarray(this.#start, this.#end);
    this.#start = this.#end;
    return bytes;
  }
}
