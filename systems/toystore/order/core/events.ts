import type {
  IdempotencyDigest,
  OrderBookCommand,
  PurchaseRefusal,
  PurchaseRequestState,
} from './commands.ts';

/** The inputs of the purchase coordinator. Times are monotonic milliseconds of its host. */
export type PurchaseCoordinatorEvent = PurchaseCoordinatorInput & { readonly nowMs: number };

export type PurchaseCoordinatorInput =
  /** This replica is the leader, and its `OrderBook` has every command that was ever committed. */
  | { readonly type: 'leading' }
  /** This replica is no longer the leader. */
  | { readonly type: 'following' }
  | {
      readonly type: 'ordered';
      /** A ticket number that uniquely identifies the waiting client. */
      readonly ticket: number;
      readonly key: IdempotencyDigest;
      readonly name: string;
      readonly quantity: number;
      /** The wall-clock time in microseconds, on which the request id is based. See `OrderBook`. */
      readonly offset: number;
      /** The deadline after which the order is abandoned. */
      readonly untilMs: number;
    }
  /** The client with this ticket has stopped waiting. */
  | { readonly type: 'left'; readonly ticket: number }
  /** The result of a `propose` or `call-catalog` effect. */
  | { readonly type: 'proposed'; readonly id: number; readonly outcome: ProposalOutcome }
  | { readonly type: 'catalog-responded'; readonly id: number; readonly result: CatalogReservationResult }
  | { readonly type: 'tick' };

export type ProposalOutcome =
  | { readonly kind: 'applied'; readonly standing: PurchaseRequestState }
  /** The proposal was refused and had no effect. */
  | { readonly kind: 'refused'; readonly why: 'busy' | 'full' }
  /** Leadership was lost. The command may or may not take effect. */
  | { readonly kind: 'lost' };

/** The catalog's response to a reservation or a release. */
export type CatalogReservationResult =
  /** `unitsTaken`: what all reservations hold, including this one. */
  | {
      readonly kind: 'taken';
      readonly price?: number | undefined;
      readonly unitsTaken?: number | undefined;
    }
  | { readonly kind: 'refused'; readonly why: PurchaseRefusal }
  /** The catalog holds no stock for the request and will never reserve any. */
  | { readonly kind: 'released' }
  /** Like `released`, because the catalog was told that every request up to this one has its outcome. */
  | { readonly kind: 'settled' }
  /** The outcome is unknown: the catalog may have executed the request. */
  | { readonly kind: 'unanswered' };

/** `ticket` identifies the earliest client that waits for the effect, and is undefined if no client does. */
export type PurchaseCoordinatorEffect =
  | {
      readonly type: 'propose';
      readonly id: number;
      readonly command: OrderBookCommand;
      readonly ticket: number | undefined;
    }
  | {
      readonly type: 'call-catalog';
      readonly id: number;
      readonly request: CatalogRequest;
      readonly ticket: number | undefined;
    }
  | { readonly type: 'respond'; readonly ticket: number; readonly result: OrderResult };

/** An idempotent request to the catalog. */
export type CatalogRequest =
  | {
      readonly kind: 'take';
      readonly request: number;
      readonly name: string;
      readonly quantity: number;
      /** No leader will retry a request whose id is below this number. */
      readonly settledBelow: number;
    }
  | { readonly kind: 'release'; readonly request: number };

/** The result that the client receives. Every kind except `elsewhere` (retry at the leader) is final. */
export type OrderResult =
  | { readonly kind: 'accepted'; readonly number: number }
  | { readonly kind: 'refused'; readonly why: PurchaseRefusal }
  /**
   * The purchase failed: no order exists, and none will be created. `key-reused`: its key belongs to another
   * purchase. `already-settled`: the catalog has settled purchases that the orders lack.
   */
  | { readonly kind: 'failed'; readonly why: 'late' | 'busy' | 'full' | 'key-reused' | 'already-settled' }
  /**
   * The outcome is unknown here: retry at the leader, with the same key. `mayHaveExecuted`: the order may
   * already exist, or be placed even without a retry.
   */
  | { readonly kind: 'elsewhere'; readonly mayHaveExecuted?: boolean | undefined };
