import { ByteReader, ByteWriter, must } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';

/**
 * The index at which a command was applied, and its result. A repeated proposal gets the index and result of
 * the first proposal.
 */
export interface AppliedCommand {
  readonly index: number;
  /** Undefined for a repeat whose first result has been dropped. */
  readonly result: Uint8Array | undefined;
}

/** In a snapshot, this length stands for a dropped result. No result is as long. */
const droppedLength = 2 ** 20;

/**
 * Results by idempotency key, so that a repeated proposal takes effect once and gets the first result (Raft,
 * 8; thesis, 6.3). The table is part of the replicated state, and is changed only by log entries. It keeps
 * the latest keys, and as many of the latest results as fit its byte limit.
 */
export class DeduplicationTable {
  /** Whether a key stays when its result is dropped. The log's version decides that. */
  keepsKeys = false;
  readonly #requestsMax: number;
  readonly #bytesMax: number;
  /** The index at which each key was applied, oldest first. */
  readonly #indexes = new Map<string, number>();
  /** The results of the latest of those keys, oldest first. */
  readonly #results = new Map<string, Uint8Array>();
  #bytes = 0;

  constructor(requestsMax: number, bytesMax: number = limits.requestBytesMax) {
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
    if (result !== undefined) this.#results.set(request, result);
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

  /** Captures the remembered requests now, to be read in chunks later. */
  snapshot(): () => Uint8Array | undefined {
    const kept = [...this.#indexes].map(([request, index]) => ({
      request,
      index,
      result: this.#results.get(request),
    }));
    const writer = new ByteWriter();
    let at = 0;
    return () => {
      if (at === kept.length) return undefined;
      for (; at < kept.length && writer.length < limits.batchBytesMax; at++) {
        const { request, index, result } = must(kept[at], 'a remembered request');
        writer.text(request);
        writer.varint(index);
        writer.varint(result?.byteLength ?? droppedLength);
        if (result !== undefined) writer.bytes(result);
      }
      return writer.take();
    };
  }

  restore(chunks: readonly Uint8Array[]): void {
    this.#indexes.clear();
    this.#results.clear();
    this.#bytes = 0;
    for (const chunk of chunks) {
      // Copies the bytes, so that long-lived data does not retain the chunk it arrived in.
      const reader = new ByteReader(Buffer.copyBytesFrom(chunk));
      while (!reader.done) {
        const request = reader.text();
        const index = reader.varint();
        const length = reader.varint();
        this.keep(request, index, length === droppedLength ? undefined : reader.view(length));
      }
    }
  }

  #dropResult(request: string): void {
    this.#bytes -= this.#results.get(request)?.byteLength ?? 0;
    this.#results.delete(request);
  }
}

function oldestKeyOf(map: ReadonlyMap<string, unknown>): string {
  return must(map.keys().next().value, 'the oldest key');
}
