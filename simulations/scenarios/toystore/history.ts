import { type Append, checkLog, type FinalLog, type NumberRead } from 'holdfast/checkers';
import type { Simulation } from 'holdfast/simulator';
import type { OrderBook } from '../../../systems/toystore/order/core/book.ts';
import type { Order } from '../../../systems/toystore/order/core/orders.ts';
import { idempotencyDigestOf } from '../../../systems/toystore/order/digest.ts';
import type { OrderOutcome } from './order-line.ts';
import { recordedPriceOf } from './plan.ts';
import { StaleStockReadChecker } from './stock-seen.ts';

export interface Purchase {
  /** The purchase's Idempotency-Key. */
  readonly key: string;
  readonly name: string;
  readonly quantity: number;
}

interface Found {
  readonly client: string;
  readonly number: number;
  readonly callMs: number;
  readonly returnMs: number;
  readonly order: Order | undefined;
}

/** Records the customers' requests and responses, and checks the final order books against them. */
export class ToystoreRequestHistory {
  readonly stock = new StaleStockReadChecker();
  readonly #simulation: Simulation;
  readonly #appends: Append[] = [];
  readonly #found: Found[] = [];
  /** Purchases by key, with the time of the first request. */
  readonly #purchases = new Map<string, Purchase & { readonly sinceMs: number }>();
  readonly #numbers = new Map<string, number>();
  #problem: string | undefined;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  /** The first violation found so far, counting only those that are certain whatever happens later. */
  get problem(): string | undefined {
    return this.#problem ?? this.stock.problem;
  }

  get accepted(): number {
    return this.#numbers.size;
  }

  numberOf(key: string): number | undefined {
    return this.#numbers.get(key);
  }

  /** Records an order. The returned function records its outcome. */
  orders(client: string, purchase: Purchase): (outcome: OrderOutcome | undefined) => void {
    const callMs = this.#simulation.nowMs;
    const known = this.#numbers.get(purchase.key);
    const sinceMs = this.#purchases.get(purchase.key)?.sinceMs ?? callMs;
    this.#purchases.set(purchase.key, { ...purchase, sinceMs });
    return (outcome) => {
      const output = numberIn(outcome);
      if (known !== undefined) {
        if (output !== undefined && output !== known && outcome?.kind !== 'unserved')
          this.#problem ??= `Conflicting responses: ${purchase.key} was order ${known}, and is now ${output}`;
        return;
      }
      const answer = output === undefined ? undefined : { output, returnMs: this.#simulation.nowMs };
      // The order number may have been assigned to an earlier call whose response was lost.
      const fromMs = typeof output === 'number' ? sinceMs : callMs;
      this.#appends.push({ client, callMs: fromMs, input: textOf(purchase), answer });
      if (typeof output !== 'number') return;
      this.#numbers.set(purchase.key, output);
      this.stock.sold(purchase.name, purchase.quantity);
    };
  }

  /** Records the outcome of another purchase under the key of a confirmed order. */
  reusedKey(key: string, outcome: OrderOutcome | undefined): void {
    if (outcome?.kind === 'accepted') this.#problem ??= `Reused key: ${key} confirms another purchase`;
  }

  /** Records the lookup of an order. */
  finds(client: string, number: number): (outcome: OrderOutcome | undefined) => void {
    const callMs = this.#simulation.nowMs;
    return (outcome) => {
      if (outcome?.kind !== 'found' && outcome?.kind !== 'unknown') return;
      const order = outcome.kind === 'found' ? outcome.order : undefined;
      this.#found.push({ client, number, callMs, returnMs: this.#simulation.nowMs, order });
    };
  }

  /** Returns the problem with the final order books, or undefined if there is none. */
  broken(books: ReadonlyMap<string, OrderBook>): string | undefined {
    const finals = [...books].map(([replica, book]) => this.#finalOf(replica, book));
    const contents = finals[0]?.entries.map(({ content }) => content) ?? [];
    const reads = this.#found.map((found): NumberRead => {
      const { client, callMs, returnMs, number, order } = found;
      return { client, callMs, input: number, answer: { returnMs, output: textFound(order, contents) } };
    });
    const verdict = checkLog({ appends: this.#appends, reads, finals });
    if (verdict.ok) return wrongPriceIn(books);
    const { kind, lines } = verdict.violation;
    return `The orders are ${kind}: ${lines.join('\n')}`;
  }

  #finalOf(replica: string, book: OrderBook): FinalLog {
    const keys = new Map(
      [...this.#purchases.keys()].map((key) => [book.orderWith(idempotencyDigestOf(key)), key]),
    );
    const entries = Array.from({ length: book.orders.length }, (_, number) => {
      const { name, quantity } = book.orders.at(number) as Order;
      return { number, content: textOf({ key: keys.get(number) ?? 'no key', name, quantity }) };
    });
    return { replica, entries };
  }
}

function wrongPriceIn(books: ReadonlyMap<string, OrderBook>): string | undefined {
  for (const [replica, { orders }] of books) {
    for (let number = 0; number < orders.length; number++) {
      const { price, quantity } = orders.at(number) as Order;
      if (price !== recordedPriceOf(quantity))
        return `Order ${number} has the price ${price} at ${replica}`;
    }
  }
  return undefined;
}

/** Returns undefined if it is unknown whether the order exists. */
function numberIn(outcome: OrderOutcome | undefined): number | 'failed' | undefined {
  if (outcome?.kind === 'accepted') return outcome.number;
  if (outcome === undefined || (outcome.kind === 'unserved' && outcome.mayHaveArrived)) return undefined;
  return 'failed';
}

function textOf({ key, name, quantity }: Purchase): string {
  return `${key}: ${quantity} ${name}`;
}

/** A lookup does not return the order's key, so any order with the same other fields matches. */
function textFound(order: Order | undefined, contents: readonly string[]): string | null {
  if (order === undefined) return null;
  const content = contents[order.number] ?? '';
  const { name, quantity } = order;
  return content.endsWith(`: ${quantity} ${name}`) ? content : textOf({ key: 'no key', name, quantity });
}
