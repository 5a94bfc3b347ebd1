import { type AddressInfo, isIPv6 } from 'node:net';
import { hostname } from 'node:os';
import type { FastifyInstance } from 'fastify';
import { implement } from 'holdfast';
import type { Handlers } from 'holdfast/api';
import type { Address } from 'holdfast/host';
import { newIncarnation } from 'holdfast/registry';
import { refuseCrossSite, type ServiceContext, type ServiceDefinition } from 'holdfast/service';
import { canonicalUrl } from './aliases.ts';
import { Toystore } from './contract.ts';
import type { FrontEndEnvironment } from './environment.ts';
import { limits } from './limits.ts';
import { addPage } from './page.ts';
import { catalogService } from './places.ts';
import { openStore, type Store } from './store.ts';

// An import would also load Node's own WebSocket and fetch client.
const { METHODS } = process.getBuiltinModule('node:http');

/** Serves the toy store's public API. It looks products up, and forwards purchases to the order leader. */
export function frontEnd(environment: FrontEndEnvironment): ServiceDefinition {
  const { catalog } = environment;
  return implement(Toystore, {
    rewriteUrl: canonicalUrl,
    errorBody: ({ status, message, fields }) => errorBody(status, fields?.[0]?.message ?? message),
    limits: { bodyBytesMax: limits.bodyBytesMax },
    // The catalog has one instance, so ejecting it gains nothing.
    upstreams: { [catalogService]: { eject: false } },
    addresses: () => ({ [catalogService]: catalog === undefined ? undefined : `http://${catalog}` }),
    start: (context: ServiceContext) => openStore(environment, context),
    stop: (store) => store.close(),
    handlers: {
      products: async (_, { state }) => ({ data: await state.products.readAll() }),
      async product({ name }, { state, fail }) {
        // The requests `/products//` and `/product` yield an empty name.
        const data = name === '' ? undefined : await state.products.read(name);
        if (data === undefined) throw fail('not_found', undefined, 'product not found');
        return { data };
      },
      buy,
      buyToy: ({ toy, quantity }, context) => buy({ name: toy, quantity }, context),
      buyNamed: buy,
      buyByPath: buy,
      order({ number }, { state, fail }) {
        if (Number.isNaN(number)) throw fail('not_found', undefined, 'order not found');
        return state.orders.find(number);
      },
    },
    http(app, context) {
      followCatalog(app, context, context.state);
      app.addHook('onRequest', refuseCrossSite);
      app.register(async (scope) => {
        ignoreBodies(scope);
        addCacheRoutes(scope, context, context.state);
        addPage(scope, context.state.liveCatalog);
        answerAnythingElse(scope);
      });
    },
  });
}

const errorBody = (code: number, message: string): object => ({ error: { code, message } });

const buy: Handlers<typeof Toystore, { readonly state: Store }>['buy'] = (purchase, context) => {
  if (purchase.name === '') throw context.fail('not_found', undefined, 'product not found');
  return context.state.orders.buy(purchase, context.request.headers['Idempotency-Key']);
};

/** Registers the cache routes, for the catalog and for operators. */
function addCacheRoutes(
  app: FastifyInstance,
  { requireKey: onRequest }: ServiceContext,
  { products, liveCatalog }: Store,
): void {
  app.get('/cache', { onRequest }, () => ({ data: products.held }));
  app.post<{ Params: { name: string } }>('/invalidation/:name', { onRequest }, ({ params }) => {
    products.invalidate(params.name);
    liveCatalog.changed();
    return {};
  });
}

/** Subscribes to the catalog's invalidations, once this process has the port that identifies it. */
function followCatalog(
  app: FastifyInstance,
  { host, env }: ServiceContext,
  { places, products }: Store,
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
function answerAnythingElse(app: FastifyInstance): void {
  for (const method of METHODS) {
    // The server handles CONNECT before routing.
    if (!app.supportedMethods.includes(method) && method !== 'CONNECT') {
      app.addHttpMethod(method, { hasBody: true });
    }
  }
  app.all('/*', ({ method, originalUrl }, reply) => {
    const path = originalUrl.split('?', 1)[0] as string;
    return reply.code(404).send(errorBody(404, `There is nothing at ${method} ${path.slice(0, 200)}.`));
  });
}
