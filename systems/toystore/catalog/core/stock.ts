import { assert, must } from 'holdfast/std';
import type { Product } from '../../product.ts';
import type { Listing, ProductQuantity, ProductSource, StockLedgerEntry } from './entries.ts';

/** A product with its stock counters. */
export interface StockedProduct {
  /** Its quantity is the initial stock. */
  readonly product: Product;
  readonly restocked: number;
  readonly taken: number;
  /** The number of units that were reserved and then released. */
  readonly released: number;
  /** The number of units that were taken directly, without an order. */
  readonly withdrawn: number;
}

export interface StockSnapshot {
  readonly holdings: readonly StockedProduct[];
  readonly source?: ProductSource | undefined;
}

const noMovements = { restocked: 0, taken: 0, released: 0, withdrawn: 0 } as const;

export function quantityLeft({ product, restocked, taken, released, withdrawn }: StockedProduct): number {
  return product.quantity + restocked + released - taken - withdrawn;
}

/** The products in their original order. Invariant: no product's stock is negative. */
export class Stock {
  readonly #holdings = new Map<string, StockedProduct>();
  #unitsTaken = 0;
  #source: ProductSource | undefined;

  constructor({ holdings, source }: StockSnapshot) {
    this.#source = source;
    for (const holding of holdings) {
      this.#holdings.set(holding.product.name, holding);
      this.#unitsTaken += holding.taken - holding.released;
    }
  }

  /** The units of all products that were reserved and not released. */
  get unitsTaken(): number {
    return this.#unitsTaken;
  }

  /** The file that was applied last, or undefined if the journal does not say. */
  get source(): ProductSource | undefined {
    return this.#source;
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
        this.#list(entry);
        return;
      case 'listed':
        this.#list(entry);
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

  #list({ products, source }: Listing): void {
    this.#source = source;
    for (const product of products) {
      const holding = this.#holdings.get(product.name) ?? { product, ...noMovements };
      const { quantity } = holding.product;
      this.#holdings.set(product.name, { ...holding, product: { ...product, quantity } });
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
