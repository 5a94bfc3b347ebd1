import type { Host } from '../../foundation/host/index.ts';
import { authorityOf, must } from '../../foundation/std/index.ts';
import type { Logger } from '../../foundation/telemetry/index.ts';
import type { Calls, Instance, UpstreamPolicy } from '../../network/calls/index.ts';
import type { KeySet } from '../../network/identity/index.ts';
import {
  type GatewayRules,
  gatewayCoordinatorServiceName,
  type RateLimitRules,
  type ResolvedRouteConfig,
  type StaticPageRules,
  trustedPeerPredicate,
} from './config/index.ts';
import type { TransactionCoordinatorThread } from './coordinator/thread.ts';
import { type ClientIdentity, type RequestHeaderLookup, rateLimitKeyOf } from './core/client.ts';
import { type RateLimitDecision, RateLimiter } from './core/rate-limiter.ts';
import { RateLimitTable } from './core/rate-table.ts';
import { type FoundRoute, type RouteMatch, RouteTable } from './core/route-table.ts';
import type { ConnectionPool } from './forward/pool.ts';
import { StaticPageServer } from './pages.ts';
import { RateLimitedLog } from './rate-limited-log.ts';
import { notedUpstreamsOf } from './request-record.ts';
import type { Revocations } from './revocations/revocations.ts';
import { ServiceLoadTracker } from './service-load.ts';
import { UserAuthenticator } from './users.ts';
import type { CrossWorkerState } from './workers/sharing.ts';

export interface ActiveConfigOptions {
  readonly host: Host;
  readonly calls: Calls;
  readonly log: Logger;
  readonly pool: ConnectionPool;
  readonly sharing: CrossWorkerState;
  readonly revocations: Revocations;
  readonly coordinator: TransactionCoordinatorThread;
  /** Signs the user identities that are sent to services. */
  readonly keys: KeySet;
  /**
   * Set by `AUTH=lab`, a compatibility mode in which older clients state their own identity and no route
   * requires a token.
   */
  readonly isLab: boolean;
  /** Set by `--lab`, and not by `AUTH=lab` alone. */
  readonly refusesForeignHosts?: boolean;
  /** Where `/` leads if it has no route. */
  readonly frontPage?: string | undefined;
}

/**
 * The current rules and their runtime state. The rules may change between any two requests; the state of
 * clients, users and services is kept wherever it still applies.
 */
export class ActiveGatewayConfig {
  readonly options: ActiveConfigOptions;
  table: RouteTable<ResolvedRouteConfig | StaticPageRules> = new RouteTable([]);
  /** Logs the requests that are shed because a service is overloaded. */
  readonly shedLog: RateLimitedLog;
  readonly pages: StaticPageServer;
  users: UserAuthenticator | undefined;
  isTrusted: (address: string) => boolean = () => false;
  readonly #rates: RateLimitTable;
  readonly #loads = new Map<string, ServiceLoadTracker>();
  #limiters: ReadonlyMap<string, RateLimiter> = new Map();
  #auth = '';

  constructor(options: ActiveConfigOptions, rules: GatewayRules) {
    this.options = options;
    options.host.messages?.track('upstreams', () => notedUpstreamsOf(options.calls));
    this.#rates = new RateLimitTable(options.sharing.rates);
    this.pages = new StaticPageServer(options.log);
    this.shedLog = new RateLimitedLog(options.log, options.host.clock);
    this.adopt(rules);
  }

  adopt(rules: GatewayRules): void {
    const { calls, coordinator, keys, host, log, revocations, sharing } = this.options;
    calls.adopt(partOf(rules.upstreams, sharing.workers));
    for (const [name, service] of rules.services) {
      const known = this.#loads.get(name);
      const upstream = () =>
        name === gatewayCoordinatorServiceName ? coordinator.upstream : calls.upstream(name);
      if (known === undefined) this.#loads.set(name, new ServiceLoadTracker(upstream(), service));
      else known.adopt(service);
    }
    const auth = JSON.stringify(rules.auth) ?? '';
    if (auth !== this.#auth) {
      this.#auth = auth;
      this.users =
        rules.auth &&
        new UserAuthenticator(rules.auth, { keys, calls, log, clock: host.clock, revocations });
      if (rules.auth !== undefined) void revocations.follow();
    }
    this.#limiters = new Map(
      rules.routes.flatMap(({ rateLimit }) =>
        rateLimit === undefined ? [] : [[rateLimit.name, new RateLimiter(rateLimit, this.#rates)] as const],
      ),
    );
    this.isTrusted =
      rules.trustedPeers.length === 0 ? () => false : trustedPeerPredicate(rules.trustedPeers);
    this.pages.adopt(rules.pages);
    this.table = new RouteTable([...rules.routes, ...rules.pages]);
  }

  loadOf({ service }: ResolvedRouteConfig): ServiceLoadTracker {
    return must(this.#loads.get(service), 'load of a service with a route');
  }

  /** Counts a request to an instance, and logs an alert if its load is too high. */
  countSent(route: ResolvedRouteConfig, instance: Instance): void {
    const { host, log } = this.options;
    const exceeded = this.loadOf(route).exceeded(instance, host.clock.nowMs());
    if (exceeded === undefined) return;
    const place = `${route.service} [${authorityOf(instance)}]`;
    log.warn(`ALERT: Load on ${place} has exceeded ${exceeded} req/s`);
    const text = `logs an alert: {to} gets more than ${exceeded} requests a second`;
    host.messages?.add({ type: 'note', text, to: authorityOf(instance) });
  }

  /** Counts a client's request against a rate limit. */
  count(rate: RateLimitRules, client: ClientIdentity, fields: RequestHeaderLookup): RateLimitDecision {
    const { name, by } = rate;
    // The limiter may be missing, because a request that was being authenticated when the config changed
    // still uses the old rules.
    const limiter = this.#limiters.get(name) ?? new RateLimiter(rate, this.#rates);
    // This clock is monotonic and the same in all threads.
    return limiter.take(rateLimitKeyOf(by, client, fields), performance.timeOrigin + performance.now());
  }
}

/** Whether the route leads to a service rather than to static pages. */
export function isServiceRouteMatch(
  found: RouteMatch<ResolvedRouteConfig | StaticPageRules>,
): found is FoundRoute<ResolvedRouteConfig> {
  return found.kind === 'route' && 'service' in found.route;
}

type Policies = Readonly<Record<string, UpstreamPolicy>>;

/**
 * Divides the in-flight limits equally among the workers, which works because the kernel distributes
 * connections evenly.
 */
function partOf(policies: Policies, workers: number): Policies {
  if (workers === 1) return policies;
  return Object.fromEntries(
    Object.entries(policies).map(([name, policy]) => [
      name,
      { ...policy, inFlightMax: Math.ceil((policy.inFlightMax ?? workers) / workers) },
    ]),
  );
}
