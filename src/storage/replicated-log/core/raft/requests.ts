import { ByteReader, ByteWriter } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';

/**
 * The index at which a command was applied, and its result. A repeated proposal gets the index and result of
 * the first proposal.
 */
export interface AppliedCommand {
  readonly index: number;
  readonly result: Uint8Array;
}

/**
 * Results by idempotency key, so that a repeated proposal takes effect once and gets the first result (Raft,
 * 8; thesis, 6.3). The table is part of the replicated state, and is changed only by log entries. The oldest
 * results are evicted.
 */
export class DeduplicationTable {
  readonly #requestsMax: number;
  readonly #responded = new Map<string, AppliedCommand>();
  #bytes = 0;

  constructor(requestsMax: number) {
    this.#requestsMax = requestsMax;
  }

  resultOf(request: string): AppliedCommand | undefined {
    return this.#responded.get(request);
  }

  keep(request: string, index: number, result: Uint8Array): void {
    this.#responded.set(request, { index, result });
    this.#bytes += result.byteLength;
    for (const [oldest, { result: its }] of this.#responded) {
      if (this.#responded.size <= this.#requestsMax && this.#bytes <= limits.requestBytesMax) break;
      this.#responded.delete(oldest);
      this.#bytes -= its.byteLength;
    }
  }

  /** Captures the remembered requests now, to be read in chunks later. */
  snapshot(): () => Uint8Array | undefined {
    const kept = [...this.#responded];
    const writer = new ByteWriter();
    let at = 0;
    return () => {
      if (at === kept.length) return undefined;
      for (; at < kept.length && writer.length < limits.batchBytesMax; at++) {
        const [request, { index, result }] = kept[at] as [string, AppliedCommand];
        writer.text(request);
        writer.varint(index);
        writer.varint(result.byteLength);
        writer.bytes(result);
      }
      return writer.take();
    };
  }

  restore(chunks: readonly Uint8Array[]): void {
    this.#responded.clear();
    this.#bytes = 0;
    for (const chunk of chunks) {
      // Copies the bytes, so that long-lived data does not retain the chunk it arrived in.
      const reader = new ByteReader(Buffer.copyBytesFrom(chunk));
      while (!reader.done) this.keep(reader.text(), reader.varint(), reader.view(reader.varint()));
    }
  }
}
