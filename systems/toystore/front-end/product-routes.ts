import type { FastifyInstance, FastifyReply } from 'fastify';
import type { ServiceContext } from 'holdfast/service';
import type { LiveCatalog } from './live-catalog.ts';
import type { Products } from './products.ts';
import { nameInQuery } from './requests.ts';
import { sendError, sendJson } from './responses.ts';

interface Named {
  readonly Params: { readonly name: string };
}

/** Looking products up. A path with one slash at its end is the same path everywhere. */
export function addProductRoutes(app: FastifyInstance, products: Products): void {
  const answer = async (name: string, reply: FastifyReply): Promise<FastifyReply> => {
    // Nothing is called so; it is what remains of /products// and of /product alone.
    const product = name === '' ? undefined : await products.read(name);
    return product === undefined
      ? sendError(reply, 404, 'product not found')
      : sendJson(reply, 200, product);
  };
  for (const end of ['', '/']) {
    app.get(`/products${end}`, async (_request, reply) => sendJson(reply, 200, await products.readAll()));
    app.get<Named>(`/products/:name${end}`, ({ params }, reply) => answer(params.name, reply));
    app.get<Named>(`/product/:name${end}`, ({ params }, reply) => answer(params.name, reply));
    app.get(`/product${end}`, ({ raw }, reply) => answer(nameInQuery(raw.url as string), reply));
    app.get(`/lookup${end}`, ({ raw }, reply) => answer(nameInQuery(raw.url as string, 'toy_name'), reply));
  }
}

/** Registers the cache routes, for the catalog and for operators. */
export function addCacheRoutes(
  app: FastifyInstance,
  products: Products,
  liveCatalog: LiveCatalog,
  { requireKey }: Pick<ServiceContext, 'requireKey'>,
): void {
  for (const end of ['', '/']) {
    app.get(`/cache${end}`, { onRequest: requireKey }, () => ({ data: products.held }));
    app.post<Named>(`/invalidation/:name${end}`, { onRequest: requireKey }, ({ params }) => {
      products.invalidate(params.name);
      liveCatalog.changed();
      return {};
    });
  }
}
