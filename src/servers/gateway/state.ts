import type { ConfigFileState, GatewayRules, RateLimitRules, ResolvedRouteConfig } from './config/index.ts';

/** The response of GET `/_holdfast/gateway`: the active config and its source. */
export interface GatewayState {
  /** The routes in config order. */
  readonly routes: readonly EffectiveRouteSettings[];
  /** Null if the config does not come from a file, and so never changes. */
  readonly file: ConfigFileState | null;
}

/** A route with its effective settings, including defaults. */
export interface EffectiveRouteSettings
  extends Pick<
    ResolvedRouteConfig,
    'name' | 'service' | 'auth' | 'timeoutMs' | 'attemptTimeoutMs' | 'attemptsMax' | 'priority'
  > {
  /** Null if the route has no rate limit. */
  readonly rateLimit: RateLimitRules | null;
}

export function gatewayState(rules: GatewayRules, file: ConfigFileState | undefined): GatewayState {
  const routes = rules.routes.map((route): EffectiveRouteSettings => {
    const { name, service, auth, timeoutMs, attemptTimeoutMs, attemptsMax, priority } = route;
    const terms = { timeoutMs, attemptTimeoutMs, attemptsMax, priority };
    return { name, service, auth, ...terms, rateLimit: route.rateLimit ?? null };
  });
  return { routes, file: file ?? null };
}
