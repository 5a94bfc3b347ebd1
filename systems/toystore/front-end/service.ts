import { type AddressInfo, isIPv6 } from 'node:net';
import { hostname } from 'node:os';
import type { FastifyInstance } from 'fastify';
import type { Address } from 'holdfast/host';
import { newIncarnation } from 'holdfast/registry';
import { LeaderClient } from 'holdfast/replicas';
import {
  defineService,
  refuseCrossSite,
  type ServiceContext,
  type ServiceDefinition,
} from 'holdfast/service';
import { Catalog } from './catalog.ts';
import type { FrontEndEnvironment } from './environment.ts';
import { limits } from './limits.ts';
import { LiveCatalog } from './live-catalog.ts';
import { addOrderRoutes, addPurchaseRoute } from './order-routes.ts';
import { addPage } from './page.ts';
import { catalogService, orderService, type Places, placesOf } from './places.ts';
import { addCacheRoutes, addProductRoutes } from './product-routes.ts';
import { Products } from './products.ts';
import { sendError } from './responses.ts';

// An import would also load Node's own WebSocket and fetch client.
const { METHODS } = process.getBuiltinModule('node:http');

/** The toy store's public API. It looks products up, and forwards purchases to the order leader. */
export function frontEnd(environment: FrontEndEnvironment): ServiceDefinition {
  const { catalog, cacheEntries, leaderCheckMs } = environment;
  return defineService({
    name: 'toystore',
    errorBody: ({ status, message }) => ({ error: { code: status, message } }),
    limits: { bodyBytesMax: limits.bodyBytesMax },
    // The catalog has one instance, so ejecting it gains nothing.
    upstreams: { [catalogService]: { eject: false } },
    addresses: () => ({ [catalogService]: catalog === undefined ? undefined : `http://${catalog}` }),
    http(app, context) {
      const { host, calls, log, meter } = context;
      const { clock, random } = host;
      const places = placesOf(environment, context);
      const products = new Products({
        host,
        catalog: new Catalog({ calls, clock }),
        cacheEntries,
        onChanged: () => liveCatalog.changed(),
        log,
        meter,
      });
      const liveCatalog = new LiveCatalog({ clock, read: () => products.readAll() });
      const orders = new LeaderClient(context, {
        label: 'The order service',
        checkPath: '/orders/0',
        checkMs: leaderCheckMs,
      });
      places.watch(orderService, (instances) => orders.setReplicas(instances));
      followCatalog(app, context, { places, products });
      context.onDrain(() => liveCatalog.close());
      // Run last: until then there may be requests that need them.
      app.addHook('onClose', async () => {
        await Promise.all([
          orders.close(),
          places.close(),
          new Promise<void>((resolve) => products.close(resolve)),
        ]);
      });
      app.addHook('onRequest', refuseCrossSite);
      addPurchaseRoute(app, orders, random);
      app.register(async (scope) => {
        ignoreBodies(scope);
        addProductRoutes(scope, products);
        addCacheRoutes(scope, products, liveCatalog, context);
        addOrderRoutes(scope, orders, random);
        addPage(scope, liveCatalog);
        answerAnythingElse(scope);
      });
    },
  });
}

/** Subscribes to the catalog's invalidations, once this process has the port that identifies it. */
function followCatalog(
  app: FastifyInstance,
  { host, env }: ServiceContext,
  { places, products }: { readonly places: Places; readonly products: Products },
): void {
  const session = newIncarnation(host);
  app.server.once('listening', () => {
    const { port } = app.server.address() as AddressInfo;
    const isWildcard = env.host === '0.0.0.0' || env.host === '::';
    const own = isWildcard ? hostname() : env.host;
    const address = addressOf({ host: own, port });
    let followed: string | undefined;
    places.watch(catalogService, ([instance]) => {
      if (instance === undefined) return;
      const source = addressOf(instance);
      if (source === followed) return;
      followed = source;
      products.follow(source, { address, session, clusterKey: env.clusterKey });
    });
  });
}

/** `host:port`, as a process on loopback calls itself. */
function addressOf({ host, port }: Address): string {
  const name = host === 'localhost' ? '127.0.0.1' : host;
  return `${isIPv6(name) ? `[${name}]` : name}:${port}`;
}

/** These routes go by the address alone; a body may come with them, JSON or not. */
function ignoreBodies(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, _bytes, done) => done(null));
}

/** Any path outside the contract is not found, whatever the method. */
function answerAnythingElse(app: FastifyInstance): void {
  for (const method of METHODS) {
    // Tunnels end at the port itself.
    if (!app.supportedMethods.includes(method) && method !== 'CONNECT') {
      app.addHttpMethod(method, { hasBody: true });
    }
  }
  app.all('/*', ({ method, raw }, reply) => {
    const path = (raw.url as string).split('?', 1)[0] as string;
    return sendError(reply, 404, `There is nothing at ${method} ${path.slice(0, 200)}.`);
  });
}
