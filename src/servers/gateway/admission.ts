import type { ActiveConfig } from './active-config.ts';
import type { RouteRules } from './config/index.ts';
import type { Client, RequestFields } from './core/client.ts';
import { rateLimitField, rateLimitPolicy } from './core/rate-headers.ts';
import { type Refusal, serviceAtCapacity, tooManyRequests } from './refusals.ts';

/**
 * Applies the rate limit and the service's concurrency limit to an authenticated request of any protocol.
 * Returns header lines for the response, or the refusal.
 */
export function admit(
  activeConfig: ActiveConfig,
  route: RouteRules,
  client: Client,
  fields: RequestFields,
): string | Refusal {
  const lines = limit(activeConfig, route, client, fields);
  if (typeof lines !== 'string') return lines;
  const load = activeConfig.loadOf(route);
  return load.hasRoom(route.roomShare) ? lines : serviceAtCapacity(load.label);
}

function limit(
  activeConfig: ActiveConfig,
  { rateLimit }: RouteRules,
  client: Client,
  fields: RequestFields,
): string | Refusal {
  if (rateLimit === undefined) return '';
  const { name } = rateLimit;
  const decision = activeConfig.count(rateLimit, client, fields);
  // The rate-limit headers of the default limit are sent only to clients that exceed it.
  if (decision.isAllowed && name === 'default') return '';
  const policy = `ratelimit-policy: ${rateLimitPolicy(name, rateLimit)}\r\n`;
  const lines = `${policy}ratelimit: ${rateLimitField(name, decision)}\r\n`;
  return decision.isAllowed ? lines : tooManyRequests(decision.retryAfterS, lines);
}
