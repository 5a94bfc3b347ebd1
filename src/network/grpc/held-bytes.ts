import { limits } from './limits.ts';

/** Counts the bytes of unfinished requests that a server holds, across all calls. */
export class BufferedBytesCounter {
  #bytes = 0;

  /**
   * Changes the bytes counted for one call from `from` to `to`. Returns false if that is an increase and the
   * total exceeds the limit.
   */
  change(from: number, to: number): boolean {
    this.#bytes += to - from;
    return to <= from || this.#bytes <= limits.heldBytesMax;
  }
}
