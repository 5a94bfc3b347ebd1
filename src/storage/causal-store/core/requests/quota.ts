import { limits } from '../../limits.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { View } from '../peers/view.ts';
import type { StoreRefusal } from '../results.ts';

export interface QuotaParts {
  readonly ledger: Ledger;
  readonly view: View;
  readonly effects: Effects;
  readonly quotaBytes: number;
}

/** Keeps clients from growing the table beyond its quota. Records from peers are never refused for it. */
export class Quota {
  readonly #parts: QuotaParts;
  /** What the writes that are not durable yet will add to the table. */
  #reservedBytes = 0;
  #reportAtMs = Number.NEGATIVE_INFINITY;

  constructor(parts: QuotaParts) {
    this.#parts = parts;
  }

  /** Returns the bytes that were reserved for a write, or undefined if there is no room for it. */
  reserve(key: string, value: string | undefined): number | undefined {
    const { ledger, quotaBytes } = this.#parts;
    const { table } = ledger.state;
    const growthBytes = value === undefined ? 0 : table.growthBytes(key, value);
    if (growthBytes <= 0) return 0;
    if (table.bytes + this.#reservedBytes + growthBytes > quotaBytes) return undefined;

    this.#reservedBytes += growthBytes;
    return growthBytes;
  }

  release(reservedBytes: number): void {
    this.#reservedBytes -= reservedBytes;
  }

  /** Returns the result of a write for which there is no room, and warns of that now and then. */
  refuse(nowMs: number): StoreRefusal {
    const { ledger, view, effects, quotaBytes } = this.#parts;
    if (nowMs >= this.#reportAtMs) {
      this.#reportAtMs = nowMs + limits.warnEveryMs;
      effects.report({ type: 'quota-reached', quotaBytes });
    }

    const refusal = { kind: 'refused', why: 'full', cause: 'quota' } as const;
    const heldBy = ledger.state.table.tombstones === 0 ? [] : view.absent(nowMs);
    return heldBy.length === 0 ? refusal : { ...refusal, heldBy };
  }
}
