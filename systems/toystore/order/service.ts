import { openLog } from 'holdfast/replicas';
import { defineService, type ServiceDefinition } from 'holdfast/service';
import { CatalogCalls, catalogService } from './catalog-calls.ts';
import { Book } from './core/book.ts';
import type { OrderEnvironment } from './environment.ts';
import { limits } from './limits.ts';
import { OrderReplica } from './order-replica.ts';
import { addOpenRoutes, addOrderRoutes } from './routes.ts';

export interface OrderServiceOptions {
  readonly environment: OrderEnvironment;
  /** Ends the process at once: nothing more may be acknowledged. */
  readonly end: () => void;
}

/** One of the replicas that keep the orders. */
export function orderService(options: OrderServiceOptions): ServiceDefinition {
  const { catalog, id, members, folder } = options.environment;
  return defineService({
    name: 'toystore-order',
    errorBody: ({ status, message }) => ({ error: { code: status, message } }),
    // The catalog has one instance, so ejecting it gains nothing.
    upstreams: { [catalogService]: { eject: false, inFlightMax: limits.catalogInFlightMax } },
    addresses: () => ({ [catalogService]: catalog === undefined ? undefined : `http://${catalog}` }),
    async http(app, context) {
      const book = new Book();
      let replica: OrderReplica | undefined;
      const log = await openLog(app, context, {
        id,
        members,
        folder,
        machine: book,
        onStatus: (status) => replica?.onStatus(status),
        onFatal: options.end,
      });
      const { calls, host, env } = context;
      const catalogCalls = new CatalogCalls({
        calls,
        random: host.random,
        clusterKey: env.clusterKey,
        log: context.log,
      });
      replica = new OrderReplica({ clock: host.clock, catalog: catalogCalls, log, book });
      addOpenRoutes(app, { book, log, replica });
      addOrderRoutes(app, { book, log, replica }, context);
      // Hooks run in reverse order, so the log closes after this.
      app.addHook('onClose', async () => replica?.close());
    },
  });
}
