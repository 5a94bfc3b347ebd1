import type { UpstreamPolicy } from '../../../network/calls/index.ts';
import type {
  Cors,
  GatewayConfig,
  HashBy,
  Page,
  RateLimit,
  Route,
  RouteTerms,
  ServicePolicy,
  TokenSource,
} from '../../../operations/topology/index.ts';
import { contentSecurityPolicy } from '../../files/index.ts';
import { corsWithRouteHeaders } from '../core/cors.ts';
import type { RoutePattern } from '../core/route-table.ts';
import type { GatewayDefaults } from './environment.ts';
import { gatewayConfigDefaults, limits } from './limits.ts';
import { gatewayConfigWarnings } from './warnings.ts';

/** The coordinator service, which handles transaction routes and runs in a worker thread of the gateway. */
export const gatewayCoordinatorServiceName = 'gateway-coordinator';

/** A resolved config: every route and service with all its effective settings. */
export interface GatewayRules {
  readonly routes: readonly ResolvedRouteConfig[];
  readonly pages: readonly StaticPageRules[];
  /** Every service that a route leads to, by its name. */
  readonly services: ReadonlyMap<string, ResolvedUpstreamConfig>;
  /** The call policy of each service: the `upstreams` of the gateway's service definition. */
  readonly upstreams: Readonly<Record<string, UpstreamPolicy>>;
  /** The base addresses of services that are not looked up in the registry. */
  readonly addresses: Readonly<Record<string, string>>;
  /** The modules that routes name as their transaction. */
  readonly transactions: readonly string[];
  readonly auth: AuthRules | undefined;
  readonly trustedPeers: readonly string[];
  /** Warnings to log about config values that can never match a request. */
  readonly warnings: readonly string[];
}

export interface AuthRules {
  /** Where the public keys are: at an address, or at a service's `/.well-known/jwks.json`. */
  readonly keysAt: { readonly url: string } | { readonly service: string };
  readonly issuer: string;
  readonly audience: string | false;
  readonly authorizedParties?: readonly string[] | undefined;
}

export interface ResolvedRouteConfig extends RoutePattern {
  /** The name in logs, metrics and output, such as `GET,POST /chat/*`. */
  readonly name: string;
  /** The route's name without its HTTP methods. Requests are counted under this name. */
  readonly template: string;
  readonly service: string;
  /**
   * For a route to the transaction coordinator: the module that defines the transaction, or the built-in
   * operation `status` or `cancel`.
   */
  readonly transaction: string | undefined;
  readonly auth: 'none' | 'optional' | 'required';
  /** The timeout of the whole request. */
  readonly timeoutMs: number;
  readonly attemptTimeoutMs: number;
  /**
   * If true, an attempt that times out keeps running while the next one starts, and its response may still be
   * used.
   */
  readonly isAttemptTimeoutSoft: boolean;
  /**
   * The timeout that the route itself sets, if any. gRPC calls use only this timeout and no default, because
   * their streams may be idle for long.
   */
  readonly ownTimeoutMs: number | undefined;
  readonly attemptsMax: number;
  /** Whether the route's requests are idempotent. If undefined, the HTTP method decides. */
  readonly idempotent: Route['idempotent'];
  /** Undefined if the route has no rate limit. */
  readonly rateLimit: RateLimitRules | undefined;
  readonly bodyBytesMax: number;
  readonly hashBy: HashBy | undefined;
  readonly errors: 'envelope' | 'detail';
  readonly cors: Cors | undefined;
  readonly rewriteLocation: boolean;
  readonly rewriteCookies: boolean;
  /** If undefined, the token is forwarded unless it is large. */
  readonly forwardToken: boolean | undefined;
  readonly priority: 'critical' | 'normal' | 'sheddable';
  /**
   * This route's requests are admitted only while the service's in-flight requests are below this fraction of
   * its concurrency limit.
   */
  readonly roomShare: number;
}

/** A static page, whose files the gateway serves itself. */
export interface StaticPageRules extends RoutePattern {
  readonly name: string;
  readonly prefix: string;
  /** The folder that contains the files. */
  readonly files: string;
  /** The value of its Content-Security-Policy. */
  readonly policy: string;
}

export interface RateLimitRules {
  /** Routes whose limit has the same name share it. */
  readonly name: string;
  readonly perS: number;
  readonly burst: number;
  readonly by: NonNullable<RateLimit['by']>;
}

export interface ResolvedUpstreamConfig {
  /** The service's name in errors and log lines. */
  readonly label: string;
  /** Undefined disables load alerts. */
  readonly loadAlertPerS: number | undefined;
  readonly adaptiveLimit: boolean;
  readonly inFlightMax: number;
}

/**
 * Computes the effective settings of a validated config. In order of precedence, they come from the route,
 * the environment (`given`), the route's service, and the config's defaults.
 */
export function resolveGatewayRules(written: GatewayConfig, given: GatewayDefaults): GatewayRules {
  const config = { ...written, routes: [...written.routes.map(withService), ...controlRoutes(written)] };
  const names = new Set(config.routes.map(({ service }) => service));
  const services = new Map<string, ResolvedUpstreamConfig>();
  const upstreams: Record<string, UpstreamPolicy> = {};
  const addresses: Record<string, string> = {};
  for (const name of names) {
    const { label, loadAlertPerS, adaptiveLimit, url, ...policy } = config.services?.[name] ?? {};
    if (url !== undefined) addresses[name] = url;
    const routes = config.routes.filter(({ service }) => service === name);
    const isHashed = routes.some(({ hashBy }) => hashBy !== undefined);
    const inFlightMax = given.inFlightMax ?? policy.inFlightMax ?? gatewayConfigDefaults.inFlightMax;
    const ejectAfterFailures = given.ejectAfterFailures ?? policy.ejectAfterFailures;
    const balance = policy.balance ?? (isHashed ? 'ring-hash' : 'round-robin');
    if (name !== gatewayCoordinatorServiceName)
      upstreams[name] = { ...policy, balance, inFlightMax, ejectAfterFailures };
    services.set(name, {
      label: label ?? name,
      loadAlertPerS: given.loadAlertPerS ?? (loadAlertPerS || undefined),
      adaptiveLimit: adaptiveLimit ?? false,
      inFlightMax,
    });
  }
  const critical = new Set(
    config.routes
      .filter((route) => (route.priority ?? config.defaults?.priority) === 'critical')
      .map(({ service }) => service),
  );
  return {
    routes: config.routes.map((route) =>
      withAdmission(routeRules(route, config, given, critical.has(route.service))),
    ),
    pages: (config.pages ?? []).map(pageRules),
    services,
    upstreams,
    addresses,
    transactions: [...new Set(written.routes.flatMap(({ transaction }) => transaction ?? []))],
    auth: authRules(config.auth),
    trustedPeers: config.trustedPeers ?? [],
    warnings: gatewayConfigWarnings(written),
  };
}

type ServedRoute = Omit<Route, 'service'> & { readonly service: string };

/**
 * Transaction routes are not retried, because a second attempt would start a second transaction, and the
 * coordinator responds before the deadline anyway.
 */
function withService(route: Route): ServedRoute {
  if (route.transaction === undefined) return route;
  const timeoutMs =
    route.timeoutMs ?? gatewayConfigDefaults.timeoutFactor * gatewayConfigDefaults.attemptTimeoutMs;
  const terms = { timeoutMs, attemptTimeoutMs: timeoutMs, attemptsMax: 1, forwardToken: false };
  return { ...route, ...terms, service: gatewayCoordinatorServiceName };
}

/**
 * Builds the routes that show and cancel transactions. They take their error format and CORS settings from
 * the first transaction route.
 */
function controlRoutes({ routes, auth }: GatewayConfig): ServedRoute[] {
  const first = routes.find(({ transaction }) => transaction !== undefined);
  if (first === undefined) return [];
  const { errors, cors } = first;
  const status = { path: '/transactions/:id', methods: ['GET'], transaction: 'status' };
  const cancel = { path: '/transactions/:id/cancel', methods: ['POST'], transaction: 'cancel' };
  return [
    withService({ ...status, errors, cors, auth: 'none' }),
    withService({ ...cancel, errors, cors, auth: auth === undefined ? 'none' : 'optional' }),
  ];
}

/**
 * Adds the route's `admission` key. Two routes have the same key if they accept the same requests and forward
 * them to the same service.
 */
function withAdmission(route: ResolvedRouteConfig): ResolvedRouteConfig {
  const { service, transaction, prefix, keepPrefix, hashBy, forwardToken } = route;
  const { auth, rateLimit, bodyBytesMax, priority, cors } = route;
  const target = [service, transaction, prefix, keepPrefix, hashBy, forwardToken];
  return { ...route, admission: JSON.stringify([target, auth, rateLimit, bodyBytesMax, priority, cors]) };
}

function routeRules(
  route: ServedRoute,
  config: Omit<GatewayConfig, 'routes'>,
  given: GatewayDefaults,
  isBesideCritical: boolean,
): ResolvedRouteConfig {
  const { prefix, path, keepPrefix, methods, service, transaction, idempotent, hashBy } = route;
  const general = config.defaults ?? {};
  const name = routeName(route);
  const priority = route.priority ?? general.priority ?? 'normal';
  const cors = route.cors ?? general.cors;
  const sharedRate = general.rateLimit ?? gatewayConfigDefaults.rateLimit;
  return {
    name,
    template: templateOf(route),
    prefix,
    path,
    keepPrefix,
    methods,
    service,
    transaction,
    idempotent,
    hashBy,
    priority,
    ...timesOf(route, config.services?.[service] ?? {}, general, given),
    auth: route.auth ?? general.auth ?? 'none',
    rateLimit:
      route.rateLimit === undefined ? rateRules('default', sharedRate) : rateRules(name, route.rateLimit),
    bodyBytesMax: route.bodyBytesMax ?? general.bodyBytesMax ?? gatewayConfigDefaults.bodyBytesMax,
    errors: route.errors ?? general.errors ?? 'envelope',
    cors: cors ? corsWithRouteHeaders(cors, route) : undefined,
    rewriteLocation: route.rewriteLocation ?? general.rewriteLocation ?? true,
    rewriteCookies: route.rewriteCookies ?? general.rewriteCookies ?? true,
    forwardToken: route.forwardToken ?? general.forwardToken,
    roomShare: isBesideCritical || priority === 'sheddable' ? roomShares[priority] : 1,
  };
}

function pageRules({ prefix, files, contentSecurityPolicy: sources }: Page): StaticPageRules {
  const methods = ['GET'];
  return {
    name: routeName({ prefix, methods }),
    prefix,
    files,
    methods,
    policy: contentSecurityPolicy(sources),
  };
}

function authRules(auth: TokenSource | undefined): AuthRules | undefined {
  if (auth === undefined) return undefined;
  if (auth.service === undefined) {
    const { jwksUrl: url, issuer, audience, authorizedParties } = auth;
    return { keysAt: { url }, issuer, audience, authorizedParties };
  }
  const { service, issuer = service, audience = gatewayConfigDefaults.audience } = auth;
  return { keysAt: { service }, issuer, audience };
}

const roomShares = { critical: 1, normal: limits.normalShare, sheddable: limits.sheddableShare };

/** Returns a name such as `GET /chat/*`. */
function routeName(route: RoutePattern): string {
  const { methods } = route;
  return methods === undefined ? templateOf(route) : `${methods.join(',')} ${templateOf(route)}`;
}

const templateOf = ({ prefix = '', path = '/*' }: RoutePattern): string =>
  `${prefix === '/' ? '' : prefix}${path}`;

function rateRules(name: string, rate: RateLimit | false): RateLimitRules | undefined {
  if (rate === false) return undefined;
  const { perS, burst = Math.max(1, Math.ceil(perS)), by = 'user' } = rate;
  return { name: rate.name ?? name, perS, burst, by };
}

/** The request timeout is also the attempt timeout, unless that is set separately. */
function timesOf(
  route: ServedRoute,
  policy: ServicePolicy,
  general: RouteTerms,
  given: GatewayDefaults,
): Pick<
  ResolvedRouteConfig,
  'timeoutMs' | 'attemptTimeoutMs' | 'isAttemptTimeoutSoft' | 'ownTimeoutMs' | 'attemptsMax'
> {
  const ownMs = route.attemptTimeoutMs ?? given.attemptTimeoutMs ?? policy.attemptTimeoutMs;
  const generalMs = general.attemptTimeoutMs ?? general.timeoutMs ?? gatewayConfigDefaults.attemptTimeoutMs;
  const ownTimeoutMs = route.attemptTimeoutMs ?? route.timeoutMs;
  const attemptTimeoutMs = ownTimeoutMs ?? ownMs ?? generalMs;
  const timeoutMs =
    route.timeoutMs ??
    (ownMs === undefined ? general.timeoutMs : undefined) ??
    Math.min(limits.timeoutMsMax, gatewayConfigDefaults.timeoutFactor * attemptTimeoutMs);
  return {
    timeoutMs,
    attemptTimeoutMs: Math.min(attemptTimeoutMs, timeoutMs),
    isAttemptTimeoutSoft:
      route.keepLateAttempts === true &&
      (ownTimeoutMs ?? ownMs ?? general.attemptTimeoutMs ?? general.timeoutMs) === undefined,
    ownTimeoutMs,
    attemptsMax:
      route.attemptsMax ??
      given.attemptsMax ??
      policy.attemptsMax ??
      general.attemptsMax ??
      gatewayConfigDefaults.attemptsMax,
  };
}
