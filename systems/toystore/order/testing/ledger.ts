import type { CatalogRequest, CatalogReservationResult } from '../core/events.ts';

type Take = Extract<CatalogRequest, { kind: 'take' }>;

/** A model of the catalog: its stock, and the outcome of each reservation request. */
export class CatalogModel {
  readonly stock: Map<string, number>;
  readonly #verdicts = new Map<number, CatalogReservationResult & { readonly take?: Take }>();
  #settledBelow = 0;

  constructor(stock: Readonly<Record<string, number>>) {
    this.stock = new Map(Object.entries(stock));
  }

  take(errand: Take): CatalogReservationResult {
    const { request, name, quantity, settledBelow } = errand;
    if (settledBelow > this.#settledBelow) this.#settle(settledBelow);
    if (request < this.#settledBelow) return { kind: 'released' };
    const known = this.#verdicts.get(request);
    if (known !== undefined) return known;
    const left = this.stock.get(name);
    const verdict: CatalogReservationResult & { readonly take?: Take } =
      left === undefined
        ? { kind: 'refused', why: 'unknown-product' }
        : left < quantity
          ? { kind: 'refused', why: 'not-enough-stock' }
          : { kind: 'taken', take: errand };
    this.#verdicts.set(request, verdict);
    if (verdict.kind === 'taken') this.stock.set(name, (left as number) - quantity);
    return verdict;
  }

  release(request: number): CatalogReservationResult {
    const take = this.#verdicts.get(request)?.take;
    if (take !== undefined)
      this.stock.set(take.name, (this.stock.get(take.name) as number) + take.quantity);
    if (request >= this.#settledBelow) this.#verdicts.set(request, { kind: 'released' });
    return { kind: 'released' };
  }

  #settle(below: number): void {
    this.#settledBelow = below;
    for (const request of this.#verdicts.keys()) if (request < below) this.#verdicts.delete(request);
  }
}
