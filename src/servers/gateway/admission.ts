import type { ActiveGatewayConfig } from './active-config.ts';
import type { ResolvedRouteConfig } from './config/index.ts';
import type { ClientIdentity, RequestHeaderLookup } from './core/client.ts';
import { rateLimitHeaderValue, rateLimitPolicyHeaderValue } from './core/rate-headers.ts';
import { type GatewayRefusal, serviceAtCapacityRefusal, tooManyRequestsRefusal } from './refusals.ts';

/**
 * Applies the rate limit and the service's concurrency limit to an authenticated request of any protocol.
 * Returns header lines for the response, or the refusal.
 */
export function admitGatewayRequest(
  activeConfig: ActiveGatewayConfig,
  route: ResolvedRouteConfig,
  client: ClientIdentity,
  fields: RequestHeaderLookup,
): string | GatewayRefusal {
  const lines = limit(activeConfig, route, client, fields);
  if (typeof lines !== 'string') return lines;
  const load = activeConfig.loadOf(route);
  return load.hasRoom(route.roomShare) ? lines : serviceAtCapacityRefusal(load.label);
}

function limit(
  activeConfig: ActiveGatewayConfig,
  { rateLimit }: ResolvedRouteConfig,
  client: ClientIdentity,
  fields: RequestHeaderLookup,
): string | GatewayRefusal {
  if (rateLimit === undefined) return '';
  const { name } = rateLimit;
  const decision = activeConfig.count(rateLimit, client, fields);
  // The rate-limit headers of the default limit are sent only to clients that exceed it.
  if (decision.isAllowed && name === 'default') return '';
  const policy = `ratelimit-policy: ${rateLimitPolicyHeaderValue(name, rateLimit)}\r\n`;
  const lines = `${policy}ratelimit: ${rateLimitHeaderValue(name, decision)}\r\n`;
  return decision.isAllowed ? lines : tooManyRequestsRefusal(decision.retryAfterS, lines);
}
