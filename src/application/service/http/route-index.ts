import type { IncomingHttpHeaders } from 'node:http';
import type { FastifyInstance, RouteOptions } from 'fastify';

type Constraints = NonNullable<RouteOptions['constraints']>;

interface IndexedRoute {
  readonly methods: readonly string[];
  readonly url: string;
}

/** @internal The routes of a service's Fastify app, for a server that mounts them. */
export interface RouteIndex {
  routes(): readonly IndexedRoute[];
  /** Returns the names of the parameters of the route that a request matches. */
  parametersOf(method: string, target: string, headers: IncomingHttpHeaders): readonly string[];
}

/** Records the routes that are added from now on. */
export function indexRoutes(app: FastifyInstance): RouteIndex {
  const routes: IndexedRoute[] = [];
  // The route `/` of a plugin with the prefix `/admin` may also be `/admin/`, for which no hook is called.
  const possible: { method: string; url: string; constraints: Constraints }[] = [];

  app.addHook('onRoute', ({ method, url, routePath, constraints = {} }) => {
    const methods = [method].flat();
    routes.push({ methods, url });
    if (routePath === '')
      possible.push(...methods.map((each) => ({ method: each, url: `${url}/`, constraints })));
  });

  return {
    routes: () => [
      ...routes,
      ...possible
        .filter((route) => app.hasRoute(route))
        .map(({ method, url }) => ({ methods: [method], url })),
    ],

    parametersOf(method, url, headers) {
      const constraints = { version: headers['accept-version'], host: headers.host } as Constraints;
      const found = app.findRoute({ method, url, constraints }) ?? app.findRoute({ method, url });
      return Object.keys(found?.params ?? {});
    },
  };
}
