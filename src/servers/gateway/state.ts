import type { ConfigFileState, GatewayRules, RateRules, RouteRules } from './config/index.ts';

/** The response of GET `/_holdfast/gateway`: the active config and its source. */
export interface GatewayState {
  /** In the order in which they are written. */
  readonly routes: readonly RouteState[];
  /** Null where the config is no file: then it holds until the gateway ends. */
  readonly file: ConfigFileState | null;
}

/** A route with all that holds for it, defaults included. */
export interface RouteState
  extends Pick<
    RouteRules,
    'name' | 'service' | 'auth' | 'timeoutMs' | 'attemptTimeoutMs' | 'attemptsMax' | 'priority'
  > {
  /** Null: any number of requests. */
  readonly rateLimit: RateRules | null;
}

export function gatewayState(rules: GatewayRules, file: ConfigFileState | undefined): GatewayState {
  const routes = rules.routes.map((route): RouteState => {
    const { name, service, auth, timeoutMs, attemptTimeoutMs, attemptsMax, priority } = route;
    const terms = { timeoutMs, attemptTimeoutMs, attemptsMax, priority };
    return { name, service, auth, ...terms, rateLimit: route.rateLimit ?? null };
  });
  return { routes, file: file ?? null };
}
