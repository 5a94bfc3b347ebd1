import { openCatalog } from '../../../systems/toystore/catalog/open.ts';
import { OrderBook } from '../../../systems/toystore/order/core/book.ts';
import { OrderReplica } from '../../../systems/toystore/order/order-replica.ts';
import type { OrderServiceImplementation } from './replica.ts';

/** The toy store's code for a run: the real code, or a copy with a planted bug. */
export interface ToystoreImplementation extends OrderServiceImplementation {
  readonly openCatalog: typeof openCatalog;
}

export const realToystoreImplementation: ToystoreImplementation = { openCatalog, OrderBook, OrderReplica };
