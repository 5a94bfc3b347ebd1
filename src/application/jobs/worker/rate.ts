import { limits } from '../limits.ts';

/** A sliding window of job starts. A start counts until the end of its time bucket has left the window. */
export class JobRateLimitWindow {
  readonly #rate: { readonly count: number; readonly perMs: number };
  readonly #nowMs: number;
  /** Maps the end time of each bucket to its number of job starts. */
  readonly #slots: Map<number, number>;

  constructor(rate: { readonly count: number; readonly perMs: number }, stored: string, nowMs: number) {
    this.#rate = rate;
    this.#nowMs = nowMs;
    const slots: [number, number][] = JSON.parse(stored);
    this.#slots = new Map(slots.filter(([endMs]) => endMs + rate.perMs > nowMs));
  }

  get free(): number {
    return [...this.#slots.values()].reduce((left, count) => left - count, this.#rate.count);
  }

  /** When the oldest time bucket leaves the window. */
  get freedAtMs(): number {
    return Math.min(...this.#slots.keys()) + this.#rate.perMs;
  }

  /** Counts starts, and returns the text to store. */
  add(count: number): string {
    const slotMs = Math.ceil(this.#rate.perMs / limits.rateSlots);
    const endMs = (Math.floor(this.#nowMs / slotMs) + 1) * slotMs;
    this.#slots.set(endMs, (this.#slots.get(endMs) ?? 0) + count);
    return JSON.stringify([...this.#slots]);
  }
}
