import type { Clock } from '../../../foundation/host/index.ts';
import { limits } from '../limits.ts';
import type { Shard } from './shard.ts';

/** A shard in the memory of this process. When it is full, it evicts the entry that was written first. */
export class MemoryShard implements Shard {
  readonly #clock: Clock;
  /** The entries in write order. */
  readonly #entries = new Map<string, { readonly text: string; readonly untilMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async get(key: string): Promise<string | undefined> {
    const entry = this.#entries.get(key);
    return entry !== undefined && this.#clock.nowMs() < entry.untilMs ? entry.text : undefined;
  }

  async set(key: string, text: string, ttlMs: number): Promise<void> {
    this.#entries.delete(key);
    if (text.length > limits.memoryTextLengthMax) return;
    this.#entries.set(key, { text, untilMs: this.#clock.nowMs() + ttlMs });
    const [oldest] = this.#entries.keys();
    if (this.#entries.size > limits.memoryEntriesMax) this.#entries.delete(oldest as string);
  }
}
