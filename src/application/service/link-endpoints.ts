import { parse as parseQuery } from 'node:querystring';
import type { Address, Connection, ConnectionHandlers } from '../../foundation/host/index.ts';
import {
  AssertionFailure,
  authorityOf,
  envelopeType,
  ignore,
  keyHeader,
  must,
  readAddress,
  userHeader,
} from '../../foundation/std/index.ts';
import {
  CallContext,
  callLimits,
  callLinkLimits,
  currentContext,
  encodeResponse,
  type LinkRequestLines,
  linkKinds,
  linkMetadata,
  readAttempt,
  runInContext,
  tooLargeStatus,
} from '../../network/calls/serving/index.ts';
import { Links, linkMagic, type Reply } from '../../network/link/index.ts';
import type { Endpoint, EndpointHeaders, EndpointRequest } from './endpoints.ts';
import { defaultErrorBody, toErrorResponse } from './errors.ts';
import type { Serving } from './serving.ts';

export interface LinkEndpointsOptions extends Serving {
  readonly clusterKey: string | undefined;
}

/** The HTTP parser rejects keys that could reach a prototype. A body that may have one is left to it. */
const suspiciousBody = /__proto__|constructor|\\u00[4-7]/;
const empty = {};
const typedHeaders = { accept: envelopeType };

/**
 * Serves endpoints over links, with the admission, deadlines, traces and metrics of HTTP. The handshake has
 * checked the cluster key. Whatever is unusual is refused unexecuted, and the caller sends it over HTTP, so
 * that error responses have one source.
 */
export class LinkEndpoints {
  readonly magic = linkMagic;
  /** What the instance registers with, once it has started. */
  metadata: typeof linkMetadata | undefined;
  readonly #options: LinkEndpointsOptions;
  readonly #routes: ReadonlyMap<string, Endpoint>;
  #links: Links | undefined;
  #isDraining = false;

  constructor(endpoints: readonly Endpoint[], options: LinkEndpointsOptions) {
    this.#options = options;
    const served = endpoints.filter(({ needsHttp }) => !needsHttp);
    this.#routes = new Map(served.map((endpoint) => [`${endpoint.method} ${endpoint.path}`, endpoint]));
  }

  /** `registered` is the address that callers dial. */
  start(registered: Address, session: string): void {
    const address = authorityOf(registered);
    if (readAddress(address) === undefined) return;
    this.metadata = linkMetadata;
    const { host, clusterKey } = this.#options;
    const request = (_link: unknown, kind: number, payload: Uint8Array, reply: Reply): void => {
      if (kind !== linkKinds.call || !this.#admit(payload, reply)) reply.refuse('Use HTTP.');
    };
    const listener = { up: ignore, down: ignore, message: ignore, request };
    this.#links = new Links({ host, address, session, clusterKey, listener, limits: callLinkLimits });
  }

  accept(connection: Connection): ConnectionHandlers {
    if (this.#links !== undefined && !this.#isDraining) return this.#links.accept(connection);
    connection.destroy();
    return { received: ignore, closed: ignore };
  }

  drain(): void {
    this.#isDraining = true;
    for (const link of this.#links?.links() ?? []) link.send(linkKinds.goAway, new Uint8Array(0));
  }

  close(): Promise<void> {
    return new Promise((resolve) => (this.#links === undefined ? resolve() : this.#links.close(resolve)));
  }

  #admit({ buffer, byteOffset, byteLength }: Uint8Array, reply: Reply): boolean {
    const { host, limits, intake, requests } = this.#options;
    if (this.#isDraining || byteLength > limits.bodyBytesMax) return false;
    const lines = Buffer.from(buffer, byteOffset, byteLength).toString().split('\n') as LinkRequestLines;
    const [route, target, timeoutMs, attempt, traceparent, tracestate] = lines;
    const endpoint = this.#routes.get(route);
    const request =
      endpoint && (lines.length === 8 || lines.length === 9) ? this.#parse(endpoint, lines) : undefined;
    if (endpoint === undefined || request === undefined || !intake.tryEnter()) return false;
    const startedAtMs = host.clock.nowMs();
    const leftMs = Math.min(Number(timeoutMs) || 0, callLimits.callTimeoutMsMax);
    const context = new CallContext({
      deadlineMs: startedAtMs + leftMs,
      attempt: attempt === '' ? 1 : readAttempt(attempt),
      random: host.random,
      traceparent,
      tracestate: tracestate || undefined,
      startTrace: requests?.startTrace,
    });
    const state = { headersSent: false };
    context.endsWith(state);
    requests?.begins(context);
    const respond = (status: number, body: string, head?: number | EndpointHeaders): void => {
      if (state.headersSent) return;
      state.headersSent = true;
      abandon.cancel();
      const response = encodeResponse(status, body, head);
      const fits = response.length <= callLinkLimits.payloadBytesMax;
      reply.answer(fits ? response : encodeResponse(tooLargeStatus, ''));
      requests?.ended({
        context,
        method: endpoint.method,
        route: endpoint.path,
        target,
        status,
        startedAtMs,
      });
      intake.leave();
    };
    // A handler that never ends must not hold its slot for ever.
    const abandon = host.clock.setTimer(leftMs + limits.abandonedKeptMs, () => respond(504, ''));
    void runInContext(context, this.#handle, endpoint, request, respond);
    return true;
  }

  readonly #handle = async (
    endpoint: Endpoint,
    request: EndpointRequest,
    respond: (status: number, body: string, head?: number | EndpointHeaders) => void,
  ): Promise<void> => {
    try {
      const { status, headers, body } = await endpoint.handle(request);
      respond(status, JSON.stringify(body) ?? '', headers);
    } catch (error) {
      const { log, onBug } = this.#options;
      const failure = toErrorResponse(error);
      must(currentContext(), 'the context of a call').thrown = error;
      respond(failure.status, JSON.stringify(defaultErrorBody(failure)), failure.retryAfterS);
      if (error instanceof AssertionFailure) onBug(error);
      else if (failure.status >= 500) log.error({ endpoint: endpoint.path, status: 'error', error });
    }
  };

  #parse({ path: template }: Endpoint, lines: LinkRequestLines): EndpointRequest | undefined {
    const [, target, , , , , user, json, key] = lines;
    if (suspiciousBody.test(json)) return undefined;
    const headers = {
      ...typedHeaders,
      ...(user !== '' && { [userHeader]: user, [keyHeader]: this.#options.clusterKey }),
      ...(key !== undefined && { 'idempotency-key': key }),
    };
    try {
      const body: unknown = json === '' ? undefined : JSON.parse(json);
      if (target === template && !template.includes(':'))
        return { params: empty, query: empty, headers, body };
      const [path = '', search = ''] = target.split('?', 2);
      const segments = path.split('/');
      const params: Record<string, string> = {};
      for (const [index, name] of template.split('/').entries()) {
        if (name.startsWith(':')) params[name.slice(1)] = decodeURIComponent(segments[index] ?? '');
      }
      const query = parseQuery(search, '&', '=', { maxKeys: 0 }) as EndpointRequest['query'];
      return { params, query, headers, body };
    } catch {
      return undefined;
    }
  }
}
