import type { IncomingHttpHeaders } from 'node:http';
import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { AllowedCallers } from '../access/callers.ts';
import { clusterKeyGuard, type GuardContext } from '../access/key.ts';

/** @internal */
export interface EndpointRequest {
  /** The path with its query. Set for an endpoint with `needsHttp` or `isUntyped`. */
  readonly url?: string;
  readonly params: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, string | readonly string[]>>;
  readonly headers: IncomingHttpHeaders;
  readonly body: unknown;
  readonly socket?:
    | { readonly [Name in 'remoteAddress' | 'localAddress' | 'localPort']?: Socket[Name] | undefined }
    | undefined;
  /** Set on a link, for an endpoint with `isUntyped`. Calls back if the caller has gone or given up. */
  readonly onAbandoned?: (listener: () => void) => void;
  /** Set for an endpoint with `needsHttp`. */
  readonly http?: {
    /** The body as it was sent, and the service's limit for it, which is not enforced here. */
    readonly body: AsyncIterable<Uint8Array>;
    readonly bodyBytesMax: number;
    /** Calls back when the response has ended or the client has disconnected. */
    onClose(listener: () => void): void;
  };
}

/** @internal Names are in lower case. */
export type EndpointHeaders = Readonly<Record<string, string | readonly string[]>>;

/** @internal */
export interface EndpointResponse {
  readonly status: number;
  /** Sent as JSON, unless it is undefined. */
  readonly body?: unknown;
  readonly headers?: EndpointHeaders | undefined;
  /** Sent with backpressure in place of `body`, by an endpoint with `needsHttp`. */
  readonly content?: AsyncIterable<Uint8Array | string> | undefined;
}

/** @internal A JSON route that does not depend on the HTTP server, so that a simulation can serve it too. */
export interface Endpoint {
  readonly method: string;
  /** Segments may be `:name`. */
  readonly path: string;
  /** Whether it requires the cluster key. */
  readonly isInternal: boolean;
  /** The services that may call an internal endpoint, and the name of the option that lists them. */
  readonly callers?: { readonly names: AllowedCallers | undefined; readonly option: string } | undefined;
  /**
   * Whether the endpoint uses the request's `http` or the response's `content`, which the binary link
   * protocol cannot carry.
   */
  readonly needsHttp?: boolean;
  /** Whether its callers are not typed clients, so that its errors have the service's own format. */
  readonly isUntyped?: boolean;
  /** Whether the body is left unread, instead of being parsed as JSON. */
  readonly readsBody?: boolean;
  /** Whether the body is discarded, within the service's limit, instead of being parsed as JSON. */
  readonly ignoresBody?: boolean;
  /** May reject with a HoldfastError, like any route. */
  handle(request: EndpointRequest): Promise<EndpointResponse>;
}

/** @internal */
export function addEndpoints(
  app: FastifyInstance,
  endpoints: readonly Endpoint[],
  context: GuardContext,
): void {
  for (const {
    method,
    path,
    isInternal,
    callers,
    needsHttp,
    readsBody,
    ignoresBody,
    handle,
  } of endpoints) {
    const route = {
      method,
      url: path,
      onRequest: isInternal ? [clusterKeyGuard(context, callers?.names, callers?.option)] : [],
      async handler(request: FastifyRequest, reply: FastifyReply) {
        const given = needsHttp ? withHttp(request, reply) : (request as EndpointRequest);
        const { status, headers, body, content } = await handle(given);
        reply.code(status);
        for (const [name, value] of Object.entries(headers ?? {})) reply.header(name, value);
        if (content !== undefined) return Readable.from(content, { objectMode: false });
        if (body === undefined) return '';
        reply.type('application/json; charset=utf-8');
        return JSON.stringify(body);
      },
    };
    if (!readsBody && !ignoresBody) {
      app.route(route);
      continue;
    }
    app.register(async (scope) => {
      scope.removeAllContentTypeParsers();
      if (readsBody) scope.addContentTypeParser('*', (_request, _payload, done) => done(null));
      else scope.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, _bytes, done) => done(null));
      scope.route(route);
    });
  }
}

function withHttp(request: FastifyRequest, { raw: response }: FastifyReply): EndpointRequest {
  const { params, query, headers, body, socket } = request as EndpointRequest;
  const onClose = (listener: () => void): void => {
    if (response.closed) listener();
    else response.once('close', listener);
  };
  // What the handler has not read is discarded, so that the connection can carry another request.
  onClose(() => request.raw.resume());
  // Destroying the request would keep the client from reading an error response.
  const chunks = { [Symbol.asyncIterator]: () => request.raw.iterator({ destroyOnReturn: false }) };
  const http = { body: chunks, bodyBytesMax: request.routeOptions.bodyLimit, onClose };
  return { url: request.url, params, query, headers, body, socket, http };
}

/** @internal An endpoint that needs the cluster key, and responds 200 with what `handle` returns. */
export function internalEndpoint(
  method: string,
  path: string,
  handle: (request: EndpointRequest) => Promise<unknown>,
  callers?: Endpoint['callers'],
): Endpoint {
  return {
    method,
    path,
    isInternal: true,
    callers,
    handle: async (request) => ({ status: 200, body: await handle(request) }),
  };
}
