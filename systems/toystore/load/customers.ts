import { must, Prng } from 'holdfast/std';
import type { ClientRequestHistory, RecordedRequest } from './history.ts';
import type { LoadRatePacer } from './pacer.ts';
import { LatencySamples } from './samples.ts';
import type { Order, ToystoreHttpClient, ToystoreResponse } from './store-client.ts';

export interface CustomerLoadTestOptions {
  readonly store: ToystoreHttpClient;
  readonly toys: readonly string[];
  readonly clients: number;
  /** The probability that a lookup is followed by an order. */
  readonly chance: number;
  /** The number of units in each order. */
  readonly quantity: number;
  readonly seed: number;
  readonly pace: LoadRatePacer;
  readonly clientHistory: ClientRequestHistory;
  /** Stops the clients from reading back their orders. */
  readonly interrupted?: AbortSignal;
}

export interface CustomerLatencies {
  readonly lookups: LatencySamples;
  /** The lookups again, by what a front end with a cache said of them. */
  readonly hits: LatencySamples;
  readonly misses: LatencySamples;
  readonly orders: LatencySamples;
  readonly queries: LatencySamples;
  /** The number of lookups that found the toy sold out. */
  soldOut: number;
}

export function emptyCustomerLatencies(): CustomerLatencies {
  return {
    lookups: new LatencySamples(),
    hits: new LatencySamples(),
    misses: new LatencySamples(),
    orders: new LatencySamples(),
    queries: new LatencySamples(),
    soldOut: 0,
  };
}

/** Runs all clients concurrently. Each client looks up and buys toys, and finally reads back its orders. */
export async function runLoadTestCustomers(options: CustomerLoadTestOptions): Promise<CustomerLatencies> {
  const measured = emptyCustomerLatencies();
  await Promise.all(Array.from({ length: options.clients }, (_, at) => runCustomer(at, options, measured)));
  return measured;
}

async function runCustomer(
  index: number,
  options: CustomerLoadTestOptions,
  measured: CustomerLatencies,
): Promise<void> {
  const { store, toys, chance, quantity, pace, clientHistory, interrupted } = options;
  const client = `client ${index + 1}`;
  const prng = new Prng(options.seed + index);
  const orders: Order[] = [];

  /** Sends a request and samples its latency, which counts from `dueMs` if it was scheduled. */
  async function timed<Data>(
    samples: LatencySamples,
    send: () => Promise<ToystoreResponse<Data>>,
    dueMs?: number,
  ) {
    const callMs = performance.now();
    const reply = await send();
    const returnMs = performance.now();
    const startMs = dueMs ?? callMs;
    samples.add(startMs, returnMs - startMs);
    if (reply.isCacheHit !== undefined) {
      measured[reply.isCacheHit ? 'hits' : 'misses'].add(startMs, returnMs - startMs);
    }
    return { client, callMs, returnMs, reply } satisfies RecordedRequest<Data>;
  }

  for (let dueMs = await pace.next(); dueMs !== undefined; dueMs = await pace.next()) {
    const name = must(toys[prng.below(toys.length)], 'a toy');
    const lookup = await timed(measured.lookups, () => store.lookUp(name), dueMs);
    clientHistory.lookedUp(name, lookup);
    const left = lookup.reply.data?.quantity;
    if (left === 0) measured.soldOut += 1;
    if (left === undefined || left === 0 || !prng.chance(chance)) continue;
    const purchase = await timed(measured.orders, () => store.order(name, quantity));
    clientHistory.ordered({ name, quantity }, purchase);
    const number = purchase.reply.data?.order_number;
    if (number !== undefined) orders.push({ number, name, quantity });
  }
  for (const order of orders) {
    if (interrupted?.aborted) return;
    clientHistory.queried(order, await timed(measured.queries, () => store.query(order.number)));
  }
}
