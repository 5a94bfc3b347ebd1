import { defineService } from 'holdfast';
import { openLog } from 'holdfast/replicas';
import { admitsLabClients, type ServiceContext, type ServiceDefinition } from 'holdfast/service';
import { catalogServiceName, defaultAddresses } from '../addresses.ts';
import { errorBody } from '../errors.ts';
import { acceptForms } from '../forms.ts';
import { catalogClient } from './catalog-calls.ts';
import { OrderBook } from './core/book.ts';
import type { OrderEnvironment } from './environment.ts';
import { bookCompletenessOf } from './known-orders.ts';
import { limits } from './limits.ts';
import { OrderReplica } from './order-replica.ts';
import { peersOf } from './peers.ts';
import { addReplicationRoutes } from './replication-routes.ts';
import { addOrderRoutes, addPublicRoutes } from './routes.ts';
import { describeDisagreement, type StoreDisagreement } from './stock-audit.ts';

/**
 * One replica of the order service. `exit` must end the process at once, because no further write may be
 * acknowledged.
 */
export function orderService(environment: OrderEnvironment, exit: () => void): ServiceDefinition {
  const { catalog, id, members, folder } = environment;
  return defineService({
    name: 'toystore-order',
    errorBody,
    // The catalog has one instance, so ejecting it from load balancing gains nothing.
    upstreams: { [catalogServiceName]: { eject: false, inFlightMax: limits.catalogInFlightMax } },
    addresses: () => ({ [catalogServiceName]: catalog === undefined ? undefined : `http://${catalog}` }),
    defaultAddresses,
    async http(app, context) {
      const book = new OrderBook();
      let replica: OrderReplica | undefined;
      const log = await openLog(app, context, {
        id,
        members,
        folder,
        machine: book,
        onStatus: (status) => replica?.onStatus(status),
        onFatal: exit,
      });

      const isBookComplete = bookCompletenessOf(log);
      context.host.messages?.track('orders', () => (isBookComplete() ? book.orders.length : null));

      const peers = peersOf(log, context);
      const stock = catalogClient(context);
      const onDisagreement = (found: StoreDisagreement): void => logDisagreement(context, found);
      replica = new OrderReplica({ clock: context.host.clock, catalog: stock, log, book, onDisagreement });

      acceptForms(app);
      addPublicRoutes(app, { book, log, replica, peers });
      await addOrderRoutes(app, { book, log, replica, peers }, context);
      addReplicationRoutes(app, { book, log, replica, peers }, context);
      // Close hooks run in reverse order, so the log closes after the replica.
      app.addHook('onClose', () => peers.close());
      app.addHook('onClose', async () => replica?.close());
    },
  });
}

function logDisagreement({ env, log }: ServiceContext, disagreement: StoreDisagreement): void {
  // The clients of a lab reserve stock at the catalog without an order.
  if (disagreement.kind === 'orders-older' && admitsLabClients(env)) return;
  log.error({ status: 'catalog and orders disagree', error: describeDisagreement(disagreement) });
}
