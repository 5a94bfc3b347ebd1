import type { StateMachine } from 'holdfast/replicated-log';
import { InFlightMap } from 'holdfast/std';
import {
  decodeOrderBookCommand,
  encodePurchaseRequestState,
  type IdempotencyDigest,
  type OrderBookCommand,
  type PurchaseRequestState,
} from './commands.ts';
import { OrderIdempotencyKeyIndex } from './order-keys.ts';
import { type OrderList, OrderTable } from './orders.ts';
import {
  encodeOrderBookSnapshotChunks,
  readOrderBookSnapshot,
  type UnresolvedPurchase,
} from './snapshot.ts';

const commandLabels: Readonly<Record<OrderBookCommand['kind'], string>> = {
  'early-intent': 'intent',
  intent: 'intent',
  accepted: 'order',
  refused: 'refusal',
  abandoned: 'cancel',
  released: 'release',
};

/**
 * The order book: the state machine of every order replica. A purchase first commits an intent, whose log
 * index identifies it at the catalog. The catalog reserves or refuses the stock, and then the outcome
 * commits.
 *
 * Invariants: the first outcome of a request counts, and only an accepted one gets the next order number; a
 * key belongs to at most one pending or accepted request, and refused or abandoned requests free theirs; an
 * abandoned request stays open until the catalog confirms that it holds no stock for it, so the catalog needs
 * nothing below `settledBelow`.
 */
export class OrderBook implements StateMachine {
  #orders = new OrderTable();
  #keys = new OrderIdempotencyKeyIndex();
  /**
   * The unresolved purchases by request id, oldest first: pending purchases, and abandoned purchases until
   * their stock is released.
   */
  #open = new InFlightMap<number, UnresolvedPurchase>();
  /** The ids of the pending requests, by idempotency key. */
  #pending = new InFlightMap<IdempotencyDigest, number>();
  /** A request's id is this offset plus the log index of its `intent` command. The offset never decreases. */
  #offset = 0;
  /** The latest request id, or 0 before the first. */
  #lastRequest = 0;

  get orders(): OrderList {
    return this.#orders.list();
  }

  /** The toys of all kinds that were ordered. */
  get unitsOrdered(): number {
    return this.#orders.units;
  }

  get open(): Iterable<UnresolvedPurchase> {
    return this.#open.values();
  }

  /** Every request below this id has an outcome and needs no further catalog call. */
  get settledBelow(): number {
    return this.#open.oldest?.request ?? this.#lastRequest + 1;
  }

  /** Whether this is the latest request, and no other one can hold stock without an order. */
  isOnlyOpenRequest(request: number): boolean {
    return request === this.#lastRequest && this.#open.size === 1 && this.#open.has(request);
  }

  /** Returns the number of the order with this idempotency key, among the latest million orders. */
  orderWith(key: IdempotencyDigest): number | undefined {
    return this.#keys.find(key);
  }

  apply(bytes: Uint8Array, index: number): Uint8Array {
    return encodePurchaseRequestState(this.#take(decodeOrderBookCommand(bytes), index));
  }

  labelOf(bytes: Uint8Array): string {
    return commandLabels[decodeOrderBookCommand(bytes).kind];
  }

  snapshot(): () => Uint8Array | undefined {
    return encodeOrderBookSnapshotChunks({
      offset: this.#offset,
      lastRequest: this.#lastRequest,
      open: [...this.#open.values()],
      orders: this.#orders.list(),
      names: this.#orders.list().names.slice(),
      keys: this.#keys.pages(),
    });
  }

  restore(parts: readonly Uint8Array[]): void {
    this.#orders = new OrderTable();
    this.#keys = new OrderIdempotencyKeyIndex();
    this.#open = new InFlightMap();
    this.#pending = new InFlightMap();
    this.#offset = 0;
    this.#lastRequest = 0;
    readOrderBookSnapshot(parts, {
      began: (offset, lastRequest) => {
        this.#offset = offset;
        this.#lastRequest = lastRequest;
      },
      opened: (request) => this.#add(request),
      ordered: (name, quantity, price, key) => {
        const number = this.#orders.add(name, quantity, price);
        if (key === undefined) this.#keys.skip(number);
        else this.#keys.add(key, number);
      },
    });
  }

  #take(command: OrderBookCommand, index: number): PurchaseRequestState {
    switch (command.kind) {
      case 'early-intent':
      case 'intent':
        return this.#addIntent(command, index);
      case 'released':
        this.#open.delete(command.request);
        return { kind: 'closed' };
      default:
        return this.#decide(command);
    }
  }

  /**
   * Request ids must not be reused after the log restarts on wiped disks or from a backup, because the
   * catalog would treat them as already handled. So an id is based on the intent's timestamp (`offset`), or
   * on its log position if the clock stalls or goes back.
   */
  #addIntent(
    intent: Extract<OrderBookCommand, { key: IdempotencyDigest }>,
    index: number,
  ): PurchaseRequestState {
    const number = this.#keys.find(intent.key);
    if (number !== undefined) return { kind: 'accepted', number };
    const known = this.#pending.get(intent.key);
    if (known !== undefined) return { kind: 'pending', request: known };
    if (intent.kind === 'intent') this.#offset = Math.max(this.#offset, intent.offset - index);
    else if (this.#lastRequest === 0) this.#offset = intent.offset;
    const request = this.#offset + index;
    const { key, name, quantity } = intent;
    this.#lastRequest = request;
    this.#add({ request, key, name, quantity, isAbandoned: false });
    return { kind: 'pending', request };
  }

  #decide(
    command: Exclude<OrderBookCommand, { key: IdempotencyDigest } | { kind: 'released' }>,
  ): PurchaseRequestState {
    const open = this.#open.get(command.request);
    if (open === undefined) return { kind: 'closed' };
    if (open.isAbandoned) return { kind: 'abandoned' };
    this.#pending.delete(open.key);
    if (command.kind === 'abandoned') {
      this.#open.set(open.request, { ...open, isAbandoned: true });
      return { kind: 'abandoned' };
    }
    this.#open.delete(open.request);
    if (command.kind === 'refused') return { kind: 'refused', why: command.why };
    const number = this.#orders.add(open.name, open.quantity, command.price);
    this.#keys.add(open.key, number);
    return { kind: 'accepted', number };
  }

  #add(request: UnresolvedPurchase): void {
    this.#open.set(request.request, request);
    if (!request.isAbandoned) this.#pending.set(request.key, request.request);
  }
}
