import type { IncomingMessage, ServerResponse } from 'node:http';
import { type Duplex, pipeline } from 'node:stream';
import { type ColocatedService, internalPrefix } from '../../application/service/index.ts';
import { MemorySocket } from '../../foundation/local-sockets/index.ts';
import { ignore } from '../../foundation/std/index.ts';
import { isEncrypted } from '../../foundation/tls/index.ts';
import type { GatewayConfig } from '../../operations/topology/index.ts';
import {
  type ResolvedRouteConfig,
  resolveGatewayRules,
  type StaticPageRules,
} from '../gateway/config/rules.ts';
import { normalisePath } from '../gateway/core/path.ts';
import { type FoundRoute, RouteTable } from '../gateway/core/route-table.ts';
import { socketsAllowedByHostCors } from '../gateway/forwarded.ts';
import { acceptExternalConnection } from './directory.ts';
import { type PathSpelling, pathSpellingOf } from './path-spelling.ts';
import { refuseUpgrade } from './tunnel-endpoint.ts';
import { declaresBody, ignoreUpgrade, pairsOf, relayHandshake } from './upgrades.ts';

const { request: sendRequest } = process.getBuiltinModule('node:http');

/** The headers that the host server has already acted on, which are not passed to the gateway. */
const hopByHop: ReadonlySet<string> = new Set(['connection', 'keep-alive', 'expect', 'upgrade']);
const framing: ReadonlySet<string> = new Set(['content-length', 'content-encoding', 'transfer-encoding']);

/** Express adds the path at which it has mounted the listener, and the target as the client wrote it. */
type MountedRequest = IncomingMessage & { baseUrl?: string; originalUrl?: string };

export type EmbeddedRoute = ResolvedRouteConfig | StaticPageRules;

interface RunningServices {
  readonly front: ColocatedService;
  readonly services: readonly ColocatedService[];
}

/** Passes the requests of another `node:http` server to the gateway of this process. */
export class EmbeddedRequestListener {
  readonly routes: readonly EmbeddedRoute[];
  readonly #front: ColocatedService;
  readonly #services: readonly ColocatedService[];
  readonly #table: RouteTable<EmbeddedRoute>;

  constructor({ front, services }: RunningServices, config: GatewayConfig) {
    const { routes, pages } = resolveGatewayRules(config, {});
    this.#front = front;
    this.#services = services;
    this.routes = [...routes, ...pages];
    this.#table = new RouteTable(this.routes);
  }

  readonly listener = (request: IncomingMessage, response: ServerResponse, next?: () => void): void => {
    if (next !== undefined && !this.#isRouted(request)) {
      next();
      return;
    }

    const spelling = this.#spellingOf(request);
    if (spelling.kind === 'invalid') respond(response, 400, 'invalid_argument', spelling.message);
    else if (spelling.kind === 'alias') redirect(request, response, spelling.path);
    else if (this.#front.state === 'draining')
      respond(response, 503, 'unavailable', 'The server is stopping.');
    else this.#forward(request, response);
  };

  /** The host's middleware has not seen the request, so nothing but a new protocol may come of it here. */
  readonly upgrade = (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
    socket.on('error', ignore);

    if (this.#spellingOf(request).kind !== 'plain') refuseUpgrade(socket, '400 Bad Request');
    else if (this.#mayUpgrade(request)) relayHandshake(request, socket, head, this.#connect(request));
    else ignoreUpgrade(request, socket);
  };

  #mayUpgrade({ method, url = '', headers }: IncomingMessage): boolean {
    const protocol = headers.upgrade?.toLowerCase();
    if (method !== 'GET' || protocol === 'h2c') return false;

    const found = this.#table.find(method, url);
    if (found.kind !== 'route') return protocol === 'websocket';

    const { route } = found;
    if ('files' in route) return false;

    // Only the response tells what a service in another process accepts.
    const local = this.localServiceOf(route);
    return local === undefined || (local.acceptsWebSockets() && protocol === 'websocket');
  }

  /** A preflight belongs to the route of the request that it announces. */
  find({ method = '', url = '', headers }: IncomingMessage): FoundRoute<EmbeddedRoute> | undefined {
    const wanted = method === 'OPTIONS' ? (headers['access-control-request-method'] ?? method) : method;
    const found = this.#table.find(wanted, url);
    return found.kind === 'route' ? found : undefined;
  }

  localServiceOf(route: EmbeddedRoute): ColocatedService | undefined {
    return 'files' in route ? undefined : this.#services.find(({ name }) => name === route.service);
  }

  #isRouted(request: IncomingMessage): boolean {
    return request.url?.startsWith(internalPrefix) === true || this.find(request) !== undefined;
  }

  #spellingOf({ method = '', url = '', baseUrl = '', originalUrl = '' }: MountedRequest): PathSpelling {
    const found = this.#table.find(method, url);
    const path = pathOf(url);
    const spelling = pathSpellingOf(path, found.kind === 'route' ? found.route : undefined);

    // Express 4 takes a second slash off with the mount path, after `/api//admin` has missed `/api/admin`.
    const hasLostSlash = baseUrl !== '' && pathOf(originalUrl).includes('//') && !path.includes('//');
    return spelling.kind === 'plain' && hasLostSlash ? { kind: 'alias', path } : spelling;
  }

  #forward(request: IncomingMessage, response: ServerResponse): void {
    const body = request.readableEnded ? consumedBody(request) : undefined;
    if (body instanceof Error) {
      this.#front.log.error({ error: body.message });
      respond(response, 500, 'internal', 'The service failed to respond.');
      return;
    }

    const forwarded = sendRequest({
      method: request.method,
      path: request.url,
      headers: headersOf(request, body),
      setHost: false,
      maxHeaderSize: 64 * 1024,
      createConnection: () => this.#connect(request, isAllowedByHostCors(request, response)).asSocket,
    });
    forwarded.on('response', (received) => passOn(received, response));
    forwarded.on('error', () => {
      if (!response.headersSent) respond(response, 502, 'unavailable', 'The gateway gave no response.');
    });
    response.once('close', () => forwarded.destroy());

    if (body === undefined) request.pipe(forwarded);
    else forwarded.end(body);
  }

  /** The gateway sees the client's address and scheme, as if the client had connected to it. */
  #connect({ socket }: IncomingMessage, isOriginAllowed = false): MemorySocket {
    const [outer, inner] = MemorySocket.pair();
    Object.assign(inner, { remoteAddress: socket.remoteAddress ?? '', encrypted: isEncrypted(socket) });
    if (isOriginAllowed) socketsAllowedByHostCors.add(inner.asSocket);
    acceptExternalConnection(this.#front, inner);
    return outer;
  }
}

const pathOf = (target: string): string => target.split('?', 1)[0] ?? '';

/**
 * Sends the client to the plain spelling of its path, so that the request passes the host's middleware again.
 */
function redirect(request: MountedRequest, response: ServerResponse, path: string): void {
  const { url = '', baseUrl = '' } = request;
  // A mount path with a parameter comes from the client, and must not lead to another host.
  const location = normalisePath(baseUrl + path);
  if (typeof location !== 'string') respond(response, 400, 'invalid_argument', location.message);
  else response.writeHead(308, { location: location + url.slice(pathOf(url).length) }).end();
}

function isAllowedByHostCors({ headers }: IncomingMessage, response: ServerResponse): boolean {
  const allowsOrigin = response.getHeader('access-control-allow-origin') === headers.origin;
  const allowsCookies = String(response.getHeader('access-control-allow-credentials')) === 'true';
  return headers.origin !== undefined && allowsOrigin && allowsCookies;
}

function headersOf({ rawHeaders }: IncomingMessage, body: Buffer | undefined): string[] {
  const kept = pairsOf(rawHeaders)
    .map(([name, value]) => [name === ':authority' ? 'host' : name.toLowerCase(), value] as const)
    .filter(([name]) => !hopByHop.has(name) && !name.startsWith(':'))
    .filter(([name]) => body === undefined || !framing.has(name));

  const length = body?.length ? ['content-length', String(body.length)] : [];
  return [...kept.flat(), ...length, 'connection', 'close'];
}

/**
 * Reconstructs a request body that the host server's body parser has already consumed, if that is possible
 * without loss.
 */
function consumedBody(request: IncomingMessage & { body?: unknown; rawBody?: unknown }): Buffer | Error {
  const { headers, body, rawBody } = request;
  if (!declaresBody(request)) return Buffer.alloc(0);

  const bytes = rawBody ?? body;
  if (Buffer.isBuffer(bytes)) return bytes;
  if (body !== undefined && /^application\/json\b/i.test(headers['content-type'] ?? '')) {
    return Buffer.from(JSON.stringify(body));
  }
  return new Error("A body parser has read the request already: put Holdfast's listener before it.");
}

function passOn(received: IncomingMessage, response: ServerResponse): void {
  for (const [name, values = []] of Object.entries(received.headersDistinct)) {
    if (hopByHop.has(name) || name === 'transfer-encoding') continue;
    if (name === 'set-cookie' || name === 'vary') response.appendHeader(name, values);
    else response.setHeader(name, values.length === 1 ? (values[0] as string) : values);
  }

  // Middleware such as `compression` would hold back a stream's items, and change the offsets of a range.
  const isStream = received.headers['content-type']?.startsWith('text/event-stream') === true;
  if (isStream || received.statusCode === 206) {
    const directives = [received.headers['cache-control'] ?? [], 'no-transform'].flat();
    response.setHeader('cache-control', directives.join(', '));
  }

  response.writeHead(received.statusCode ?? 502);
  // The client of a stream must not wait for its first item to get the headers.
  if (received.headers['content-length'] === undefined) response.flushHeaders();
  pipeline(received, response, ignore);
}

function respond(response: ServerResponse, status: number, code: string, message: string): void {
  response.writeHead(status, { 'content-type': 'application/json; charset=utf-8' });
  response.end(JSON.stringify({ error: { code, message } }));
}
