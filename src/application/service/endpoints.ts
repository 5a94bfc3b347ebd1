import type { IncomingHttpHeaders } from 'node:http';
import type { FastifyInstance, onRequestHookHandler } from 'fastify';

/** @internal */
export interface EndpointRequest {
  readonly params: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, string | readonly string[]>>;
  readonly headers: IncomingHttpHeaders;
  readonly body: unknown;
}

/** @internal */
export interface EndpointResponse {
  readonly status: number;
  /** Sent as JSON, unless it is undefined. */
  readonly body?: unknown;
}

/** @internal A JSON route that does not depend on the HTTP server, so that a simulation can serve it too. */
export interface Endpoint {
  readonly method: string;
  /** Segments may be `:name`. */
  readonly path: string;
  /** Whether it requires the cluster key. */
  readonly isInternal: boolean;
  /** May reject with a HoldfastError, like any route. */
  handle(request: EndpointRequest): Promise<EndpointResponse>;
}

/** @internal */
export function addEndpoints(
  app: FastifyInstance,
  endpoints: readonly Endpoint[],
  { requireKey }: { readonly requireKey: onRequestHookHandler },
): void {
  for (const { method, path, isInternal, handle } of endpoints) {
    app.route({
      method,
      url: path,
      onRequest: isInternal ? [requireKey] : [],
      async handler(request, reply) {
        const { status, body } = await handle(request as EndpointRequest);
        reply.code(status);
        if (body === undefined) return '';
        reply.type('application/json; charset=utf-8');
        return JSON.stringify(body);
      },
    });
  }
}
