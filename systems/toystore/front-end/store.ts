import { LeaderClient } from 'holdfast/replicas';
import type { ServiceContext } from 'holdfast/service';
import { Catalog } from './catalog.ts';
import type { FrontEndEnvironment } from './environment.ts';
import { LiveCatalog } from './live-catalog.ts';
import { Orders } from './orders.ts';
import { orderService, type Places, placesOf } from './places.ts';
import { Products } from './products.ts';

/** The state that the front end's handlers share. */
export interface Store {
  readonly places: Places;
  readonly products: Products;
  readonly liveCatalog: LiveCatalog;
  readonly orders: Orders;
  close(): Promise<unknown>;
}

export function openStore(environment: FrontEndEnvironment, context: ServiceContext): Store {
  const { host, calls, log, meter } = context;
  const { clock, random } = host;
  const places = placesOf(environment, context);
  const products = new Products({
    host,
    catalog: new Catalog({ calls, clock }),
    cacheEntries: environment.cacheEntries,
    onChanged: () => liveCatalog.changed(),
    log,
    meter,
  });
  const read = async (): Promise<string> => JSON.stringify({ data: await products.readAll() });
  const liveCatalog = new LiveCatalog({ clock, read });
  const leader = new LeaderClient(context, {
    label: 'The order service',
    checkPath: '/orders/0',
    checkMs: environment.leaderCheckMs,
  });
  places.watch(orderService, (instances) => leader.setReplicas(instances));
  context.onDrain(() => liveCatalog.close());
  return {
    places,
    products,
    liveCatalog,
    orders: new Orders(leader, random),
    close: () =>
      Promise.all([
        leader.close(),
        places.close(),
        new Promise<void>((resolve) => products.close(resolve)),
      ]),
  };
}
