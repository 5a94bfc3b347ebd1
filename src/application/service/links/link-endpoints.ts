import type { IncomingHttpHeaders } from 'node:http';
import type { Socket } from 'node:net';
import { keyHeaders } from '../../../foundation/cluster-key/index.ts';
import type { Address, Connection, ConnectionHandlers, Host } from '../../../foundation/host/index.ts';
import { inProcessPeerOf, withInProcessPeer } from '../../../foundation/local-sockets/index.ts';
import {
  authorityOf,
  callerHeader,
  envelopeType,
  ignore,
  readAddress,
  userHeader,
} from '../../../foundation/std/index.ts';
import { withPeerIdentity } from '../../../foundation/tls/index.ts';
import {
  attemptHeader,
  forwardingSupportMetadata,
  type LinkRequestFields,
  linkMessageKinds,
  linkSupportMetadata,
  prefacedLinkSupportMetadata,
  rpcLinkLimits,
  timeoutHeader,
} from '../../../network/calls/serving/index.ts';
import {
  type Link,
  type LinkStream,
  Links,
  linkMagic,
  type Reply,
  type StreamHandlers,
} from '../../../network/link/index.ts';
import { callerCheck } from '../access/callers.ts';
import { parseQueryString, pathParametersOf, prototypeKeyPattern } from '../requests/endpoint-router.ts';
import type { Endpoint, EndpointRequest } from '../requests/endpoints.ts';
import type { ProtocolServerContext } from '../requests/serving.ts';
import { GatewayLinkRequestServer, refuseForwardedRequest } from './forwarded-requests.ts';
import { LinkDrainBarrier } from './link-delivery.ts';
import { ServedLinkCall } from './served-call.ts';

export interface LinkRpcServerOptions extends ProtocolServerContext {
  readonly clusterKey: string | undefined;
}

/** An endpoint whose path has been split once, and not for each call. */
interface LinkEndpoint extends Endpoint {
  readonly segments: readonly string[];
  readonly hasParameters: boolean;
}

interface LinkRequest extends EndpointRequest {
  onAbandoned?: (listener: () => void) => void;
}

const empty = {};

/**
 * Serves calls over links (persistent binary connections), whose handshake has already checked the
 * cluster key. Any unusual request is refused without being executed, and the caller resends it over HTTP, so
 * that error responses are produced in one place.
 */
export class LinkRpcServer {
  readonly magic = linkMagic;
  /** The registry metadata that advertises link support. It is set once the endpoints have started. */
  metadata: Readonly<Record<string, string>> | undefined;
  /** Whether the port gives plain links to another protocol. */
  needsPreface = false;
  readonly #options: LinkRpcServerOptions;
  readonly #routes = new Map<string, LinkEndpoint>();
  /**
   * Links are kept separately for each calling service, so that one caller cannot displace another's link.
   */
  readonly #links = new Map<string | undefined, Links>();
  readonly #delivery: LinkDrainBarrier;
  #forwarded: GatewayLinkRequestServer | undefined;
  /** The addresses and the caller of each accepted connection. */
  readonly #sockets = new WeakMap<object, EndpointRequest['socket']>();
  #registered: { readonly address: string; readonly session: string } | undefined;
  #isDraining = false;

  constructor(options: LinkRpcServerOptions) {
    this.#options = options;
    this.#delivery = new LinkDrainBarrier(options);
  }

  get address(): string | undefined {
    return this.#isDraining ? undefined : this.#registered?.address;
  }

  /** With `takesForwarded`, gateways may forward their clients' requests for these endpoints. */
  add(endpoints: readonly Endpoint[], { takesForwarded }: { readonly takesForwarded: boolean }): void {
    const serving = { ...this.#options, delivery: this.#delivery };
    if (takesForwarded) this.#forwarded = new GatewayLinkRequestServer(endpoints, serving);

    for (const endpoint of endpoints) {
      const { method, path, needsHttp } = endpoint;
      if (needsHttp) continue;

      const parts = { segments: path.split('/'), hasParameters: path.includes(':') };
      this.#routes.set(`${method} ${path}`, { ...guarded(endpoint, this.#options.host), ...parts });
    }
  }

  /** `registered` is the address that callers dial. */
  start(registered: Address, session: string): void {
    const address = authorityOf(registered);
    const takesOnlyLocal = registered.port === 0;
    if (!takesOnlyLocal && readAddress(address) === undefined) return;

    const support = this.needsPreface ? prefacedLinkSupportMetadata : linkSupportMetadata;
    this.metadata = { ...support, ...(this.#forwarded && forwardingSupportMetadata) };
    this.#registered = { address, session };
  }

  accept(connection: Connection, caller: string | undefined, tcp: Socket): ConnectionHandlers {
    const registered = this.#registered;
    if (registered === undefined || this.#isDraining) {
      connection.destroy();
      return { received: ignore, closed: ignore };
    }
    const { host, clusterKey } = this.#options;
    const local = inProcessPeerOf(tcp);
    const identified = <Fields extends object>(fields: Fields): Fields =>
      withInProcessPeer(withPeerIdentity(fields, caller), local);

    const socket = identified({});
    const request = (link: Link, kind: number, payload: Uint8Array, reply: Reply): void => {
      if (kind !== linkMessageKinds.call || !this.#admit(link, payload, reply, socket))
        reply.refuse('Use HTTP.');
    };
    const listener = {
      up: ignore,
      down: ignore,
      message: ignore,
      request,
      stream: this.#acceptStream,
    };
    const address = local?.authority ?? registered.address;
    const options = { host, ...registered, address, clusterKey, listener, limits: rpcLinkLimits };
    const key = local?.authority ?? caller;
    const links = this.#links.get(key) ?? new Links(options);
    this.#links.set(key, links);

    const handlers = links.accept(connection);
    const { remoteAddress, localAddress, localPort } = tcp;
    this.#sockets.set(handlers, identified({ remoteAddress, localAddress, localPort }));
    return handlers;
  }

  drain(): void {
    this.#isDraining = true;
    for (const links of this.#links.values())
      for (const link of links.links()) link.send(linkMessageKinds.goAway, new Uint8Array(0));
  }

  /** Resolves when the callers have read all responses, or have had enough time for it. */
  async delivered(): Promise<void> {
    const links = [...this.#links.values()].flatMap((each) => [...each.links()]);
    await Promise.all(links.map((link) => this.#delivery.confirm(link)));
  }

  async close(): Promise<void> {
    this.#isDraining = true;
    await Promise.all(
      [...this.#links.values()].map((links) => new Promise<void>((done) => links.close(done))),
    );
  }

  readonly #acceptStream = (
    link: Link,
    kind: number,
    { buffer, byteOffset, byteLength }: Uint8Array,
    stream: LinkStream,
  ): StreamHandlers | undefined => {
    const socket = link.handlers && this.#sockets.get(link.handlers);
    if (kind !== linkMessageKinds.forward || this.#forwarded === undefined) return undefined;
    if (this.#isDraining || socket === undefined) return refuseForwardedRequest(stream);
    return this.#forwarded.accept(Buffer.from(buffer, byteOffset, byteLength), stream, socket);
  };

  #admit(
    link: Link,
    { buffer, byteOffset, byteLength }: Uint8Array,
    reply: Reply,
    socket: object,
  ): boolean {
    const { host, limits, intake } = this.#options;
    if (this.#isDraining || intake.isPaused || byteLength > limits.bodyBytesMax) return false;

    const lines = Buffer.from(buffer, byteOffset, byteLength).toString().split('\n') as LinkRequestFields;
    const [route, target, timeoutMs, attempt, traceparent, tracestate] = lines;
    const endpoint = this.#routes.get(route);
    const isComplete = lines.length === 8 || lines.length === 9;
    const request = endpoint && isComplete ? this.#parse(endpoint, lines, socket) : undefined;
    if (endpoint === undefined || request === undefined) return false;
    const caller = link.peer?.service;
    if (caller !== undefined) request.headers[callerHeader] = caller;

    const headers = {
      [timeoutHeader]: timeoutMs,
      [attemptHeader]: attempt || undefined,
      traceparent,
      tracestate: tracestate || undefined,
    };
    const state = { headersSent: false };
    const served = intake.admit({ method: endpoint.method, target, headers, route: endpoint.path }, state);
    if (served === undefined) return false;

    const call = new ServedLinkCall({ link, reply, served, state, delivery: this.#delivery });
    // A handler that never ends must not count as in flight forever.
    call.endAfter(host.clock, (Number(timeoutMs) || 0) + limits.abandonedKeptMs);
    // V8 allocates a function literal that is assigned to a property in the old generation, from where it
    // would keep the whole call alive until the next full collection.
    if (endpoint.isUntyped) request.onAbandoned = call.onAbandoned.bind(call);
    call.serve(endpoint, request);
    // The cancellation of a write may arrive before its handler asks for it.
    if (endpoint.isUntyped && endpoint.method !== 'GET') call.watch();
    return true;
  }

  #parse(endpoint: LinkEndpoint, lines: LinkRequestFields, socket: object): LinkRequest | undefined {
    const [, url, , , , , user, json, key] = lines;
    if (prototypeKeyPattern.test(json)) return undefined;

    const headers = this.#headersOf(endpoint, user, key);
    try {
      const body: unknown = json === '' ? undefined : JSON.parse(json);
      const queryAt = url.indexOf('?');
      const path = queryAt < 0 ? url : url.slice(0, queryAt);
      const params = endpoint.hasParameters ? pathParametersOf(endpoint.segments, path.split('/')) : empty;
      const query = queryAt < 0 ? empty : parseQueryString(url.slice(queryAt + 1));
      return { url, params, query, headers, body, socket };
    } catch {
      return undefined;
    }
  }

  /** Returns the headers that the same call would have over HTTP. */
  #headersOf(
    { isUntyped }: Endpoint,
    user: string,
    idempotencyKey: string | undefined,
  ): IncomingHttpHeaders {
    const headers: IncomingHttpHeaders = isUntyped ? {} : { accept: envelopeType };
    if (isUntyped || user !== '') Object.assign(headers, keyHeaders(this.#options.clusterKey));
    if (user !== '') headers[userHeader] = user;
    if (idempotencyKey !== undefined) headers['idempotency-key'] = idempotencyKey;
    return headers;
  }
}

/** Adds the authorization check for the calling service, which over HTTP is part of the route's guard. */
function guarded(endpoint: Endpoint, host: Host): Endpoint {
  const { isInternal, callers } = endpoint;
  if (!isInternal) return endpoint;
  const checkCaller = callerCheck(host, callers?.names, callers?.option);
  const handle: Endpoint['handle'] = (request) => {
    checkCaller(request);
    return endpoint.handle(request);
  };
  return { ...endpoint, handle };
}
