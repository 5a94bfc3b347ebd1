import type { RateLimitDecision, RateLimitSettings } from './rate-limiter.ts';

/**
 * Reports a rate limit to the client, in the headers of draft-ietf-httpapi-ratelimit-headers-11. `name` is
 * the policy's name in both headers.
 */

/** `RateLimit-Policy`: the same for every response. */
export function rateLimitPolicyHeaderValue(name: string, { perS, burst }: RateLimitSettings): string {
  return `"${name}";q=${Math.floor(burst)};w=${Math.ceil(burst / perS)}`;
}

/** Returns the value of the `RateLimit` header. */
export function rateLimitHeaderValue(name: string, { remaining, resetS }: RateLimitDecision): string {
  return `"${name}";r=${remaining};t=${resetS}`;
}
