import type { FastifyInstance } from 'fastify';

/** @internal The routes of a service's Fastify app, for a server that mounts them. */
export interface RouteIndex {
  readonly routes: readonly { readonly methods: readonly string[]; readonly url: string }[];
  /** Returns the names of the parameters of the route that a request matches. */
  parametersOf(method: string, target: string): readonly string[];
}

/** Records the routes that are added from now on. */
export function indexRoutes(app: FastifyInstance): RouteIndex {
  const routes: RouteIndex['routes'][number][] = [];
  app.addHook('onRoute', ({ method, url }) => void routes.push({ methods: [method].flat(), url }));

  return {
    routes,
    parametersOf: (method, url) => Object.keys(app.findRoute({ method, url })?.params ?? {}),
  };
}
