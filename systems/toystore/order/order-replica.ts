import type { Clock, Timer } from 'holdfast/host';
import type { LogStatus, Proposed, ReplicatedLog } from 'holdfast/replicated-log';
import { drive, InFlightMap, ignore, unreachable } from 'holdfast/std';
import type { OrderBook } from './core/book.ts';
import { decodePurchaseRequestState, encodeOrderBookCommand } from './core/commands.ts';
import type {
  CatalogRequest,
  CatalogReservationResult,
  OrderResult,
  ProposalOutcome,
  PurchaseCoordinatorEffect,
  PurchaseCoordinatorEvent,
  PurchaseCoordinatorInput,
} from './core/events.ts';
import type { Order } from './core/orders.ts';
import { PurchaseCoordinator } from './core/purchase-coordinator.ts';
import { idempotencyDigestOf } from './digest.ts';
import { limits } from './limits.ts';
import { StockAudit, type StoreDisagreement } from './stock-audit.ts';

/** The service that holds the stock. Its requests are idempotent. */
export interface CatalogClient {
  /** `traceparent` links the request to a trace. */
  take(
    request: Extract<CatalogRequest, { kind: 'take' }>,
    done: (result: CatalogReservationResult) => void,
    traceparent?: string,
  ): void;
  release(request: number, done: (result: CatalogReservationResult) => void): void;
}

/** What a replica needs of the replicated log. */
export type OrderLog = Pick<ReplicatedLog, 'status' | 'propose' | 'read'>;

export interface OrderReplicaOptions {
  readonly clock: Clock;
  readonly catalog: CatalogClient;
  readonly log: OrderLog;
  /** The state machine to which the replicated log applies its commands. */
  readonly book: OrderBook;
  readonly onDisagreement?: ((disagreement: StoreDisagreement) => void) | undefined;
}

export interface PurchaseRequest {
  readonly name: string;
  /** A whole number, 1 or more. */
  readonly quantity: number;
  /** The `Idempotency-Key`, any string. A repeat with the same toy and quantity is the same order. */
  readonly key: string;
  /** How long the caller waits for the result; 10 s by default. */
  readonly timeoutMs?: number | undefined;
  /** The W3C `traceparent` of the trace for all work on this order. */
  readonly traceparent?: string | undefined;
}

/** A client that waits for its order. */
interface Customer {
  readonly done: (result: OrderResult) => void;
  readonly traceparent: string | undefined;
}

export type FindOrderResult =
  | { readonly kind: 'found'; readonly order: Order }
  | { readonly kind: 'unknown' }
  | { readonly kind: 'busy' }
  /** Retry at the leader. */
  | Extract<OrderResult, { kind: 'elsewhere' }>;

/** An order replica without its HTTP layer. It connects the purchase coordinator, the log and the catalog. */
export class OrderReplica {
  readonly #options: OrderReplicaOptions;
  readonly #coordinator: PurchaseCoordinator;
  readonly #audit: StockAudit;
  readonly #step: (event: PurchaseCoordinatorEvent) => void;
  /** The waiting clients, by the ticket number that identifies each. */
  readonly #waiting = new InFlightMap<number, Customer>();
  /** The term in which this replica leads, or undefined if it does not. */
  #leadsIn: number | undefined;
  #lastTicket = 0;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(options: OrderReplicaOptions) {
    this.#options = options;
    this.#coordinator = new PurchaseCoordinator(options.book);
    this.#audit = new StockAudit({ ...options, onDisagreement: options.onDisagreement ?? ignore });
    this.#step = drive(this.#coordinator, (effect) => this.#run(effect));
    this.onStatus(options.log.status());
  }

  /** To be called after every change of the log's status. */
  onStatus({ isLeading, term }: LogStatus): void {
    const leadsIn = isLeading ? term : undefined;
    if (leadsIn === this.#leadsIn || this.#isClosed) return;
    this.#leadsIn = leadsIn;
    this.#dispatch({ type: leadsIn === undefined ? 'following' : 'leading' });
  }

  /**
   * Places an order. `done` is called once, unless the caller first calls the returned function to signal
   * that it has stopped waiting.
   */
  order(
    { name, quantity, key, timeoutMs = limits.timeoutMs, traceparent }: PurchaseRequest,
    done: (result: OrderResult) => void,
  ): () => void {
    const ticket = ++this.#lastTicket;
    const leadMs = Math.min(limits.failureLeadMs, timeoutMs * limits.failureLeadShare);
    this.#waiting.set(ticket, { done, traceparent });
    const input: PurchaseCoordinatorInput = {
      type: 'ordered',
      ticket,
      key: idempotencyDigestOf(key),
      name,
      quantity,
      // Request ids are based on this timestamp. Microseconds keep them unique, since no log accepts more
      // than one request per microsecond.
      offset: Math.max(0, Math.floor(this.#clock.wallMs())) * 1_000,
      untilMs: this.#clock.nowMs() + timeoutMs - leadMs,
    };
    this.#ifStillConnected(ticket, () => this.#dispatch(input));
    return () => {
      if (this.#waiting.delete(ticket)) this.#dispatch({ type: 'left', ticket });
    };
  }

  /**
   * Runs `act` only if the client is still connected. After a pause of this process, a buffered request may
   * be followed at once by the close of its connection. Another replica has then responded to the caller,
   * perhaps that the order failed, so the request must have no effect. The close is detected within two
   * event-loop turns.
   */
  #ifStillConnected(ticket: number, act: () => void): void {
    this.#clock.setTimer(0, () => {
      this.#clock.setTimer(0, () => {
        if (this.#waiting.has(ticket)) act();
      });
    });
  }

  /** Reads an order at the leader, linearizably: every order acknowledged earlier is found. */
  find(number: number, done: (result: FindOrderResult) => void): void {
    const { log, book } = this.#options;
    log.read((outcome) => {
      if (outcome !== 'ready') {
        done({ kind: outcome === 'busy' ? 'busy' : 'elsewhere' });
        return;
      }
      const order = book.orders.at(number);
      done(order === undefined ? { kind: 'unknown' } : { kind: 'found', order });
    });
  }

  /**
   * Tells all waiting clients to retry at the leader. The replicated log is not closed here, but by its
   * owner.
   */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#step({ type: 'following', nowMs: this.#clock.nowMs() });
  }

  get #clock(): Clock {
    return this.#options.clock;
  }

  #dispatch(input: PurchaseCoordinatorInput): void {
    if (this.#isClosed) {
      if (input.type === 'ordered') this.#respond(input.ticket, { kind: 'elsewhere' });
      return;
    }
    this.#step({ ...input, nowMs: this.#clock.nowMs() });
    if (this.#coordinator.isIdle || this.#timer !== undefined) return;
    this.#timer = this.#clock.setTimer(limits.tickMs, () => {
      this.#timer = undefined;
      this.#dispatch({ type: 'tick' });
    });
  }

  #run(effect: PurchaseCoordinatorEffect): void {
    switch (effect.type) {
      case 'propose': {
        const { id, command, ticket } = effect;
        const proposed = (result: Proposed) =>
          this.#dispatch({ type: 'proposed', id, outcome: outcomeOf(result) });
        this.#options.log.propose(
          encodeOrderBookCommand(command),
          proposed,
          undefined,
          this.#traceOf(ticket),
        );
        return;
      }
      case 'call-catalog': {
        const { id, request, ticket } = effect;
        const done = (result: CatalogReservationResult) =>
          this.#dispatch({ type: 'catalog-responded', id, result });
        if (request.kind === 'take') this.#reserve(request, done, this.#traceOf(ticket));
        else this.#options.catalog.release(request.request, done);
        return;
      }
      case 'respond':
        this.#respond(effect.ticket, effect.result);
        return;
      default:
        unreachable(effect);
    }
  }

  #reserve(...[request, done, traceparent]: Parameters<CatalogClient['take']>): void {
    const audit = this.#audit.begin(request);
    const onResult = (result: CatalogReservationResult): void => {
      if (result.kind === 'taken' && result.unitsTaken !== undefined) audit(result.unitsTaken);
      done(result);
    };
    this.#options.catalog.take(request, onResult, traceparent);
  }

  #traceOf(ticket: number | undefined): string | undefined {
    return ticket === undefined ? undefined : this.#waiting.get(ticket)?.traceparent;
  }

  /**
   * Responds to a client. If its request was refused before anything was committed, only a confirmed leader
   * can report that there is no such order, because another leader may have accepted it.
   */
  #respond(ticket: number, result: OrderResult): void {
    const done = this.#waiting.get(ticket)?.done;
    if (done === undefined) return;

    const isAlreadySettled = result.kind === 'failed' && result.why === 'already-settled';
    if (isAlreadySettled) this.#audit.report({ kind: 'already-settled' });

    if (result.kind !== 'failed' || result.why === 'late' || isAlreadySettled) {
      this.#waiting.delete(ticket);
      done(result);
      return;
    }
    this.#options.log.read((outcome) => {
      if (this.#waiting.delete(ticket)) done(outcome === 'ready' ? result : { kind: 'elsewhere' });
    });
  }
}

function outcomeOf(proposed: Proposed): ProposalOutcome {
  if (proposed.kind === 'applied')
    return { kind: 'applied', standing: decodePurchaseRequestState(proposed.result) };
  return proposed.kind === 'refused' ? proposed : { kind: 'lost' };
}
