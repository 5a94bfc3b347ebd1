import { BlockList, isIP } from 'node:net';

/** All loopback addresses, including IPv4-mapped IPv6 ones. */
const loopback = new BlockList();
loopback.addSubnet('127.0.0.0', 8, 'ipv4');
loopback.addAddress('::1', 'ipv6');

/** Takes a canonical host. `localhost` is the only name accepted, and no resolver is queried. */
export function isLoopbackHost(host: string): boolean {
  return host === 'localhost' || isHostInList(loopback, host);
}

export function isHostInList(list: BlockList, host: string): boolean {
  const version = isIP(host);
  return version !== 0 && list.check(host, version === 4 ? 'ipv4' : 'ipv6');
}

/** A DNS label. Underscores are allowed too, because container names have them. */
const label = '[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?';
const hostName = new RegExp(`^(?=.{1,253}$)${label}(?:\\.${label})*\\.?$`);

/**
 * Returns the canonical spelling of a host: `127.1`, `0x7f000001` and `127.0.0.1` are one address, and names
 * are lower-case. Returns undefined if the text has a scheme, a path, a user or a zone id.
 */
export function canonicalHost(text: string): string | undefined {
  const isV6 = text.includes(':');
  if (!/^[A-Za-z0-9._:-]+$/.test(text)) return undefined;
  const address = isV6 ? `http://[${text}]` : `http://${text}`;
  if (!URL.canParse(address)) return undefined;
  const { hostname } = new URL(address);
  if (isV6) return hostname.slice(1, -1);
  return hostName.test(hostname) ? hostname : undefined;
}

/** Whether the host is a wildcard address, which cannot be used to reach an instance. */
export function isWildcardAddress(host: string): boolean {
  return host === '0.0.0.0' || host === '::' || host === '::ffff:0:0';
}
