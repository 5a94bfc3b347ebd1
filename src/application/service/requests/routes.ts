import type { IncomingHttpHeaders } from 'node:http';
import { must } from '../../../foundation/std/index.ts';
import { linkOfferHeader } from '../../../network/calls/serving/index.ts';
import type { AllowedCallers } from '../access/callers.ts';
import type { Endpoint, EndpointRequest } from './endpoints.ts';

/** A request to a `JsonRoute`, over either transport. */
export interface JsonRouteRequest {
  /** The path with its query. */
  readonly url: string;
  readonly params: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, string | readonly string[]>>;
  /** Over a link, these are only the cluster key, the caller's name and `idempotency-key`. */
  readonly headers: IncomingHttpHeaders;
  readonly body: unknown;
  /**
   * Calls back if the caller gives up, or its connection closes. It may also call back after the response.
   */
  onClose(listener: () => void): void;
}

export interface JsonRouteResponse {
  readonly status: number;
  /** Names are in lower case. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Sent as JSON, unless it is undefined. */
  readonly body?: unknown;
}

/** A route that `serveRoutes` serves over HTTP and over links. */
export interface JsonRoute {
  readonly method: string;
  /** Segments may be `:name`. */
  readonly path: string;
  /** Makes the route internal, as `requireCaller` with these services does. */
  readonly callers?: AllowedCallers | undefined;
  /** May throw a `HoldfastError`, like any route. */
  handle(request: JsonRouteRequest): Promise<JsonRouteResponse>;
}

export function linkEndpointOf(route: JsonRoute): Endpoint {
  return {
    ...accessOf(route),
    isUntyped: true,
    handle: (request) => route.handle(routeRequestOf(request, must(request.onAbandoned, 'a link'))),
  };
}

/** Each response offers the link at `linkAddress`, if there is one. */
export function httpEndpointOf(route: JsonRoute, linkAddress: () => string | undefined): Endpoint {
  return {
    ...accessOf(route),
    needsHttp: true,
    async handle(request) {
      const response = await route.handle(routeRequestOf(request, must(request.http, 'HTTP').onClose));

      const address = linkAddress();
      if (address === undefined) return response;
      return { ...response, headers: { ...response.headers, [linkOfferHeader]: address } };
    },
  };
}

function accessOf({ method, path, callers }: JsonRoute): Omit<Endpoint, 'handle'> {
  const option = 'the callers of this endpoint';
  return { method, path, isInternal: callers !== undefined, callers: { names: callers, option } };
}

function routeRequestOf(
  { url = '', params, query, headers, body }: EndpointRequest,
  onClose: JsonRouteRequest['onClose'],
): JsonRouteRequest {
  return { url, params, query, headers, body, onClose };
}
