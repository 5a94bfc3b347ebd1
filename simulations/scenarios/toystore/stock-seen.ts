import { quantityLeft, type StockedProduct } from '../../../systems/toystore/catalog/core/stock.ts';

/** Counts that only grow. */
type Counts = Pick<StockedProduct, 'taken' | 'released' | 'restocked'>;

const nothing: Counts = { taken: 0, released: 0, restocked: 0 };

/**
 * The customers' combined knowledge of the stock. A read must reflect all earlier reads and confirmed
 * purchases.
 */
export class StaleStockReadChecker {
  /** The first violation found. */
  problem: string | undefined;
  readonly #seen = new Map<string, Counts>();
  readonly #sold = new Map<string, number>();

  sold(name: string, quantity: number): void {
    this.#sold.set(name, this.#soldOf(name) + quantity);
  }

  /** Records the start of a read. The returned function checks its result. */
  looks(who: string, name: string): (holding: StockedProduct) => void {
    const known = this.#seen.get(name) ?? nothing;
    const sold = this.#soldOf(name);
    return (holding) => {
      const { taken, released, restocked } = holding;
      const isOld =
        taken < Math.max(known.taken, sold) ||
        released < known.released ||
        restocked < known.restocked ||
        taken - released < 0;
      if (isOld) {
        const before = `${JSON.stringify(known)} and ${sold} sold`;
        this.problem ??= `Stale read: ${who} found ${JSON.stringify(holding)}, and before it was ${before}`;
      }
      if (quantityLeft(holding) < 0) this.problem ??= `${quantityLeft(holding)} of ${name} are left`;
      const latest = this.#seen.get(name) ?? nothing;
      if (taken >= latest.taken && released >= latest.released && restocked >= latest.restocked)
        this.#seen.set(name, { taken, released, restocked });
    };
  }

  #soldOf(name: string): number {
    return this.#sold.get(name) ?? 0;
  }
}
