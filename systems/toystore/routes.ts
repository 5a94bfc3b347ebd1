import type { JsonRoute, JsonRouteResponse } from 'holdfast/service';

/** Each route of the catalog and of the order replicas also accepts one trailing slash. */
export const routeEndings: readonly string[] = ['', '/'];

export function withTrailingSlashes(routes: readonly JsonRoute[]): JsonRoute[] {
  return routes.flatMap((route) => routeEndings.map((end) => ({ ...route, path: route.path + end })));
}

export function dataResponse(data: unknown, headers?: JsonRouteResponse['headers']): JsonRouteResponse {
  return { status: 200, headers, body: { data } };
}
