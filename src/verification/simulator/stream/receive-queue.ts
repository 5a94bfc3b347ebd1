import { limits } from '../limits.ts';

interface Piece {
  readonly position: number;
  readonly bytes: Uint8Array;
  readonly end: boolean;
}

/** Reassembles a stream from segments that may arrive late, duplicated or out of order. */
export class ReceiveQueue {
  #expected = 0;
  #ended = false;
  #outOfOrder: Piece[] = [];
  #unread: Uint8Array[] = [];
  #unreadBytes = 0;

  /** The next expected position. Everything before it has arrived. */
  get expected(): number {
    return this.#expected;
  }

  get unreadBytes(): number {
    return this.#unreadBytes;
  }

  /** Remaining capacity for unread bytes. */
  get windowBytes(): number {
    return Math.max(0, limits.receiveBytesMax - this.#unreadBytes);
  }

  /** Whether the end of the stream has arrived and all bytes before it have been read. */
  get finished(): boolean {
    return this.#ended && this.#unread.length === 0;
  }

  accept(position: number, bytes: Uint8Array, end: boolean): void {
    if (position > this.#expected) {
      const fits = position + bytes.byteLength <= this.#expected + limits.receiveBytesMax;
      const index = this.#outOfOrder.findIndex((piece) => piece.position === position);
      // Of two segments with the same start the later is kept, because a retransmission can only be longer.
      if (fits) this.#outOfOrder.splice(Math.max(index, 0), index < 0 ? 0 : 1, { position, bytes, end });
      return;
    }

    this.#append({ position, bytes, end });
    while (this.#outOfOrder.length > 0) {
      const index = this.#outOfOrder.findIndex((piece) => piece.position <= this.#expected);
      if (index < 0) return;
      for (const piece of this.#outOfOrder.splice(index, 1)) this.#append(piece);
    }
  }

  /** Returns the next bytes in order. The caller owns the array. */
  take(): Uint8Array | undefined {
    const bytes = this.#unread.shift();
    if (bytes !== undefined) this.#unreadBytes -= bytes.byteLength;
    return bytes;
  }

  clear(): void {
    this.#unread = [];
    this.#unreadBytes = 0;
    this.#outOfOrder = [];
  }

  #append({ position, bytes, end }: Piece): void {
    if (this.#ended) return;

    const known = this.#expected - position;
    if (known > bytes.byteLength) return;
    if (known < bytes.byteLength) {
      // Copy the bytes, because the sender may retransmit its array and the receiver may modify the one it
      // gets.
      const fresh = bytes.slice(known);
      this.#unread.push(fresh);
      this.#unreadBytes += fresh.byteLength;
      this.#expected += fresh.byteLength;
    }
    if (end) {
      this.#ended = true;
      this.#expected++;
    }
  }
}
