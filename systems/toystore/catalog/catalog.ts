import type { Host, Timer } from 'holdfast/host';
import type { Journal } from 'holdfast/journal';
import { must } from 'holdfast/std';
import type { Product } from '../product.ts';
import type { ProductQuantity, ProductSource, RequestId, StockLedgerEntry } from './core/entries.ts';
import type { Order, ReservationDecision, StockLedger } from './core/ledger.ts';
import { quantityLeft, Stock } from './core/stock.ts';
import { limits } from './limits.ts';
import { createSnapshotSource, encodeStockLedgerEntry } from './wire.ts';

/** `full` and `busy`: nothing was changed. `late`: the write is pending, and may still take effect. */
interface Unwritten {
  readonly kind: 'unwritten';
  readonly why: 'full' | 'busy' | 'late';
}

/** The result that the caller receives. */
export type StockReservationResult = ReservationDecision['verdict'] | Unwritten;

export interface CatalogDependencies {
  readonly host: Pick<Host, 'clock'>;
  readonly ledger: StockLedger;
  /** Undefined if nothing is persisted. */
  readonly journal: Journal | undefined;
  readonly restockMs: number;
  /**
   * Sends every cache an invalidation of the changed products. `done` is called once no cache can serve a
   * value from before this or any earlier invalidation.
   */
  readonly publish: (names: readonly string[], done: () => void) => void;
}

/** A caller that is notified once `after` ledger entries are visible to readers. */
interface Waiting {
  readonly after: number;
  readonly sinceMs: number;
  readonly done: (failure?: Unwritten) => void;
}

/**
 * Drives the ledger with its journal, its clock and its cache subscribers. An entry first becomes durable,
 * then visible and published in one step, and only then is it acknowledged. A cache drops what it loaded, or
 * was loading, before that step when it gets the invalidation; later loads are fresh. A client that has seen
 * a new value, in a response or a read, never sees an older one, because both wait for all earlier
 * invalidations.
 */
export class Catalog {
  readonly #parts: CatalogDependencies;
  /** The stock that readers see, which excludes entries that are not durable yet. */
  readonly #visible: Stock;
  /** Durable entries that become visible at the end of this event-loop turn. */
  #durable: StockLedgerEntry[] = [];
  #appended = 0;
  #visibleEntries = 0;
  #waiting: Waiting[] = [];
  #publishTimer: Timer | undefined;
  #timeout: Timer | undefined;
  #restocking: Timer;
  #snapshotBytes = 0;
  #snapshotNotBeforeMs = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  constructor(parts: CatalogDependencies) {
    this.#parts = parts;
    this.#visible = new Stock(parts.ledger.stock);
    this.#restocking = this.#restockLater();
  }

  /**
   * Reserves stock for a request. A repeated request reserves no more. `unitsTaken` is what all reservations
   * held once this one was decided.
   */
  take(order: Order, done: (result: StockReservationResult, unitsTaken: number) => void): void {
    const { ledger } = this.#parts;
    const decision = ledger.take(order);
    const isNewlyTaken = decision.entry?.kind === 'taken';
    const unitsTaken = ledger.stock.unitsTaken + (isNewlyTaken ? order.quantity : 0);
    this.#settle(decision, (result) => done(result, unitsTaken));
  }

  /** Releases the stock that a request reserved, and prevents the request from reserving stock later. */
  release(id: RequestId, done: (result: StockReservationResult) => void): void {
    this.#settle(this.#parts.ledger.release(id), done);
  }

  /** Takes stock without an order. */
  withdraw(pieces: ProductQuantity, done: (result: StockReservationResult) => void): void {
    this.#settle(this.#parts.ledger.withdraw(pieces), done);
  }

  /** Adds new products, and sets the fields of known ones. */
  list(
    products: readonly Product[],
    source: ProductSource,
    done: (failure: Unwritten | undefined) => void,
  ): void {
    this.#settle({ verdict: undefined, entry: { kind: 'listed', products, source } }, done);
  }

  /** The current price of a product whose stock was just taken. */
  priceOf(name: string): number {
    return must(this.#visible.of(name), 'a product that was taken').product.price;
  }

  /** The quantities that readers see of the first products, by name. */
  quantities(countMax: number): Record<string, number> {
    const first = this.#visible.holdings.slice(0, countMax);
    return Object.fromEntries(first.map((holding) => [holding.product.name, quantityLeft(holding)]));
  }

  /** Applies `pick` to the visible stock, without waiting for the disk. */
  read<Found>(pick: (stock: Stock) => Found, done: (found: Found) => void): void {
    const found = pick(this.#visible);
    this.#parts.publish([], () => done(found));
  }

  /** Flushes pending writes, then closes. Waiting callers get no response. */
  close(done: () => void): void {
    this.#isClosed = true;
    for (const timer of [this.#restocking, this.#publishTimer, this.#timeout]) timer?.cancel();
    const { journal } = this.#parts;
    if (journal === undefined) done();
    else journal.close(done);
  }

  #settle<Verdict>(
    { verdict, entry }: { readonly verdict: Verdict; readonly entry?: StockLedgerEntry },
    done: (result: Verdict | Unwritten) => void,
  ): void {
    if (entry !== undefined && !this.#append(entry)) {
      const why = this.#parts.journal?.refusing === 'full' ? 'full' : 'busy';
      this.#compactWhenDue();
      done({ kind: 'unwritten', why });
      return;
    }
    const sinceMs = this.#parts.host.clock.nowMs();
    this.#waiting.push({ after: this.#appended, sinceMs, done: (failure) => done(failure ?? verdict) });
    if (this.#visibleEntries === this.#appended) this.#publishSoon();
    else this.#armTimeout();
  }

  /** Returns false, with no change, if the journal rejects the entry. */
  #append(entry: StockLedgerEntry): boolean {
    const { journal, ledger } = this.#parts;
    const durable = (): void => {
      this.#durable.push(entry);
      this.#publishSoon();
    };
    if (journal?.append(encodeStockLedgerEntry(entry), durable) === false) return false;
    ledger.enter(entry);
    this.#appended++;
    if (journal === undefined) durable();
    return true;
  }

  /** Publishes all entries of one disk write together, at the end of this event-loop turn. */
  #publishSoon(): void {
    if (this.#isClosed) return;
    this.#publishTimer ??= this.#parts.host.clock.setTimer(0, () => {
      this.#publishTimer = undefined;
      this.#publish();
    });
  }

  #publish(): void {
    const changed = new Set<string>();
    for (const entry of this.#durable) {
      this.#visible.enter(entry);
      if ('pieces' in entry && entry.pieces !== undefined) changed.add(entry.pieces.name);
      if (entry.kind === 'listed') for (const { name } of entry.products) changed.add(name);
    }
    this.#visibleEntries += this.#durable.length;
    this.#durable = [];
    const served = this.#waiting.findIndex(({ after }) => after > this.#visibleEntries);
    const ready = this.#waiting.splice(0, served < 0 ? this.#waiting.length : served);
    this.#parts.publish([...changed], () => {
      for (const { done } of ready) done();
    });
    this.#compactWhenDue();
  }

  /** Times out callers if the disk hangs, or has no space for an accepted write. */
  #armTimeout(): void {
    const [first] = this.#waiting;
    if (this.#timeout !== undefined || first === undefined) return;
    const { clock } = this.#parts.host;
    this.#timeout = clock.setTimer(first.sinceMs + limits.diskWaitMs - clock.nowMs(), () => {
      this.#timeout = undefined;
      const sinceMs = clock.nowMs() - limits.diskWaitMs;
      const inTime = this.#waiting.findIndex((each) => each.sinceMs > sinceMs);
      const late = this.#waiting.splice(0, inTime < 0 ? this.#waiting.length : inTime);
      for (const { done } of late) done({ kind: 'unwritten', why: 'late' });
      this.#armTimeout();
    });
  }

  /** Replaces a large journal with a snapshot, which shortens recovery and may free space on a full disk. */
  #compactWhenDue(): void {
    const { host, ledger, journal } = this.#parts;
    if (journal === undefined) return;
    const { refusing, bytesSinceSnapshot, isFragmented } = journal;
    const dueBytes = Math.max(limits.journalBytesMin, 2 * this.#snapshotBytes);
    const hasGrown = bytesSinceSnapshot >= dueBytes || isFragmented;
    const isDue = hasGrown || (refusing === 'full' && bytesSinceSnapshot > 0);
    if (!isDue || host.clock.nowMs() < this.#snapshotNotBeforeMs) return;
    journal.snapshot(
      () => createSnapshotSource(ledger),
      (outcome) => {
        if (outcome.ok) this.#snapshotBytes = outcome.bytes;
        else this.#snapshotNotBeforeMs = host.clock.nowMs() + limits.snapshotRetryMs;
      },
    );
  }

  #restockLater(): Timer {
    const { host, ledger, restockMs } = this.#parts;
    return host.clock.setTimer(restockMs, () => {
      // Entries that a full disk rejects are retried at the next restock.
      for (const entry of ledger.restock(limits.fewLeft, limits.fullStock)) this.#append(entry);
      this.#restocking = this.#restockLater();
    });
  }
}
