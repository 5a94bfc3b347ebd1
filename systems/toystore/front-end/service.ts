import { type AddressInfo, isIPv6 } from 'node:net';
import { hostname } from 'node:os';
import type { FastifyInstance } from 'fastify';
import { implement } from 'holdfast';
import type { Handlers } from 'holdfast/api';
import type { Address } from 'holdfast/host';
import {
  admitsLabClients,
  guardUnlessLab,
  refuseCrossSite,
  type ServiceContext,
  type ServiceDefinition,
} from 'holdfast/service';
import { catalogServiceName, defaultAddresses } from '../addresses.ts';
import { labOrderOf } from '../lab.ts';
import { cacheStatusHeader } from '../wire.ts';
import { canonicalUrl } from './aliases.ts';
import { failureBody, successBody } from './bodies.ts';
import { ToystoreApi } from './contract.ts';
import type { FrontEndEnvironment } from './environment.ts';
import { limits } from './limits.ts';
import { CatalogEventStream } from './live-catalog.ts';
import { OrderServiceClient } from './orders.ts';
import { addPageRoutes } from './page.ts';
import { CachedProductReader } from './products.ts';

// node:http is not imported, because that would also load Node's WebSocket and fetch client.
const { METHODS } = process.getBuiltinModule('node:http');

/** Serves the toy store's public API. It looks products up, and forwards purchases to the order leader. */
export function frontEndService(environment: FrontEndEnvironment): ServiceDefinition {
  const { catalog } = environment;
  return implement(ToystoreApi, {
    rewriteUrl: canonicalUrl,
    errorBody: ({ status, message, fields }) => failureBody(status, fields?.[0]?.message ?? message),
    limits: { bodyBytesMax: limits.bodyBytesMax },
    // The catalog has one instance, so ejecting it from load balancing gains nothing.
    upstreams: { [catalogServiceName]: { eject: false } },
    addresses: () => ({ [catalogServiceName]: catalog === undefined ? undefined : `http://${catalog}` }),
    defaultAddresses,
    start: (context: ServiceContext) => openStore(environment, context),
    stop: ({ orders, products }) => Promise.all([orders.close(), products.close()]),
    handlers: {
      products: async (_, { state }) => successBody(await state.products.readAll()),
      async product({ name }, { state, fail, response }) {
        const tell = (status: string): void => response.header(cacheStatusHeader, status);
        // The requests `/products//` and `/product` yield an empty name.
        const data = name === '' ? undefined : await state.products.read(name, tell);
        if (data === undefined) throw fail('not_found', undefined, 'product not found');
        return successBody(data);
      },
      buy,
      buyToy: ({ toy, quantity }, context) => buy({ name: toy, quantity }, context),
      buyNamed: buy,
      buyByPath: buy,
      async order({ number }, { state, fail }) {
        const order = Number.isNaN(number) ? undefined : await state.orders.find(number);
        if (state.isLab) return successBody(labOrderOf(order));
        if (order === undefined) throw fail('not_found', undefined, 'order not found');
        return successBody(order);
      },
    },
    http(app, context) {
      followCatalog(app, context, context.state);
      app.addHook('onRequest', refuseCrossSite);
      app.register(async (scope) => {
        ignoreBodies(scope);
        addCacheRoutes(scope, context, context.state);
        addPageRoutes(scope, context.state.liveCatalog);
        addNotFoundRoute(scope);
      });
    },
  });
}

/** The state that the handlers share. */
type Store = ReturnType<typeof openStore>;

function openStore(environment: FrontEndEnvironment, context: ServiceContext) {
  const isLab = admitsLabClients(context.env);
  const products = new CachedProductReader(context, environment.cacheEntries);
  const liveCatalog = new CatalogEventStream(context.host.clock, () => products.readAll());
  context.onDrain(() => liveCatalog.close());
  return { products, liveCatalog, isLab, orders: new OrderServiceClient(context, environment) };
}

const buy: Handlers<typeof ToystoreApi, { readonly state: Store }>['buy'] = async (purchase, context) => {
  if (purchase.name === '') throw context.fail('not_found', undefined, 'product not found');
  return successBody(await context.state.orders.buy(purchase, context.request.headers['Idempotency-Key']));
};

/** Registers the cache routes, for the catalog and for operators. */
function addCacheRoutes(
  app: FastifyInstance,
  { env, requireKey }: ServiceContext,
  { products, liveCatalog }: Store,
): void {
  app.get('/cache', { onRequest: requireKey }, () => successBody(products.statistics));

  const onRequest = guardUnlessLab(env, requireKey);
  app.post<{ Params: { name: string } }>('/invalidation/:name', { onRequest }, ({ params }) => {
    products.invalidate(params.name);
    liveCatalog.changed();
    return {};
  });
}

/** Subscribes to the catalog's invalidations, once this process has the port that identifies it. */
function followCatalog(app: FastifyInstance, { discovery, env }: ServiceContext, store: Store): void {
  let unwatch: (() => void) | undefined;
  app.server.once('listening', () => {
    const { port } = app.server.address() as AddressInfo;
    const isWildcard = env.host === '0.0.0.0' || env.host === '::';
    const address = addressOf({ host: isWildcard ? hostname() : env.host, port });
    let followed: string | undefined;
    unwatch = discovery.watch(catalogServiceName, (view) => {
      const [instance] = view.status === 'known' ? view.instances : [];
      if (instance === undefined || addressOf(instance) === followed) return;
      followed = addressOf(instance);
      store.products.follow(followed, address, () => store.liveCatalog.changed());
    });
  });
  app.addHook('onClose', async () => unwatch?.());
}

/** Formats the `host:port` by which a process on loopback identifies itself. */
function addressOf({ host, port }: Address): string {
  const name = host === 'localhost' ? '127.0.0.1' : host;
  return `${isIPv6(name) ? `[${name}]` : name}:${port}`;
}

/** Ignores request bodies, JSON or not, on routes that use only the URL. */
function ignoreBodies(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, _bytes, done) => done(null));
}

/** Any path outside the contract is not found, whatever the method. */
function addNotFoundRoute(app: FastifyInstance): void {
  for (const method of METHODS) {
    // The server handles CONNECT before routing.
    if (!app.supportedMethods.includes(method) && method !== 'CONNECT') {
      app.addHttpMethod(method, { hasBody: true });
    }
  }
  app.all('/*', ({ method, originalUrl }, reply) => {
    const path = originalUrl.split('?', 1)[0] as string;
    return reply.code(404).send(failureBody(404, `There is nothing at ${method} ${path.slice(0, 200)}.`));
  });
}
