import { randomFillSync } from 'node:crypto';
import type { Random } from '../random.ts';

/**
 * The number of random bytes fetched at once. A system call per random number would cost more than all other
 * work of a service call.
 */
const batchBytes = 4096;

/** The operating system's randomness, suitable for secrets. Bytes are returned once and then wiped. */
export class NodeRandom implements Random {
  readonly #batch = new Uint8Array(batchBytes);
  readonly #view = new DataView(this.#batch.buffer);
  #used = batchBytes;

  u32(): number {
    if (this.#used + 4 > batchBytes) this.#refill();
    const number = this.#view.getUint32(this.#used);
    this.#view.setUint32(this.#used, 0);
    this.#used += 4;
    return number;
  }

  fraction(): number {
    return this.u32() / 0x1_0000_0000;
  }

  bytes(count: number): Uint8Array {
    const fits = Number.isInteger(count) && count >= 0 && count <= batchBytes;
    if (!fits) return randomFillSync(new Uint8Array(count));
    if (this.#used + count > batchBytes) this.#refill();
    const start = this.#used;
    this.#used += count;
    const bytes = this.#batch.slice(start, this.#used);
    this.#batch.fill(0, start, this.#used);
    return bytes;
  }

  #refill(): void {
    randomFillSync(this.#batch);
    this.#used = 0;
  }
}
