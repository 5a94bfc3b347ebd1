import type { IdempotencyDigest } from './commands.ts';
import type { UnresolvedPurchase } from './snapshot.ts';

/**
 * The stage of a purchase:
 * proposing: its intent is proposed but not committed.
 * wanted: the stock is to be requested from the catalog, once a client waits for it.
 * reserving: the request to the catalog is in flight.
 * taken: the stock is reserved, but no client waits any more.
 * deciding: its outcome is proposed but not committed.
 * releasing: it was abandoned; the release of the stock is retried until the catalog confirms it.
 * closing: the record of the release is proposed but not committed.
 */
export type PurchaseStage =
  'proposing' | 'wanted' | 'reserving' | 'taken' | 'deciding' | 'releasing' | 'closing';

/**
 * The leader's in-memory state of a purchase request, in addition to what the replicated `OrderBook` holds.
 */
export class Purchase {
  readonly key: IdempotencyDigest;
  readonly name: string;
  readonly quantity: number;
  stage: PurchaseStage;
  /** The request's id in the log and at the catalog, or 0 until its `intent` command has committed. */
  request: number;
  /**
   * The id of the log proposal or catalog request that this purchase waits for. Results of earlier proposals
   * and requests are ignored.
   */
  awaited = 0;
  /** The deadline of each waiting client, by the ticket number that identifies the client. */
  readonly waiting = new Map<number, number>();
  /** The time since which no client has been waiting for this purchase. */
  aloneSinceMs: number;
  /**
   * Whether the `accepted` command for this purchase was proposed. That command may then commit without this
   * replica learning of it.
   */
  mayBeAccepted = false;
  /** Why the purchase has failed, if it is abandoned. */
  failure: 'late' | 'already-settled' = 'late';
  /** The price of one toy, which the catalog reports with the reservation. */
  price: number | undefined;

  constructor(
    { key, name, quantity, request }: Omit<UnresolvedPurchase, 'isAbandoned'>,
    stage: PurchaseStage,
    nowMs: number,
  ) {
    this.key = key;
    this.name = name;
    this.quantity = quantity;
    this.stage = stage;
    this.request = request;
    this.aloneSinceMs = nowMs;
  }

  /** The ticket of the earliest waiting client. */
  get firstTicket(): number | undefined {
    return this.waiting.keys().next().value;
  }
}
