import type { StateChunks } from './core/applied-state.ts';
import type { Entry } from './core/entry.ts';
import type { Received } from './core/events.ts';
import type { Replica } from './core/replica.ts';
import { Requests } from './core/requests.ts';
import { type LogBuffers, limits } from './limits.ts';
import { decodeChunk, encodeChunk, type SnapshotHead } from './records.ts';

/**
 * Captures a replica's current state, to be read in chunks while it keeps running. A snapshot for its own
 * journal includes the uncommitted entries; one for another replica does not.
 */
export function snapshotOf(
  { state, applied }: Replica,
  { batchBytesMax }: LogBuffers,
  hasTail: boolean,
): () => Uint8Array | undefined {
  const { index } = applied;
  const head = state.head(index);
  const parts = applied.snapshot();
  const tail = hasTail ? state.log.tail(index) : [];
  return chained([
    once(() => encodeChunk({ kind: 'head', head })),
    mapped(parts.state, (bytes) => encodeChunk({ kind: 'state', bytes })),
    mapped(parts.requests, (bytes) => encodeChunk({ kind: 'requests', bytes })),
    mapped(batches(tail, batchBytesMax), (entries) => encodeChunk({ kind: 'entries', entries })),
  ]);
}

/** Reassembles the chunks of `snapshotOf`. */
export class SnapshotReader {
  #head: SnapshotHead | undefined;
  readonly #state: Uint8Array[] = [];
  readonly #requests: Uint8Array[] = [];
  readonly #entries: Entry[] = [];
  bytes = 0;

  /** Throws `MalformedBytes`. The chunk is kept. */
  take(bytes: Uint8Array): void {
    this.bytes += bytes.byteLength;
    const chunk = decodeChunk(bytes);
    if (chunk.kind === 'head') this.#head = chunk.head;
    else if (chunk.kind === 'entries') for (const entry of chunk.entries) this.#entries.push(entry);
    else if (chunk.kind === 'state') this.#state.push(chunk.bytes);
    else {
      // Validate the chunk now, before it replaces any state.
      new Requests(limits.requestsMax).restore([chunk.bytes]);
      this.#requests.push(chunk.bytes);
    }
  }

  get chunks(): StateChunks {
    return { state: this.#state, requests: this.#requests };
  }

  get head(): SnapshotHead | undefined {
    return this.#head;
  }

  get entries(): readonly Entry[] {
    return this.#entries;
  }

  /** Returns the snapshot, or undefined if its head was not received. */
  received(term: number): Received | undefined {
    return this.#head === undefined ? undefined : { term, head: this.#head, chunks: this.chunks };
  }
}

type Source<T> = () => T | undefined;

function once<T>(make: () => T): Source<T> {
  let isOver = false;
  return () => {
    if (isOver) return undefined;
    isOver = true;
    return make();
  };
}

function mapped<T, U>(next: Source<T>, map: (item: T) => U): Source<U> {
  return () => {
    const item = next();
    return item === undefined ? undefined : map(item);
  };
}

function chained<T>(sources: readonly Source<T>[]): Source<T> {
  let at = 0;
  return () => {
    for (; at < sources.length; at++) {
      const item = sources[at]?.();
      if (item !== undefined) return item;
    }
    return undefined;
  };
}

function batches(entries: readonly Entry[], bytesMax: number): Source<readonly Entry[]> {
  let at = 0;
  return () => {
    const start = at;
    for (let bytes = 0; at < entries.length && (at === start || bytes < bytesMax); at++) {
      bytes += entries[at]?.encoded.byteLength ?? 0;
    }
    return at === start ? undefined : entries.slice(start, at);
  };
}
