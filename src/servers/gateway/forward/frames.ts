/** Returns the payload length of a frame, or undefined while its header is incomplete. */
export type PayloadLengthReader = (head: readonly number[]) => number | undefined;

/** Tracks frame boundaries in a byte stream that is forwarded unchanged. */
export class FrameBoundaryTracker {
  readonly #lengthBehind: PayloadLengthReader;
  /** The bytes of the current frame header received so far. */
  #head: number[] = [];
  /** The remaining payload bytes of the current frame. */
  #left = 0;

  constructor(lengthBehind: PayloadLengthReader) {
    this.#lengthBehind = lengthBehind;
  }

  /** Whether the next byte begins a frame. */
  get isBetween(): boolean {
    return this.#left === 0 && this.#head.length === 0;
  }

  /** Consumes bytes and returns their count. With `stops`, it stops at the end of the current frame. */
  take(bytes: Buffer, stops = false): number {
    let at = 0;
    while (at < bytes.length) {
      if (this.#left > 0) {
        const step = Math.min(this.#left, bytes.length - at);
        this.#left -= step;
        at += step;
      } else {
        this.#takeHead(bytes[at] as number);
        at += 1;
      }
      if (stops && this.isBetween) return at;
    }
    return at;
  }

  #takeHead(byte: number): void {
    this.#head.push(byte);
    const length = this.#lengthBehind(this.#head);
    if (length === undefined) return;
    this.#left = length;
    this.#head = [];
  }
}

/** Decodes a big-endian number. */
export const readBigEndian = (bytes: readonly number[]): number =>
  bytes.reduce((sum, byte) => sum * 256 + byte, 0);

/** A WebSocket's frame (RFC 6455, 5.2): its length in 7, 16 or 64 bits, then the key of a masked one. */
export const readWebSocketPayloadLength: PayloadLengthReader = (head) => {
  const [, second] = head;
  if (second === undefined) return undefined;
  const short = second & 0x7f;
  const extendedBytes = short === 126 ? 2 : short === 127 ? 8 : 0;
  const keyBytes = (second & 0x80) === 0 ? 0 : 4;
  if (head.length < 2 + extendedBytes + keyBytes) return undefined;
  return extendedBytes === 0 ? short : readBigEndian(head.slice(2, 2 + extendedBytes));
};

/** The close code "Service Restart", which tells clients to reconnect. */
export const webSocketRestartCloseCode = 1012;

/** The close code "Policy Violation". */
export const webSocketPolicyCloseCode = 1008;

/**
 * Builds a close frame. A frame from a client is masked, here with a key of zeros (RFC 6455, 5.3 and 5.5.1).
 */
export function webSocketCloseFrame(code: number, isMasked: boolean): Buffer {
  const payload = [code >> 8, code & 0xff];
  return Buffer.from(isMasked ? [0x88, 0x82, 0, 0, 0, 0, ...payload] : [0x88, 0x02, ...payload]);
}
