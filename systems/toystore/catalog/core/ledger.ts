import type { ProductQuantity, RequestId, ReservationOutcome, StockLedgerEntry } from './entries.ts';
import { quantityLeft, Stock, type StockSnapshot } from './stock.ts';
import { ReservationOutcomes } from './verdicts.ts';

export interface Order {
  readonly id: RequestId;
  readonly name: string;
  /** A whole number, 1 or more. */
  readonly quantity: number;
  /** The caller never retries a request whose numeric id is below this. */
  readonly settledBelow: number;
}

/** The decision on a request. */
export interface ReservationDecision {
  /** `settled` means that the request finished long ago and its stored outcome was discarded. */
  readonly verdict: ReservationOutcome | { readonly kind: 'settled' };
  /** The ledger entry that must be committed before the outcome is returned. Undefined if nothing changes. */
  readonly entry?: StockLedgerEntry;
}

/** A snapshot is the stock, followed by any number of parts with verdicts. */
export type SnapshotPart =
  | ({ readonly kind: 'stock'; readonly settledBelow: number } & StockSnapshot)
  | { readonly kind: 'verdicts'; readonly verdicts: readonly (readonly [RequestId, ReservationOutcome])[] };

const settled: ReservationDecision = { verdict: { kind: 'settled' } };

/**
 * The catalog's stock, and a verdict for each reservation. Both change only by entries, which are decided
 * here and applied once the journal has accepted them.
 *
 * Invariants: a request takes stock at most once, and always gets the same verdict; a released request has no
 * stock, even if its purchase arrives after its release; stock never becomes negative.
 */
export class StockLedger {
  readonly stock: Stock;
  readonly verdicts: ReservationOutcomes;

  constructor(stock = new Stock({ holdings: [] }), verdicts = new ReservationOutcomes()) {
    this.stock = stock;
    this.verdicts = verdicts;
  }

  take({ id, name, quantity, settledBelow }: Order): ReservationDecision {
    if (this.#isSettled(id, settledBelow)) return settled;
    const known = this.verdicts.of(id);
    if (known !== undefined) return { verdict: known };

    const verdict = this.#verdictOn({ name, quantity });
    return { verdict, entry: { ...verdict, id, settledBelow } };
  }

  /** Takes stock without an order. Such a request has no id, so it takes stock each time it is sent. */
  withdraw(pieces: ProductQuantity): ReservationDecision {
    const verdict = this.#verdictOn(pieces);
    return verdict.kind === 'taken' ? { verdict, entry: { kind: 'withdrawn', pieces } } : { verdict };
  }

  release(id: RequestId): ReservationDecision {
    if (this.#isSettled(id, 0)) return settled;
    const known = this.verdicts.of(id);
    if (known?.kind === 'released') return { verdict: known };
    const pieces = known?.kind === 'taken' ? known.pieces : undefined;
    const verdict = { kind: 'released', isBack: pieces !== undefined } as const;
    return { verdict, entry: { kind: 'released', id, pieces } };
  }

  /** Returns ledger entries that restock to `full` every product with `few` or fewer units in stock. */
  restock(few: number, full: number): StockLedgerEntry[] {
    return this.stock.holdings.flatMap((holding) => {
      const left = quantityLeft(holding);
      if (left > few) return [];
      return [{ kind: 'restocked', pieces: { name: holding.product.name, quantity: full - left } }];
    });
  }

  enter(entry: StockLedgerEntry): void {
    this.stock.enter(entry);
    switch (entry.kind) {
      case 'taken':
        this.verdicts.settle(entry.settledBelow);
        this.verdicts.note(entry.id, { kind: 'taken', pieces: entry.pieces });
        return;
      case 'refused':
        this.verdicts.settle(entry.settledBelow);
        this.verdicts.note(entry.id, { kind: 'refused', why: entry.why });
        return;
      case 'released':
        this.verdicts.note(entry.id, { kind: 'released', isBack: entry.pieces !== undefined });
        return;
      case 'opened':
      case 'listed':
      case 'withdrawn':
      case 'restocked':
    }
  }

  #verdictOn({ name, quantity }: ProductQuantity): Exclude<ReservationOutcome, { kind: 'released' }> {
    const holding = this.stock.of(name);
    if (holding === undefined) return { kind: 'refused', why: 'unknown-product' };
    if (quantityLeft(holding) < quantity) return { kind: 'refused', why: 'not-enough-stock' };
    return { kind: 'taken', pieces: { name: holding.product.name, quantity } };
  }

  #isSettled(id: RequestId, below: number): boolean {
    return typeof id === 'number' && id < Math.max(below, this.verdicts.settledBelow);
  }
}
