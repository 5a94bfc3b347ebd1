import { ByteReader, ByteWriter, must } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import { logVersions } from '../../version.ts';
import { type AppliedCommand, LatestRequests } from './latest-requests.ts';

/** @internal Begins a key that was generated for the retries of one call, because its caller gave none. */
export const generatedKeyPrefix = '\0call:';

/** In a snapshot, this length stands for a dropped result. No result is as long. */
const droppedLength = 2 ** 20;

/**
 * Results by idempotency key, so that a repeated proposal takes effect once and gets the first result (Raft,
 * 8; thesis, 6.3). The table is part of the replicated state, and is changed only by log entries. Generated
 * keys have limits of their own, so that they push out no key or result that a caller can ask for again.
 */
export class DeduplicationTable {
  readonly #chosen: LatestRequests;
  readonly #generated: LatestRequests;
  #separatesKeys = false;

  constructor(requestsMax: number, bytesMax: number = limits.requestBytesMax) {
    this.#chosen = new LatestRequests(requestsMax, bytesMax);
    this.#generated = new LatestRequests(requestsMax, bytesMax);
  }

  /** Follows the rules of this version of the log from now on. */
  setVersion(version: number): void {
    this.#chosen.keepsKeys = version >= logVersions.keptKeys;
    this.#generated.keepsKeys = true;

    const separatesKeys = version >= logVersions.separateKeys;
    if (separatesKeys === this.#separatesKeys) return;
    this.#separatesKeys = separatesKeys;

    // The known keys move too, because a replica that restores a later snapshot sorts them by the new rule.
    const known = this.#chosen.list();
    this.#chosen.clear();
    for (const { request, index, result } of known) this.keep(request, index, result);
  }

  resultOf(request: string): AppliedCommand | undefined {
    return this.#placeOf(request).resultOf(request);
  }

  /** Remembers a key with a copy of its result. */
  keep(request: string, index: number, result: Uint8Array | undefined): void {
    this.#placeOf(request).keep(request, index, result);
  }

  /** Captures the remembered requests now, to be read in chunks later. */
  snapshot(): () => Uint8Array | undefined {
    const kept = [...this.#chosen.list(), ...this.#generated.list()];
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
    this.#chosen.clear();
    this.#generated.clear();
    for (const chunk of chunks) {
      const reader = new ByteReader(chunk);
      while (!reader.done) {
        const request = reader.text();
        const index = reader.varint();
        const length = reader.varint();
        this.keep(request, index, length === droppedLength ? undefined : reader.view(length));
      }
    }
  }

  #placeOf(request: string): LatestRequests {
    return this.#separatesKeys && request.startsWith(generatedKeyPrefix) ? this.#generated : this.#chosen;
  }
}
