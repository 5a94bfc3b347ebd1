import type { HashBy, RateLimit } from '../../../operations/topology/index.ts';

/** The client identity for rate limits and hashing. */
export interface ClientIdentity {
  /** The address in the form that `addressKey` returns. */
  readonly address: string;
  readonly user: string | undefined;
}

/** The headers of a request, whichever protocol it came by. Names are in lower case. */
export interface RequestHeaderLookup {
  valueOf(name: string): string | undefined;
}

/** Requests with the same key share a rate limit. The key of a user or header never equals an address. */
export function rateLimitKeyOf(
  by: NonNullable<RateLimit['by']>,
  { address, user }: ClientIdentity,
  fields: RequestHeaderLookup,
): string {
  if (by === 'address') return address;
  const name = by === 'user' ? user : fields.valueOf(by.header.toLowerCase());
  return name === undefined ? address : `=${name}`;
}

/** Requests with the same key go to the same instance. `params` are the route's path parameters. */
export function loadBalancerHashKeyOf(
  by: HashBy | undefined,
  { address, user = address }: ClientIdentity,
  fields: RequestHeaderLookup,
  params?: Readonly<Record<string, string>>,
): string | undefined {
  if (by === undefined) return undefined;
  if (typeof by === 'string') return by === 'user' ? user : address;
  return 'param' in by ? params?.[by.param] : fields.valueOf(by.header.toLowerCase());
}
