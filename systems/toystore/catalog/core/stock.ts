import { assert, must } from 'holdfast/std';
import type { Product, ProductQuantity, StockLedgerEntry } from './entries.ts';

/** A product with its stock counters. */
export interface StockedProduct extends Product {
  readonly restocked: number;
  readonly taken: number;
  /** The number of units that were reserved and then released. */
  readonly released: number;
  /** The number of units that were taken directly, without an order. */
  readonly withdrawn: number;
}

const noMovements = { restocked: 0, taken: 0, released: 0, withdrawn: 0 } as const;

export function quantityLeft({ quantity, restocked, taken, released, withdrawn }: StockedProduct): number {
  return quantity + restocked + released - taken - withdrawn;
}

/** The products in their original order. Invariant: no product's stock is negative. */
export class Stock {
  readonly #holdings = new Map<string, StockedProduct>();
  #unitsTaken = 0;

  constructor(holdings: readonly StockedProduct[]) {
    for (const holding of holdings) {
      this.#holdings.set(holding.name, holding);
      this.#unitsTaken += holding.taken - holding.released;
    }
  }

  /** The units of all products that were reserved and not released. */
  get unitsTaken(): number {
    return this.#unitsTaken;
  }

  get holdings(): readonly StockedProduct[] {
    return [...this.#holdings.values()];
  }

  of(name: string): StockedProduct | undefined {
    return this.#holdings.get(name);
  }

  enter(entry: StockLedgerEntry): void {
    switch (entry.kind) {
      case 'opened':
        assert(this.#holdings.size === 0, 'a ledger is opened once');
        this.#list(entry.products);
        return;
      case 'listed':
        this.#list(entry.products);
        return;
      case 'taken':
      case 'withdrawn':
      case 'restocked':
      case 'released':
        if (entry.pieces !== undefined) this.#count(entry.pieces, entry.kind);
        return;
      case 'refused':
    }
  }

  #list(products: readonly Product[]): void {
    for (const product of products) {
      const holding = this.#holdings.get(product.name) ?? { ...product, ...noMovements };
      this.#holdings.set(product.name, { ...holding, price: product.price });
    }
  }

  #count({ name, quantity }: ProductQuantity, what: keyof typeof noMovements): void {
    const before = must(this.#holdings.get(name), 'a product that is in an entry');
    const after = { ...before, [what]: before[what] + quantity };
    assert(quantityLeft(after) >= 0, 'no more is taken than there is');
    this.#holdings.set(name, after);
    if (what === 'taken') this.#unitsTaken += quantity;
    if (what === 'released') this.#unitsTaken -= quantity;
  }
}
