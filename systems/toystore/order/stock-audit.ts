import type { Clock } from 'holdfast/host';
import type { ReplicatedLog } from 'holdfast/replicated-log';
import type { OrderBook } from './core/book.ts';
import type { CatalogRequest } from './core/events.ts';
import { limits } from './limits.ts';

/** The catalog and the orders do not add up, as after one of them was restored or wiped alone. */
export type StoreDisagreement =
  /** The catalog has taken less stock than was ordered. */
  | { readonly kind: 'catalog-older'; readonly unitsTaken: number; readonly unitsOrdered: number }
  /** The catalog has taken more stock than was ordered. */
  | { readonly kind: 'orders-older'; readonly unitsTaken: number; readonly unitsOrdered: number }
  /** The catalog refuses a new purchase, because it has settled later ones that the orders lack. */
  | { readonly kind: 'already-settled' };

export interface StockAuditOptions {
  readonly clock: Clock;
  readonly book: OrderBook;
  readonly log: Pick<ReplicatedLog, 'status' | 'read'>;
  readonly onDisagreement: (disagreement: StoreDisagreement) => void;
}

/**
 * Compares the orders with the stock that the catalog has taken, which it reports with each reservation.
 * Stock is taken before its order exists. So the catalog never counts less than was ordered, and it counts
 * exactly as much while no other purchase is open.
 */
export class StockAudit {
  readonly #options: StockAuditOptions;
  readonly #quietUntilMs = new Map<StoreDisagreement['kind'], number>();

  constructor(options: StockAuditOptions) {
    this.#options = options;
  }

  /** Call it as a reservation is sent. The returned function takes the count in the catalog's response. */
  begin({ request, quantity }: Extract<CatalogRequest, { kind: 'take' }>): (unitsTaken: number) => void {
    const { book, log } = this.#options;
    const unitsOrdered = book.unitsOrdered + quantity;
    const wasAlone = book.isOnlyOpenRequest(request);
    const term = wasAlone ? log.status().term : undefined;

    return (unitsTaken) => {
      if (unitsTaken < unitsOrdered) this.report({ kind: 'catalog-older', unitsTaken, unitsOrdered });

      const isSurplus = unitsTaken > unitsOrdered && wasAlone && book.isOnlyOpenRequest(request);
      if (!isSurplus || this.#isQuiet('orders-older')) return;

      // A leader that has been replaced lacks the orders of its successor.
      log.read((outcome) => {
        const hasLedThroughout = outcome === 'ready' && log.status().term === term;
        if (hasLedThroughout) this.report({ kind: 'orders-older', unitsTaken, unitsOrdered });
      });
    };
  }

  report(disagreement: StoreDisagreement): void {
    const { clock, onDisagreement } = this.#options;
    if (this.#isQuiet(disagreement.kind)) return;

    this.#quietUntilMs.set(disagreement.kind, clock.nowMs() + limits.disagreementEveryMs);
    onDisagreement(disagreement);
  }

  #isQuiet(kind: StoreDisagreement['kind']): boolean {
    return this.#options.clock.nowMs() < (this.#quietUntilMs.get(kind) ?? Number.NEGATIVE_INFINITY);
  }
}

const restoreBoth = 'Restore the catalog and the order replicas from the same backup.';

/** Tells an operator what disagrees, and what to do. */
export function describeDisagreement(disagreement: StoreDisagreement): string {
  if (disagreement.kind === 'already-settled') {
    return (
      'The orders are older than the catalog, which has settled later purchases and refuses new ones. ' +
      `${restoreBoth} Otherwise purchases fail until the clock passes the time of the latest one.`
    );
  }

  const { kind, unitsTaken, unitsOrdered } = disagreement;
  const counts = `it has taken ${unitsTaken} toys from its stock, and ${unitsOrdered} were ordered`;
  if (kind === 'orders-older') {
    return (
      `The orders are older than the catalog: ${counts}. Orders are missing, and their numbers are given ` +
      `again, unless another client has reserved that stock. ${restoreBoth}`
    );
  }
  return (
    `The catalog is empty or older than the orders: ${counts}. It can sell the same toys again. ` +
    `${restoreBoth} Without a backup, count your stock, and follow "Rebuild the catalog" in the toy ` +
    "store's reference."
  );
}
