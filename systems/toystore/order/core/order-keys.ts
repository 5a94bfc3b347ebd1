import { assert } from 'holdfast/std';
import { limits } from '../limits.ts';
import { type IdempotencyDigest, idempotencyDigestBytes } from './commands.ts';

const { pageOrders } = limits;

/**
 * The idempotency keys of the latest orders. An open-addressed hash table (linear probing; Knuth, "The Art of
 * Computer Programming" 3, 6.4) holds order numbers, and the keys themselves are stored in pages. A key is
 * already a digest, so its first digits serve as its hash. The table doubles when it is half full. This takes
 * 24 to 32 bytes per order, a quarter of what a Map of strings takes.
 */
export class OrderIdempotencyKeyIndex {
  readonly #keysKept: number;
  /** Keys by page number, undefined once evicted. Pages are append-only, so a snapshot can keep reading. */
  readonly #pages: (Uint8Array | undefined)[] = [];
  /** Each slot holds an order number plus one, or 0 if it is empty. */
  #places = new Uint32Array(limits.keyPlacesMin);
  #count = 0;

  constructor(keysKept: number = limits.keysKept) {
    this.#keysKept = keysKept;
  }

  /** Adds an order's key. The order `number` must be one more than that of the previous order. */
  add(key: IdempotencyDigest, number: number): void {
    const at = number % pageOrders;
    if (at === 0) this.#turnPage();
    this.#pageOf(number).set(Buffer.from(key, 'hex'), at * idempotencyDigestBytes);
    if (2 * ++this.#count > this.#places.length) this.#grow();
    this.#put(number);
  }

  find(key: IdempotencyDigest): number | undefined {
    const bytes = Buffer.from(key, 'hex');
    for (let place = this.#homeOf(bytes, 0); ; place = this.#after(place)) {
      const number = (this.#places[place] as number) - 1;
      if (number < 0) return undefined;
      const start = (number % pageOrders) * idempotencyDigestBytes;
      if (bytes.compare(this.#pageOf(number), start, start + idempotencyDigestBytes) === 0) return number;
    }
  }

  /** Returns the current idempotency keys, by page number. */
  pages(): readonly (Uint8Array | undefined)[] {
    return this.#pages.slice();
  }

  /** Accounts for an order whose key was evicted before the snapshot was taken. */
  skip(number: number): void {
    if (number % pageOrders === 0) this.#pages.push(undefined);
  }

  #turnPage(): void {
    this.#pages.push(new Uint8Array(pageOrders * idempotencyDigestBytes));
    // Keep the page being filled, and enough full pages to hold the configured number of keys.
    const oldest = this.#pages.length - 2 - Math.ceil(this.#keysKept / pageOrders);
    if (oldest < 0 || this.#pages[oldest] === undefined) return;
    for (let at = 0; at < pageOrders; at++) this.#remove(oldest * pageOrders + at);
    this.#pages[oldest] = undefined;
    this.#count -= pageOrders;
  }

  #put(number: number): void {
    let place = this.#homeOfOrder(number);
    while (this.#places[place] !== 0) place = this.#after(place);
    this.#places[place] = number + 1;
  }

  #grow(): void {
    const before = this.#places;
    this.#places = new Uint32Array(2 * before.length);
    for (const taken of before) if (taken !== 0) this.#put(taken - 1);
  }

  /** Removes an entry and shifts later ones towards their home slots (Knuth's algorithm R). */
  #remove(number: number): void {
    let free = this.#homeOfOrder(number);
    while (this.#places[free] !== number + 1) free = this.#after(free);
    for (let place = this.#after(free); this.#places[place] !== 0; place = this.#after(place)) {
      const home = this.#homeOfOrder((this.#places[place] as number) - 1);
      if (this.#distance(home, place) < this.#distance(free, place)) continue;
      this.#places[free] = this.#places[place] as number;
      free = place;
    }
    this.#places[free] = 0;
  }

  #pageOf(number: number): Uint8Array {
    const page = this.#pages[Math.floor(number / pageOrders)];
    assert(page !== undefined, 'every order in the table has its key');
    return page;
  }

  #homeOfOrder(number: number): number {
    return this.#homeOf(this.#pageOf(number), (number % pageOrders) * idempotencyDigestBytes);
  }

  /** Uses the first three bytes, which can address every slot of the table. */
  #homeOf(bytes: Uint8Array, start: number): number {
    const [a, b, c] = [bytes[start], bytes[start + 1], bytes[start + 2]] as [number, number, number];
    return (a | (b << 8) | (c << 16)) & (this.#places.length - 1);
  }

  #after(place: number): number {
    return (place + 1) & (this.#places.length - 1);
  }

  #distance(from: number, to: number): number {
    return (to - from) & (this.#places.length - 1);
  }
}
