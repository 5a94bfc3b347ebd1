import { type Core, InFlightMap } from 'holdfast/std';
import { limits } from '../limits.ts';
import type { OrderBook } from './book.ts';
import { CatalogRequestQueue } from './catalog-queue.ts';
import type { IdempotencyDigest, OrderBookCommand, PurchaseRequestState } from './commands.ts';
import type {
  CatalogRequest,
  CatalogReservationResult,
  OrderResult,
  ProposalOutcome,
  PurchaseCoordinatorEffect,
  PurchaseCoordinatorEvent,
} from './events.ts';
import { Purchase, type PurchaseStage } from './purchase.ts';

type OrderRequested = Extract<PurchaseCoordinatorEvent, { type: 'ordered' }>;

/**
 * Runs on the leader. It takes each purchase from intent to outcome, through the log and the catalog, and
 * resumes the purchases of the previous leader. Invariants:
 * - A purchase is accepted only while a client waits for it within its deadline.
 * - A failure is reported only after `abandoned` has committed, so a failed order never appears.
 * - The catalog reserves stock only for a committed intent, and releases it only after `abandoned` commits.
 */
export class PurchaseCoordinator implements Core<PurchaseCoordinatorEvent, PurchaseCoordinatorEffect> {
  readonly #book: OrderBook;
  readonly #purchases = new InFlightMap<Purchase, Purchase>();
  /** The purchases that have no outcome yet. */
  readonly #byKey = new InFlightMap<IdempotencyDigest, Purchase>();
  readonly #byTicket = new InFlightMap<number, Purchase>();
  /** Requests in flight, to the log and to the catalog. */
  readonly #proposed = new InFlightMap<number, Purchase>();
  readonly #inFlight = new InFlightMap<number, Purchase>();
  #queue = new CatalogRequestQueue();
  #isLeading = false;
  #lastId = 0;
  #effects: PurchaseCoordinatorEffect[] = [];

  constructor(book: OrderBook) {
    this.#book = book;
  }

  /** Whether the coordinator has no work until the next request. */
  get isIdle(): boolean {
    return this.#purchases.size === 0;
  }

  step(event: PurchaseCoordinatorEvent): readonly PurchaseCoordinatorEffect[] {
    this.#effects = [];
    this.#take(event);
    this.#callCatalog(event.nowMs);
    return this.#effects;
  }

  #take(event: PurchaseCoordinatorEvent): void {
    const { nowMs } = event;
    switch (event.type) {
      case 'leading':
        this.#leave();
        this.#takeOver(nowMs);
        return;
      case 'following':
        this.#leave();
        return;
      case 'ordered':
        this.#order(event);
        return;
      case 'left':
        this.#forget(event.ticket, nowMs);
        return;
      case 'proposed':
        this.#onProposed(event.id, event.outcome, nowMs);
        return;
      case 'catalog-responded':
        this.#onResponse(event.id, event.result, nowMs);
        return;
      case 'tick':
        for (const purchase of this.#purchases.values()) this.#advance(purchase, nowMs);
    }
  }

  /** Redirects all clients to the next leader, which finds the started purchases in the log. */
  #leave(): void {
    for (const [ticket, { mayBeAccepted }] of this.#byTicket) {
      this.#respond(ticket, { kind: 'elsewhere', mayHaveExecuted: mayBeAccepted });
    }
    for (const each of [this.#purchases, this.#byKey, this.#byTicket, this.#proposed, this.#inFlight])
      each.clear();
    this.#queue = new CatalogRequestQueue();
    this.#isLeading = false;
  }

  #takeOver(nowMs: number): void {
    this.#isLeading = true;
    for (const open of this.#book.open) {
      const purchase = new Purchase(open, open.isAbandoned ? 'releasing' : 'wanted', nowMs);
      this.#purchases.set(purchase, purchase);
      if (open.isAbandoned) this.#queue.add(purchase);
      else this.#byKey.set(purchase.key, purchase);
    }
  }

  #order(request: OrderRequested): void {
    const { ticket, key, name, quantity, offset, untilMs, nowMs } = request;
    const known = this.#byKey.get(key);
    const number = known === undefined ? this.#book.orderWith(key) : undefined;
    const first = number === undefined ? known : this.#book.orders.at(number);
    const isKeyReused = first !== undefined && (first.name !== name || first.quantity !== quantity);

    if (!this.#isLeading) {
      this.#respond(ticket, { kind: 'elsewhere' });
    } else if (isKeyReused) {
      this.#respond(ticket, { kind: 'failed', why: 'key-reused' });
    } else if (number !== undefined) {
      this.#respond(ticket, { kind: 'accepted', number });
    } else if (known === undefined && this.#purchases.size >= limits.purchasesMax) {
      this.#respond(ticket, { kind: 'failed', why: 'busy' });
    } else {
      const purchase = known ?? new Purchase({ key, name, quantity, request: 0 }, 'proposing', nowMs);
      purchase.waiting.set(ticket, untilMs);
      this.#byTicket.set(ticket, purchase);
      if (known !== undefined) {
        this.#advance(known, nowMs);
        return;
      }
      this.#purchases.set(purchase, purchase);
      this.#byKey.set(key, purchase);
      this.#propose(purchase, 'proposing', { kind: 'intent', key, name, quantity, offset });
    }
  }

  #forget(ticket: number, nowMs: number): void {
    const purchase = this.#byTicket.get(ticket);
    if (purchase === undefined) return;
    this.#byTicket.delete(ticket);
    purchase.waiting.delete(ticket);
    if (purchase.waiting.size > 0) return;
    purchase.aloneSinceMs = nowMs;
    this.#queue.delete(purchase);
  }

  /** Takes the next step of a purchase without an outcome, if one is possible now. */
  #advance(purchase: Purchase, nowMs: number): void {
    const { stage, waiting, request } = purchase;
    if (stage !== 'wanted' && stage !== 'reserving' && stage !== 'taken') return;
    if (hasExpired(purchase, nowMs)) {
      this.#queue.delete(purchase);
      this.#propose(purchase, 'deciding', { kind: 'abandoned', request });
    } else if (waiting.size > 0 && stage === 'taken') {
      this.#propose(purchase, 'deciding', { kind: 'accepted', request, price: purchase.price });
    } else if (waiting.size > 0 && stage === 'wanted') {
      this.#queue.add(purchase);
    }
  }

  #onProposed(id: number, outcome: ProposalOutcome, nowMs: number): void {
    const purchase = this.#proposed.get(id);
    if (purchase === undefined) return;
    this.#proposed.delete(id);
    if (outcome.kind === 'applied') this.#onApplied(purchase, outcome.standing, nowMs);
    else if (purchase.stage === 'proposing') {
      const isLost = outcome.kind === 'lost';
      this.#end(purchase, isLost ? { kind: 'elsewhere' } : { kind: 'failed', why: outcome.why });
    } else {
      // The catalog remembers its decision, so a retry gets the same result.
      purchase.stage = purchase.stage === 'closing' ? 'releasing' : 'wanted';
      if (purchase.stage === 'releasing') this.#queue.add(purchase);
    }
  }

  #onApplied(purchase: Purchase, standing: PurchaseRequestState, nowMs: number): void {
    switch (standing.kind) {
      case 'pending':
        purchase.request = standing.request;
        purchase.stage = 'wanted';
        this.#advance(purchase, nowMs);
        return;
      case 'abandoned':
        this.#notifyAll(purchase, { kind: 'failed', why: purchase.failure });
        this.#byKey.delete(purchase.key);
        purchase.stage = 'releasing';
        this.#queue.add(purchase);
        return;
      case 'closed':
        // Clients that are still waiting are told to retry, and then get the outcome from the order book.
        this.#end(purchase, { kind: 'elsewhere', mayHaveExecuted: true });
        return;
      default:
        this.#end(purchase, standing);
    }
  }

  #onResponse(id: number, result: CatalogReservationResult, nowMs: number): void {
    const purchase = this.#inFlight.get(id);
    if (purchase === undefined) return;
    this.#inFlight.delete(id);
    this.#queue.completed(result.kind !== 'unanswered', nowMs);
    // The purchase was abandoned in the meantime.
    if (purchase.awaited !== id) return;
    const { request } = purchase;
    if (purchase.stage === 'releasing') {
      if (result.kind === 'released') this.#propose(purchase, 'closing', { kind: 'released', request });
      else this.#queue.add(purchase);
    } else if (result.kind === 'refused') {
      this.#propose(purchase, 'deciding', { kind: 'refused', request, why: result.why });
    } else if (result.kind === 'released' || result.kind === 'settled') {
      if (result.kind === 'settled') purchase.failure = 'already-settled';
      this.#propose(purchase, 'deciding', { kind: 'abandoned', request });
    } else {
      if (result.kind === 'taken') purchase.price = result.price;
      purchase.stage = result.kind === 'taken' ? 'taken' : 'wanted';
      this.#advance(purchase, nowMs);
    }
  }

  #callCatalog(nowMs: number): void {
    for (;;) {
      const purchase = this.#queue.next(nowMs);
      if (purchase === undefined) return;
      const id = ++this.#lastId;
      purchase.awaited = id;
      this.#inFlight.set(id, purchase);
      const request = this.#requestFor(purchase);
      this.#effects.push({ type: 'call-catalog', id, request, ticket: purchase.firstTicket });
    }
  }

  #requestFor(purchase: Purchase): CatalogRequest {
    const { request, name, quantity } = purchase;
    if (purchase.stage === 'releasing') return { kind: 'release', request };
    purchase.stage = 'reserving';
    return { kind: 'take', request, name, quantity, settledBelow: this.#book.settledBelow };
  }

  #propose(purchase: Purchase, stage: PurchaseStage, command: OrderBookCommand): void {
    const id = ++this.#lastId;
    purchase.stage = stage;
    purchase.awaited = id;
    purchase.mayBeAccepted ||= command.kind === 'accepted';
    this.#proposed.set(id, purchase);
    this.#effects.push({ type: 'propose', id, command, ticket: purchase.firstTicket });
  }

  #end(purchase: Purchase, result: OrderResult): void {
    this.#notifyAll(purchase, result);
    this.#purchases.delete(purchase);
    // An abandoned purchase has freed its idempotency key, which another purchase may now hold.
    if (this.#byKey.get(purchase.key) === purchase) this.#byKey.delete(purchase.key);
  }

  #notifyAll(purchase: Purchase, result: OrderResult): void {
    for (const ticket of purchase.waiting.keys()) this.#respond(ticket, result);
    purchase.waiting.clear();
  }

  #respond(ticket: number, result: OrderResult): void {
    this.#byTicket.delete(ticket);
    this.#effects.push({ type: 'respond', ticket, result });
  }
}

/** Whether a client's deadline has passed, or the purchase has been without a waiting client for too long. */
function hasExpired({ waiting, aloneSinceMs }: Purchase, nowMs: number): boolean {
  if (waiting.size === 0) return nowMs - aloneSinceMs >= limits.orphanMs;
  for (const untilMs of waiting.values()) if (nowMs >= untilMs) return true;
  return false;
}
