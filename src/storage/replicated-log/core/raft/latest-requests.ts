import { must } from '../../../../foundation/std/index.ts';

/**
 * The index at which a command was applied, and its result. A repeated proposal gets the index and result of
 * the first proposal.
 */
export interface AppliedCommand {
  readonly index: number;
  /** Undefined for a repeat whose first result has been dropped. */
  readonly result: Uint8Array | undefined;
}

export interface RememberedRequest extends AppliedCommand {
  readonly request: string;
}

/** The latest idempotency keys, and as many of their latest results as fit a byte limit. */
export class LatestRequests {
  /** Whether a key stays when its result is dropped. The log's version decides that. */
  keepsKeys = false;
  readonly #requestsMax: number;
  readonly #bytesMax: number;
  /** The index at which each key was applied, oldest first. */
  readonly #indexes = new Map<string, number>();
  /** The results of the latest of those keys, oldest first. */
  readonly #results = new Map<string, Uint8Array>();
  #bytes = 0;

  constructor(requestsMax: number, bytesMax: number) {
    this.#requestsMax = requestsMax;
    this.#bytesMax = bytesMax;
  }

  resultOf(request: string): AppliedCommand | undefined {
    const index = this.#indexes.get(request);
    return index === undefined ? undefined : { index, result: this.#results.get(request) };
  }

  keep(request: string, index: number, result: Uint8Array | undefined): void {
    this.#dropResult(request);
    this.#indexes.set(request, index);
    if (result !== undefined) this.#results.set(request, copyOutsidePool(result));
    this.#bytes += result?.byteLength ?? 0;

    if (this.#indexes.size > this.#requestsMax) {
      const oldest = oldestKeyOf(this.#indexes);
      this.#indexes.delete(oldest);
      this.#dropResult(oldest);
    }

    while (this.#bytes > this.#bytesMax) {
      const oldest = oldestKeyOf(this.#results);
      this.#dropResult(oldest);
      if (!this.keepsKeys) this.#indexes.delete(oldest);
    }
  }

  /** Returns all requests, oldest first. */
  list(): RememberedRequest[] {
    return Array.from(this.#indexes, ([request, index]) => ({
      request,
      index,
      result: this.#results.get(request),
    }));
  }

  clear(): void {
    this.#indexes.clear();
    this.#results.clear();
    this.#bytes = 0;
  }

  #dropResult(request: string): void {
    this.#bytes -= this.#results.get(request)?.byteLength ?? 0;
    this.#results.delete(request);
  }
}

/** A view would retain its whole buffer, such as a slab of Node's pool or a chunk of a snapshot. */
function copyOutsidePool(bytes: Uint8Array): Uint8Array {
  const copy = Buffer.allocUnsafeSlow(bytes.byteLength);
  copy.set(bytes);
  return copy;
}

function oldestKeyOf(map: ReadonlyMap<string, unknown>): string {
  return must(map.keys().next().value, 'the oldest key');
}
