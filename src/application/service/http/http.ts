import type { IncomingMessage } from 'node:http';
import {
  type FastifyError,
  type FastifyInstance,
  type FastifyReply,
  type FastifyRequest,
  fastify,
  type onRequestHookHandler,
} from 'fastify';
import { AssertionFailure, HoldfastError } from '../../../foundation/std/index.ts';
import { type ErrorResponse, hiddenStatusOf, refusal, toErrorResponse } from '../errors.ts';
import type { MalformedRequestResponder } from '../port/client-errors.ts';
import type { PortListener } from '../port/listener.ts';
import {
  hasHandlerStarted,
  recordHandlerPromise,
  recordHandlerStart,
  servedRequestOf,
} from '../requests/served.ts';
import { errorResponseFor, type ServedRequest } from '../requests/served-request.ts';
import type { ProtocolServerContext } from '../requests/serving.ts';
import { AllowedMethodFinder } from './allow.ts';
import { readBodiesAsJson } from './body.ts';
import { lazySchemaCompilers, markCompilersAsDefault } from './schema-compilers.ts';
import type { HttpServerTransport } from './transport.ts';

// An import would evaluate every export, and so load Node's own WebSocket and fetch client.
const { STATUS_CODES } = process.getBuiltinModule('node:http');

export interface FastifyAppOptions extends ProtocolServerContext {
  readonly listener: PortListener;
  readonly transport: HttpServerTransport;
  readonly clientErrors: MalformedRequestResponder;
  readonly rewriteUrl?: ((url: string, method: string) => string) | undefined;
}

/** Creates a service's Fastify app, with limits, JSON bodies and error responses, but no routes. */
export function createFastifyApp(options: FastifyAppOptions): FastifyInstance {
  const { listener, transport, clientErrors, limits, rewriteUrl } = options;
  const app = fastify({
    serverFactory: (handle) => {
      transport.handleWith(handle);
      return listener.server;
    },
    logger: false,
    ...(rewriteUrl && {
      rewriteUrl: (raw: IncomingMessage) => rewriteUrl(raw.url ?? '', raw.method ?? ''),
    }),
    schemaController: { compilersFactory: lazySchemaCompilers() },
    bodyLimit: limits.bodyBytesMax,
    // Start-up work, such as reading a journal, has no time limit.
    pluginTimeout: 0,
    routerOptions: { maxParamLength: limits.pathPartCharsMax },
    clientErrorHandler: (error, socket) => clientErrors.onClientError(error, socket),
    frameworkErrors: (error, _request, reply) => sendError(options, reply as never, toErrorResponse(error)),
  });
  markCompilersAsDefault(app);
  readBodiesAsJson(app);
  noteRoutes(app);
  app.addHook('onRoute', (route) => {
    const { handler } = route;
    route.handler = function (request, reply) {
      recordHandlerStart(reply.raw);
      const handled = handler.call(this, request, reply);
      recordHandlerPromise(reply.raw, handled);
      return handled;
    };
  });
  app.setErrorHandler((error, request, reply) => onError(options, error, request, reply));
  handleUnknownRoutes(app, options);
  return app;
}

/**
 * Records each request's route template for the metrics, even if one of the route's hooks rejects the
 * request.
 */
function noteRoutes(app: FastifyInstance): void {
  app.addHook('onRoute', (route) => {
    const { url, onRequest = [] } = route;
    const note: onRequestHookHandler = (_request, reply, done) => {
      const served = servedRequestOf(reply.raw);
      if (served !== undefined) served.route = url;
      done();
    };
    route.onRequest = [note, ...[onRequest].flat()];
  });
}

/** Responds 404, or 405 with the methods that the path supports, without reading the request body. */
function handleUnknownRoutes(app: FastifyInstance, options: FastifyAppOptions): void {
  const allowed = new AllowedMethodFinder();
  app.addHook('onRoute', ({ method, url }) => allowed.add(method, url));
  app.register(async (scope) => {
    scope.removeAllContentTypeParsers();
    scope.setNotFoundHandler((request, reply) => {
      const { method, url } = request.raw;
      const methods = allowed.of(url as string);
      if (methods.length === 0 || methods.includes(method as string)) {
        const path = (url as string).split('?', 1)[0] ?? '';
        sendError(options, reply, refusal(404, `There is nothing at ${method} ${path.slice(0, 200)}.`));
        return;
      }
      const allow = methods.join(', ');
      sendError(options, reply, {
        ...refusal(405, `${method} is not possible here, only ${allow}.`),
        allow,
      });
    });
  });
}

function sendError(options: FastifyAppOptions, reply: FastifyReply, response: ErrorResponse): void {
  const { status, headers, body } = errorResponseFor(reply.request, response, options);
  reply.code(status).headers(headers);
  reply.type('application/json; charset=utf-8').send(JSON.stringify(body));
}

function onError(
  options: FastifyAppOptions,
  error: unknown,
  request: FastifyRequest,
  reply: FastifyReply,
): void {
  const response = responseTo(error, reply, options);
  const { complete, socket } = request.raw;
  // Fastify closes the connection after any invalid body, but it is reusable if the body was fully read.
  if (complete) reply.removeHeader('connection');
  // node:http calls `destroySoon` after the response; further input must not reset the connection.
  else socket.destroySoon = () => options.clientErrors.closeGently(socket);
  if (error instanceof AssertionFailure) reply.header('connection', 'close');

  const details = { endpoint: endpointOf(request), isDueToDisconnect: isDueToDisconnect(error, request) };
  (servedRequestOf(reply.raw) ?? injected(options, reply)).failed(error, response, details);
  sendError(options, reply, response);
}

function responseTo(error: unknown, reply: FastifyReply, { log }: FastifyAppOptions): ErrorResponse {
  if (error instanceof Error && (error as FastifyError).code === 'FST_ERR_CTP_BODY_TOO_LARGE') {
    const { bodyLimit } = reply.request.routeOptions;
    return refusal(413, `The body is too large: it may have ${bodyLimit} bytes.`);
  }

  // Plugins refuse a request by throwing a 4xx in a hook. An SDK in a hook may do so too, so the message
  // stays hidden.
  const status = hasHandlerStarted(reply.raw) ? undefined : hiddenStatusOf(error);
  if (status === undefined) return toErrorResponse(error, log);

  log.debug('a hook refused a request', { endpoint: endpointOf(reply.request), error });
  return refusal(status, STATUS_CODES[status] ?? 'The request was refused.');
}

/**
 * A request made with Fastify's `inject` bypasses the HTTP transport, so its `ServedRequest` is created here,
 * exempt from admission control.
 */
function injected({ intake }: ProtocolServerContext, { request, raw }: FastifyReply): ServedRequest {
  const served = intake.exempt({ method: request.method, target: request.url, headers: {} }, raw);
  served.end(0);
  return served;
}

/**
 * Whether the error was caused by the caller's disconnecting. Such errors are not logged, but a bug is, even
 * if the caller has gone.
 */
function isDueToDisconnect(error: unknown, { raw }: FastifyRequest): boolean {
  if (!raw.socket.destroyed) return false;
  const { name, code } = Object(error) as NodeJS.ErrnoException;
  const isAbort = name === 'AbortError' || code === 'ECONNRESET' || code === 'ERR_STREAM_PREMATURE_CLOSE';
  return !raw.complete || isAbort || error instanceof HoldfastError;
}

/** Returns the route's pattern, or the actual path if the pattern is an uninformative wildcard. */
function endpointOf({ routeOptions, raw }: FastifyRequest): string {
  const { url = '' } = routeOptions;
  return url.endsWith('*') ? ((raw.url as string).split('?', 1)[0] as string) : url;
}
