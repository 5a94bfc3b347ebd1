import { readsPricesHeader } from '../wire.ts';
import type { OrderBook } from './core/book.ts';
import type { CatalogClient } from './order-replica.ts';
import type { Peers } from './peers.ts';

/**
 * Supports a rollout from 0.5.0, whose replicas stop at a price in the log: the first price is recorded only
 * when every replica says that it can read prices. A new store does not wait for a replica that is down.
 */
export function withholdPricesFromOlderReplicas(
  catalog: CatalogClient,
  book: OrderBook,
  peers: Peers,
): CatalogClient {
  /** Concurrent purchases share one round of requests. */
  let asking: Promise<boolean> | undefined;

  async function doAllReadPrices(): Promise<boolean> {
    const responses = await Promise.all(peers.ids.map((id) => peers.get(id, '/ping')));
    asking = undefined;

    if (book.hasPrices) return true;

    const isNewStore = book.orders.length === 0;
    return responses.every((each) =>
      each?.status === 200 ? readsPricesHeader in each.headers : isNewStore,
    );
  }

  return {
    release: (request, done) => catalog.release(request, done),
    take(request, done, traceparent) {
      const onResult: typeof done = (result) => {
        if (result.kind !== 'taken' || book.hasPrices) return done(result);
        asking ??= doAllReadPrices();
        void asking.then((mayRecordPrice) =>
          done(mayRecordPrice ? result : { ...result, price: undefined }),
        );
      };
      catalog.take(request, onResult, traceparent);
    },
  };
}
