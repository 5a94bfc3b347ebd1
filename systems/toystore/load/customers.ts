import { must, Prng } from 'holdfast/std';
import type { ClientHistory } from './history.ts';
import type { Pacer } from './pacer.ts';
import { Samples } from './samples.ts';
import type { Order, StoreClient } from './store-client.ts';

export interface PartOptions {
  readonly store: StoreClient;
  readonly toys: readonly string[];
  readonly clients: number;
  /** The probability that a lookup is followed by an order. */
  readonly chance: number;
  /** Pieces in each order. */
  readonly quantity: number;
  readonly seed: number;
  readonly pace: Pacer;
  readonly clientHistory: ClientHistory;
  readonly interrupted: AbortSignal;
}

export interface Measured {
  readonly lookups: Samples;
  readonly orders: Samples;
  readonly queries: Samples;
  /** The number of lookups that found the toy sold out. */
  soldOut: number;
}

/** Runs all clients concurrently. Each visits the store, and finally reads back its orders. */
export async function sendCustomers(options: PartOptions): Promise<Measured> {
  const measured = { lookups: new Samples(), orders: new Samples(), queries: new Samples(), soldOut: 0 };
  await Promise.all(
    Array.from({ length: options.clients }, (_, index) => {
      const prng = new Prng(options.seed + index);
      return new Customer(`client ${index + 1}`, prng, options, measured).run();
    }),
  );
  return measured;
}

class Customer {
  readonly #name: string;
  readonly #prng: Prng;
  readonly #options: PartOptions;
  readonly #measured: Measured;
  readonly #orders: Order[] = [];

  constructor(name: string, prng: Prng, options: PartOptions, measured: Measured) {
    this.#name = name;
    this.#prng = prng;
    this.#options = options;
    this.#measured = measured;
  }

  async run(): Promise<void> {
    const { pace, interrupted } = this.#options;
    for (let startMs = await pace.next(); startMs !== undefined; startMs = await pace.next()) {
      await this.#visit(startMs);
    }
    for (const order of this.#orders) {
      if (interrupted.aborted) return;
      await this.#readBack(order);
    }
  }

  async #visit(startMs: number): Promise<void> {
    const { store, toys, chance, clientHistory } = this.#options;
    const toy = must(toys[this.#prng.below(toys.length)], 'a toy');
    const callMs = performance.now();
    const reply = await store.lookUp(toy);
    const returnMs = performance.now();
    this.#measured.lookups.add(startMs, returnMs - startMs);
    clientHistory.lookedUp({ client: this.#name, callMs, returnMs }, toy, reply);
    if (reply.data === undefined) return;
    if (reply.data.quantity === 0) this.#measured.soldOut += 1;
    else if (this.#prng.chance(chance)) await this.#order(toy);
  }

  async #order(toy: string): Promise<void> {
    const { store, clientHistory, quantity } = this.#options;
    const callMs = performance.now();
    const reply = await store.order(toy, quantity);
    const returnMs = performance.now();
    this.#measured.orders.add(callMs, returnMs - callMs);
    clientHistory.ordered({ client: this.#name, callMs, returnMs }, { name: toy, quantity }, reply);
    if (reply.data === undefined) return;
    this.#orders.push({ number: reply.data.order_number, name: toy, quantity });
  }

  async #readBack(order: Order): Promise<void> {
    const callMs = performance.now();
    const reply = await this.#options.store.query(order.number);
    const returnMs = performance.now();
    this.#measured.queries.add(callMs, returnMs - callMs);
    this.#options.clientHistory.queried({ client: this.#name, callMs, returnMs }, order, reply);
  }
}
