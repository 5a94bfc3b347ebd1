import type { Socket } from 'node:net';
import { limits } from '../limits.ts';

/** Checks once a second how fast a client sends and reads, because a slow client ties up capacity. */
export class SlowClientDetector {
  #seenBytes = 0;
  #slowSeconds = 0;
  #headSeconds = 0;

  look(
    {
      bytesRead,
      bytesWritten,
      writableLength,
    }: Pick<Socket, 'bytesRead' | 'bytesWritten' | 'writableLength'>,
    isSendingHead: boolean,
  ): void {
    const bytes = bytesRead + bytesWritten - writableLength;
    const isSlow = bytes - this.#seenBytes < limits.bytesPerSecondMin;
    this.#seenBytes = bytes;
    this.#slowSeconds = isSlow ? this.#slowSeconds + 1 : 0;
    // The header timeout runs even while bytes keep arriving.
    this.#headSeconds = isSendingHead ? this.#headSeconds + 1 : 0;
  }

  /** Resets the header timeout for the next request. */
  headCame(): void {
    this.#headSeconds = 0;
  }

  get isHeadLate(): boolean {
    return this.#headSeconds > limits.headSecondsMax;
  }

  /** Whether the client is too slow while the gateway is waiting for it. */
  get isSlow(): boolean {
    return this.#slowSeconds > limits.slowSecondsMax;
  }

  /** Whether the client has been idle for more than `seconds` between requests. */
  isIdleFor(seconds: number): boolean {
    return this.#slowSeconds > seconds;
  }
}
