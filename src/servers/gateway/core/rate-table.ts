import { hash32 } from '../../../foundation/std/index.ts';

/**
 * The time at which each client has its full burst again, in memory that workers may share. The table is
 * eight-way set-associative and evicts the least recently used client, so its size is fixed whatever keys
 * clients send.
 */
export class RateLimitTable {
  readonly #seeds: Uint32Array;
  readonly #locks: Int32Array;
  /** Three numbers per slot: the client's hash, when its burst is full again, and its LRU stamp. */
  readonly #slots: Float64Array;
  readonly #bucketMask: number;

  /** `memory` comes from `memoryFor`, and other tables may already use it. */
  constructor(memory: SharedArrayBuffer) {
    const buckets = (memory.byteLength - seedBytes) / bucketBytes;
    const slotsEnd = seedBytes + buckets * slotsPerBucket * slotBytes;
    this.#seeds = new Uint32Array(memory, 0, 2);
    this.#slots = new Float64Array(memory, seedBytes, buckets * slotsPerBucket * 3);
    this.#locks = new Int32Array(memory, slotsEnd, buckets);
    this.#bucketMask = buckets - 1;
  }

  /**
   * Allocates memory for at least `clientsMax` clients. `seeds` are random and secret, so that an attacker
   * cannot choose which client is evicted.
   */
  static memoryFor(clientsMax: number, seeds: readonly [number, number]): SharedArrayBuffer {
    const buckets = 2 ** Math.ceil(Math.log2(Math.max(1, clientsMax / slotsPerBucket)));
    const memory = new SharedArrayBuffer(seedBytes + buckets * bucketBytes);
    new Uint32Array(memory, 0, 2).set(seeds);
    return memory;
  }

  /**
   * Replaces the time at which the client's burst allowance is full again with the result of `next`. `next`
   * gets the stored time, or 0 for an unknown client.
   */
  update(client: string, next: (fullAtMs: number) => number): void {
    const low = hash32(client, this.#seeds[0]);
    // The hash has 53 bits, so it fits a number. It is never 0, which marks an empty slot.
    const who = (hash32(client, this.#seeds[1]) >>> 11) * 2 ** 32 + low + 1;
    const bucket = low & this.#bucketMask;
    this.#lock(bucket);
    const slot = this.#find(bucket, who);
    const slots = this.#slots;
    const isKnown = slots[slot] === who;
    slots[slot + 1] = next(isKnown ? (slots[slot + 1] as number) : 0);
    slots[slot] = who;
    Atomics.store(this.#locks, bucket, 0);
  }

  /** Returns the client's slot, or the one to evict, and marks it as recently used. */
  #find(bucket: number, who: number): number {
    const slots = this.#slots;
    const first = bucket * slotsPerBucket * 3;
    let found = first;
    let latest = 0;
    for (let slot = first; slot < first + slotsPerBucket * 3; slot += 3) {
      const turn = slots[slot + 2] as number;
      if (turn > latest) latest = turn;
      if (slots[found] === who) continue;
      if (slots[slot] === who || turn < (slots[found + 2] as number)) found = slot;
    }
    slots[found + 2] = latest + 1;
    return found;
  }

  /**
   * The lock is held for a few instructions, unless the kernel preempts its holder. Then the others sleep, so
   * that the holder gets a core. The lock of a worker that has died is taken over after about a second.
   */
  #lock(bucket: number): void {
    for (let attempt = 0; attempt < spinsMax + sleepsMax; attempt++) {
      if (Atomics.compareExchange(this.#locks, bucket, 0, 1) === 0) return;
      if (attempt >= spinsMax) Atomics.wait(this.#locks, bucket, 1, sleepMs);
    }
  }
}

const seedBytes = 8;
const slotsPerBucket = 8;
const slotBytes = 24;
const bucketBytes = slotsPerBucket * slotBytes + 4;
const spinsMax = 10_000;
const sleepsMax = 1_000;
const sleepMs = 1;
