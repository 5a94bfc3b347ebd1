import type { FastifyInstance } from 'fastify';
import type { ServiceContext } from '../define.ts';
import { addEndpoints } from '../requests/endpoints.ts';
import { httpEndpointOf, type JsonRoute, linkEndpointOf } from '../requests/routes.ts';

/**
 * Serves routes without a contract over HTTP and over links. A caller uses the link if it gives `route` to
 * `calls.request`. A request on a link bypasses Fastify and its hooks.
 *
 * @example
 * await serveRoutes(app, context, [
 *   { method: 'GET', path: '/toys/:name', handle: async ({ params }) => ({ status: 200, body: params }) },
 * ]);
 */
export async function serveRoutes(
  app: FastifyInstance,
  context: ServiceContext,
  routes: readonly JsonRoute[],
): Promise<void> {
  const linkAddress = (): string | undefined => context.linkAddress?.();
  const overHttp = routes.map((route) => httpEndpointOf(route, linkAddress));

  addEndpoints(app, overHttp, context);
  await context.serveOverLink?.(routes.map(linkEndpointOf));
}
