import type { RequestTelemetry } from '../../application/service/index.ts';
import {
  addressKey,
  allowedOriginHeader,
  authorityOf,
  cookiesAllowedHeader,
  type HoldfastError,
  must,
  tokenLifetimeHeader,
} from '../../foundation/std/index.ts';
import type { Logger } from '../../foundation/telemetry/index.ts';
import { CallContext, type Instance, type Repeatability, runInContext } from '../../network/calls/index.ts';
import { recordResponse } from '../../network/calls/serving/index.ts';
import { type Identity, identityHeader, rejectedFromMs } from '../../network/identity/index.ts';
import type { ActiveGatewayConfig } from './active-config.ts';
import { admitGatewayRequest } from './admission.ts';
import type { ResolvedRouteConfig } from './config/index.ts';
import { type ClientIdentity, loadBalancerHashKeyOf } from './core/client.ts';
import { corsResponseHeaders } from './core/cors.ts';
import type { FoundRoute } from './core/route-table.ts';
import { eventSourceRetryResponse } from './event-source.ts';
import type { ForwardedAttempt } from './forward/attempt.ts';
import { bodyTooLarge, type ClientConnection } from './forward/client.ts';
import { type ForwardingObserver, RequestForwarder } from './forward/forwarding.ts';
import { webSocketPolicyCloseCode } from './forward/frames.ts';
import { droppedRequestHeaders, requestHeadersDroppedWithToken } from './forward/headers.ts';
import { formatHeaderLines } from './forward/own-response.ts';
import { forwardedClientAddressOf, socketsAllowedByHostCors } from './forwarded.ts';
import { limits } from './limits.ts';
import {
  failedCallRefusal,
  type GatewayRefusal,
  invalidTokenRefusal,
  missingTokenRefusal,
  refusalResponseOf,
} from './refusals.ts';
import { recordClientRequest } from './request-record.ts';
import type { OpenResponse } from './revocations/revocations.ts';
import type { ServiceLoadTracker } from './service-load.ts';
import { noteUntrustedProxy } from './untrusted-proxy.ts';
import { type AuthenticatedUser, bearerToken, shouldDropBearerToken } from './users.ts';

/**
 * Takes a routed request through authentication, limits and forwarding. Every refusal happens before any byte
 * is forwarded.
 */
export class ProxiedRequest implements ForwardingObserver {
  readonly #activeConfig: ActiveGatewayConfig;
  readonly #client: ClientConnection;
  readonly #found: FoundRoute<ResolvedRouteConfig>;
  readonly #requests: RequestTelemetry | undefined;
  readonly #load: ServiceLoadTracker;
  /** The trace starts here. The gateway's responses, log lines and services identify the request by it. */
  readonly #context: CallContext;
  readonly #beganAtMs: number;
  /** The request's id in the message record, if that was on when the request arrived. */
  readonly #messageId: string | undefined;
  #sinceMs = 0;
  #revokedUser: string | undefined;
  #identity: Identity | undefined;
  #watched: OpenResponse | undefined;
  /** When an event-stream response began, which ends the request's latency. */
  #eventsSinceMs: number | undefined;

  constructor(
    activeConfig: ActiveGatewayConfig,
    client: ClientConnection,
    found: FoundRoute<ResolvedRouteConfig>,
    requests: RequestTelemetry | undefined,
  ) {
    this.#activeConfig = activeConfig;
    this.#client = client;
    this.#found = found;
    this.#requests = requests;
    this.#load = activeConfig.loadOf(found.route);
    const { random, messages } = activeConfig.options.host;
    this.#context = new CallContext({ random, startTrace: requests?.startTrace });
    this.#messageId = messages?.isOn
      ? recordClientRequest(messages, client, this.#context.traceId)
      : undefined;
    requests?.begins(this.#context);
    this.#beganAtMs = this.#nowMs;
  }

  get #route(): ResolvedRouteConfig {
    return this.#found.route;
  }

  begin(): void {
    const client = this.#client;
    const { auth, bodyBytesMax } = this.#route;
    client.bodyBytesMax = bodyBytesMax;
    if (client.reader.bodyLength > bodyBytesMax) this.#refuse(bodyTooLarge(bodyBytesMax));
    else if (this.#found.isBare && isForPage(client)) this.#redirect();
    else if (auth === 'none' || this.#activeConfig.options.isLab) this.#admit(undefined);
    else this.#recognise();
  }

  /** Redirects to the path with a trailing slash, so that relative links resolve inside the prefix. */
  #redirect(): void {
    const location = this.#client.reader.target.replace(/(?=\?|$)/, '/');
    this.#count(302);
    this.#client.respond({ status: 302, body: undefined, lines: `location: ${location}\r\n` });
  }

  #recognise(): void {
    const { auth, service } = this.#route;
    const token = bearerToken(this.#client.reader.head);
    if (token === undefined) {
      if (auth === 'required') this.#refuse(missingTokenRefusal);
      else this.#admit(undefined);
      return;
    }
    const users = must(this.#activeConfig.users, 'users where a route asks for them');
    const known = users.known(token, service);
    if (known !== undefined) {
      this.#recognised(known);
      return;
    }
    users.recognise(token, service).then(
      (user) => this.#recognised(user),
      (error: HoldfastError) => this.#refuse({ status: 503, message: error.message, retryAfterS: 1 }),
    );
  }

  #recognised(user: AuthenticatedUser | null): void {
    if (this.#client.isClosed) return;
    if (user === null) void this.#admitRepeat();
    else this.#admit(user);
  }

  /**
   * Admits a retry with a revoked token. A transaction may revoke the token that started it, and the client
   * may still repeat that request with its idempotency key.
   */
  async #admitRepeat(): Promise<void> {
    const { head } = this.#client.reader;
    if (this.#route.transaction !== undefined && head.valueOf('idempotency-key') !== undefined)
      this.#revokedUser = await this.#activeConfig.users?.formerUser(bearerToken(head) ?? '');
    if (this.#revokedUser === undefined) this.#refuse(invalidTokenRefusal);
    else if (!this.#client.isClosed) this.#admit(undefined);
  }

  #admit(user: AuthenticatedUser | undefined): void {
    const client = this.#client;
    const origin = forwardedClientAddressOf(client, this.#activeConfig.isTrusted, this.#found.prefix);
    const originLines = origin.lines + noteUntrustedProxy(client, this.#activeConfig);
    const who = { address: addressKey(origin.address), user: user?.identity.user };
    const admitted = admitGatewayRequest(this.#activeConfig, this.#route, who, client.reader.head);
    if (typeof admitted !== 'string') {
      this.#refuse(admitted);
      return;
    }
    this.#identity = user?.identity;
    const pass = this.#identityLine(user);
    const dropped = shouldDropBearerToken(this.#route, user)
      ? requestHeadersDroppedWithToken
      : droppedRequestHeaders;
    this.#forward(who, client.reader.head.linesWithout(dropped) + originLines + pass, admitted);
  }

  #identityLine(recognised: AuthenticatedUser | undefined): string {
    const { transaction: target, errors } = this.#route;
    const { coordinator, host, isLab } = this.#activeConfig.options;
    if (target === undefined) {
      if (recognised === undefined) return '';
      const leftMs = Math.ceil(rejectedFromMs(recognised.identity) - host.clock.wallMs());
      return `${identityHeader}: ${recognised.pass}\r\n${tokenLifetimeHeader}: ${leftMs}\r\n`;
    }

    const id = isLab ? this.#client.reader.head.valueOf('x-user') : recognised?.identity.user;
    const user = id === undefined ? undefined : { id, claims: recognised?.identity.claims ?? {} };
    const params = this.#found.params ?? {};
    return coordinator.headerLine({ target, errors, user, isLab, params, revokedUser: this.#revokedUser });
  }

  #forward(who: ClientIdentity, lines: string, responseLines: string): void {
    const client = this.#client;
    const { reader } = client;
    const { head, method } = reader;
    // Upgrades to HTTP/2 are not forwarded, because later requests on that connection would bypass the
    // gateway's rules.
    const upgrade = /\bh2c?\b/.test(reader.upgrade ?? '') ? undefined : reader.upgrade;
    const route = this.#route;
    const isUpgrade = upgrade !== undefined;
    const switching = isUpgrade ? `connection: upgrade\r\nupgrade: ${upgrade}\r\n` : '';
    const claimed = this.#activeConfig.options.isLab ? claimedUser(head.valueOf('x-user')) : '';
    const corsLines = this.#corsLines();
    const isAllowedByHost = socketsAllowedByHostCors.has(client.socket);
    const hasCors = isAllowedByHost || corsLines.includes('access-control-allow-origin');
    const grant = (name: string): string => `${name}: ${head.valueOf('origin')}\r\n`;
    // The config's defaults may combine `*` with credentials. As in a browser, that allows no cookies.
    const allowsCookies = route.cors?.credentials === true && !route.cors.origins.includes('*');
    const withCookies = isAllowedByHost || allowsCookies ? grant(cookiesAllowedHeader) : '';
    const allowed = hasCors ? grant(allowedOriginHeader) + withCookies : '';
    const repeatability = this.#repeatability();
    const request = {
      method,
      path: this.#found.path,
      prefix: this.#found.prefix,
      isBare: this.#found.isBare,
      rewriteLocation: route.rewriteLocation,
      rewriteCookies: route.rewriteCookies,
      lines: lines + claimed + allowed + switching + this.#keyLine(repeatability),
      bodyLength: reader.bodyLength,
      upgrade,
      // A WebSocket handshake may be retried too, because no message is exchanged before its response.
      isIdempotent: repeatability !== 'never',
      trace: this.#context.trace,
      responseLines: responseLines + corsLines,
      hasCors,
    };
    const forwarding = new RequestForwarder(client, request, this.#activeConfig.options, this);
    this.#sinceMs = this.#nowMs;
    this.#load.begin();
    this.#watchForRevocation(forwarding);
    client.forward(forwarding);
    forwarding.start(this.#load.upstream, {
      idempotent: forwarding.isRepeatable,
      repeatability,
      becomesStream: isUpgrade,
      mayLast: true,
      timeoutMs: route.timeoutMs,
      attemptTimeoutMs: route.isAttemptTimeoutSoft ? undefined : route.attemptTimeoutMs,
      patienceMs: route.attemptTimeoutMs,
      attemptsMax: route.attemptsMax,
      key: loadBalancerHashKeyOf(route.hashBy, who, head, this.#found.params),
      context: this.#context,
    });
  }

  #watchForRevocation(forwarding: RequestForwarder): void {
    const identity = this.#identity;
    if (identity === undefined) return;

    this.#watched = { hasBegun: () => forwarding.hasBegun, cut: () => this.#cut() };
    this.#activeConfig.options.revocations.watch(this.#watched, identity);
  }

  #cut(): void {
    const client = this.#client;
    if (client.tunnel === undefined) {
      client.destroy();
      return;
    }

    client.tunnel.close(webSocketPolicyCloseCode);
    // A client could otherwise keep its last frame unfinished, and the tunnel open.
    this.#activeConfig.options.host.clock.setTimer(limits.revokedResponseMs, () => client.destroy());
  }

  #stopWatching(status: number): void {
    const watched = this.#watched;
    if (watched === undefined) return;

    const { revocations } = this.#activeConfig.options;
    if (status === switchingProtocolsStatus)
      this.#client.socket.once('close', () => revocations.forget(watched));
    else revocations.forget(watched);
  }

  #repeatability(): Repeatability {
    const { head, method } = this.#client.reader;
    const { service, idempotent } = this.#route;
    const { calls } = this.#activeConfig.options;

    if (idempotent === 'keyed') return 'always';
    if (idempotent !== 'with-key')
      return calls.repeatability(service, method, this.#found.path, idempotent);
    if (head.valueOf('idempotency-key') !== undefined) return 'always';

    // A write that the service's policy lists gets a key from the gateway.
    return calls.repeatability(service, method, this.#found.path) === 'declared' ? 'declared' : 'never';
  }

  /** Gives all attempts of a repeatable write the same key, so that the service can recognize a late one. */
  #keyLine(repeatability: Repeatability): string {
    const { head } = this.#client.reader;
    if (repeatability !== 'declared' || head.valueOf('idempotency-key') !== undefined) return '';

    const key = Buffer.from(this.#activeConfig.options.host.random.bytes(16)).toString('hex');
    return `idempotency-key: ${key}\r\n`;
  }

  #corsLines(): string {
    const { cors } = this.#route;
    return cors === undefined
      ? ''
      : formatHeaderLines(corsResponseHeaders(cors, this.#client.reader.head.valueOf('origin')));
  }

  #refuse(refused: GatewayRefusal): void {
    if (this.#client.isClosed) return;
    const lines = (refused.lines ?? '') + this.#corsLines();
    this.#context.thrown ??= refused.message;
    this.#count(refused.status);
    this.#client.respond(
      eventSourceRetryResponse(this.#client, { ...refused, lines }) ??
        refusalResponseOf({ ...refused, lines }, this.#route.errors, this.#context.trace.traceId),
    );
  }

  // The ForwardingObserver callbacks.

  attemptBegins(instance: Instance): void {
    this.#activeConfig.countSent(this.#route, instance);
  }

  attemptFailed({ method, target }: ForwardedAttempt, why: string): void {
    const url = `http://${authorityOf(target.instance)}${this.#found.path.split('?', 1)[0]}`;
    const text = `Attempt ${target.attempt} - Error on requesting ${method} ${url}: ${why}`;
    this.#log((log) => log.warn(text));
  }

  failed({ instance }: RequestForwarder, error: HoldfastError): void {
    const { label, upstream } = this.#load;
    const wasSent = instance !== undefined;
    const isShed = !wasSent && error.retryAfterMs !== undefined;

    const fields = { endpoint: pathOf(this.#client), status: 'error', error };
    if (isShed) this.#log(() => this.#activeConfig.shedLog.write('error', this.#route.service, fields));
    else this.#log((log) => log.error(fields));

    this.#refuse(failedCallRefusal(error, { label, instance: instance ?? upstream.instances[0], wasSent }));
  }

  /** Frees the in-flight slot, so that open event streams do not use up the service's capacity. */
  eventsBegin(): void {
    this.#eventsSinceMs = this.#nowMs;
    this.#release(true);
  }

  ended({ status, isGone }: RequestForwarder): void {
    this.#stopWatching(status);

    // Count the request only if a response was forwarded or the client left. Otherwise the gateway's own
    // response follows, and is counted then.
    if (status > 0 || isGone) this.#count(status, this.#eventsSinceMs ?? this.#nowMs);
    if (this.#eventsSinceMs === undefined) this.#release(status > 0);
  }

  #release(hasResponse: boolean): void {
    const nowMs = this.#nowMs;
    if (hasResponse) this.#load.responded(nowMs - this.#sinceMs, nowMs);
    this.#load.end();
  }

  #count(status: number, endedAtMs?: number): void {
    const { method, target } = this.#client.reader;
    const { messages } = this.#activeConfig.options.host;
    if (this.#messageId !== undefined && messages !== undefined && status > 0) {
      recordResponse(messages, this.#messageId, String(status));
    }
    this.#requests?.ended({
      context: this.#context,
      method,
      route: this.#route.template,
      target,
      status,
      startedAtMs: this.#beganAtMs,
      endedAtMs,
    });
  }

  get #nowMs(): number {
    return this.#activeConfig.options.host.clock.nowMs();
  }

  /** Logs in the request's trace context, so that the lines identify the request. */
  #log(write: (log: Logger) => void): void {
    runInContext(this.#context, write, this.#activeConfig.options.log);
  }
}

const switchingProtocolsStatus = 101;

const pathOf = ({ reader }: ClientConnection): string =>
  reader.target.split('?', 1)[0]?.slice(0, 200) ?? '';

const claimedUser = (user: string | undefined): string => (user === undefined ? '' : `x-user: ${user}\r\n`);

/** Whether a browser is requesting an HTML page at the route's prefix itself, without a trailing slash. */
function isForPage({ reader }: ClientConnection): boolean {
  const { head, method } = reader;
  return method === 'GET' && /\btext\/html\b/i.test(head.valueOf('accept') ?? '');
}
