import { limits } from './limits.ts';

/** The states that a search has visited, stored as exact strings in bounded memory. */
export class VisitedSearchStates {
  readonly #seen = new Set<string>();
  readonly #bytesMax: number;
  #bytes = 0;

  constructor(bytesMax: number = limits.memoBytesMax) {
    this.#bytesMax = bytesMax;
  }

  /**
   * Whether the search state has not been recorded before. Once the memo is full, new states are not
   * recorded.
   */
  isNew(configuration: string): boolean {
    if (this.#seen.has(configuration)) return false;
    const bytes = configuration.length + limits.memoEntryBytes;
    if (this.#bytes + bytes > this.#bytesMax) return true;
    this.#bytes += bytes;
    this.#seen.add(configuration);
    return true;
  }
}
