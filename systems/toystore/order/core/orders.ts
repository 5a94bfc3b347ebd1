import { assert } from 'holdfast/std';
import { limits } from '../limits.ts';

const { pageOrders } = limits;

export interface Order {
  readonly number: number;
  readonly name: string;
  readonly quantity: number;
  /** The price of one toy when it was bought. Orders of 0.5.0 and earlier have none. */
  readonly price?: number;
}

interface Page {
  /** For each order, the index of its product in the list of product names. */
  readonly names: Uint32Array;
  readonly quantities: Float64Array;
  /** NaN for an order without a price. */
  readonly prices: Float64Array;
}

/** The orders up to a point in time. Orders are append-only, so this view is immutable without a copy. */
export class OrderList {
  readonly length: number;
  readonly names: readonly string[];
  readonly #pages: readonly Page[];

  constructor(length: number, names: readonly string[], pages: readonly Page[]) {
    this.length = length;
    this.names = names;
    this.#pages = pages;
  }

  at(number: number): Order | undefined {
    if (!Number.isInteger(number) || number < 0 || number >= this.length) return undefined;
    const name = this.names[this.nameAt(number)] as string;
    const order = { number, name, quantity: this.quantityAt(number) };
    const price = this.priceAt(number);
    return price === undefined ? order : { ...order, price };
  }

  /** The index of an order's name in `names`. */
  nameAt(number: number): number {
    return this.#pageOf(number).names[number % pageOrders] as number;
  }

  quantityAt(number: number): number {
    return this.#pageOf(number).quantities[number % pageOrders] as number;
  }

  priceAt(number: number): number | undefined {
    const price = this.#pageOf(number).prices[number % pageOrders];
    return Number.isNaN(price) ? undefined : price;
  }

  #pageOf(number: number): Page {
    return this.#pages[Math.floor(number / pageOrders)] as Page;
  }
}

/**
 * The orders by number, at 20 bytes each. Product names are interned, so there is only one copy per product.
 */
export class OrderTable {
  readonly #names: string[] = [];
  readonly #places = new Map<string, number>();
  readonly #pages: Page[] = [];
  #length = 0;
  #units = 0;

  /** The sum of all quantities. */
  get units(): number {
    return this.#units;
  }

  /** Appends an order and returns its number. */
  add(name: string, quantity: number, price?: number): number {
    const number = this.#length++;
    const at = number % pageOrders;
    if (at === 0) {
      this.#pages.push({
        names: new Uint32Array(pageOrders),
        quantities: new Float64Array(pageOrders),
        prices: new Float64Array(pageOrders),
      });
    }
    const page = this.#pages.at(-1);
    assert(page !== undefined, 'there is a page for the latest order');
    page.names[at] = this.#placeOf(name);
    page.quantities[at] = quantity;
    page.prices[at] = price ?? Number.NaN;
    this.#units += quantity;
    return number;
  }

  list(): OrderList {
    return new OrderList(this.#length, this.#names, this.#pages);
  }

  #placeOf(name: string): number {
    const known = this.#places.get(name);
    if (known !== undefined) return known;
    const place = this.#names.push(name) - 1;
    this.#places.set(name, place);
    return place;
  }
}
