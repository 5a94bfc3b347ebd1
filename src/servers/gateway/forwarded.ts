import { isIP } from 'node:net';
import { clientAddressHeader, readAddress } from '../../foundation/std/index.ts';
import { isHttpsClient } from '../../foundation/tls/index.ts';
import type { HttpHeadParser } from '../../network/http1/index.ts';
import type { ClientConnection } from './forward/client.ts';
import { gatewayHeaderCodes } from './forward/headers.ts';

/** The client, as services and rate limits see it. */
export interface ForwardedClientAddress {
  /** The client's address, as far as trusted proxies report it. */
  readonly address: string;
  /** Headers for the service, each line with its end. */
  readonly lines: string;
}

/**
 * The connections from a server that embeds the gateway, each with one request, for which that server's CORS
 * middleware has allowed the origin with credentials.
 */
export const socketsAllowedByHostCors: WeakSet<object> = new WeakSet();

/**
 * Forwarding headers count only from a trusted proxy, because any client can write them. `prefix` is what the
 * route stripped from the path.
 */
export function forwardedClientAddressOf(
  { address, reader, socket }: ClientConnection,
  isTrusted: (address: string) => boolean,
  prefix: string,
): ForwardedClientAddress {
  const forwardedValues = isTrusted(address) ? (name: string) => valuesOf(reader.head, name) : undefined;
  const origin = clientAddressFromProxyHeaders(
    address,
    reader.host,
    isHttpsClient(socket),
    isTrusted,
    forwardedValues,
  );
  const whole = (forwardedValues?.('x-forwarded-prefix')[0]?.replace(/\/$/, '') ?? '') + prefix;
  return whole === ''
    ? origin
    : { address: origin.address, lines: `${origin.lines}x-forwarded-prefix: ${whole}\r\n` };
}

/** `forwardedValues` returns the values of a trusted header. */
export function clientAddressFromProxyHeaders(
  address: string,
  ownHost: string | undefined,
  isSecure: boolean,
  isTrusted: (address: string) => boolean,
  forwardedValues?: (name: string) => readonly string[],
): ForwardedClientAddress {
  const host = ownHost === undefined ? '' : `x-forwarded-host: ${ownHost}\r\n`;
  const scheme = isSecure ? 'https' : 'http';
  if (forwardedValues === undefined) {
    return { address, lines: `x-forwarded-for: ${address}\r\nx-forwarded-proto: ${scheme}\r\n${host}` };
  }
  const before = forwardedValues('x-forwarded-for').join(', ');
  const client = clientAmongHops(before, isTrusted) ?? address;
  const way = before === '' ? address : `${before}, ${address}`;
  const protocol = outermostOf(forwardedValues('x-forwarded-proto'))?.toLowerCase() ?? scheme;
  const outerHost = outermostOf(forwardedValues('x-forwarded-host'));
  const hostLine = outerHost === undefined ? host : `x-forwarded-host: ${outerHost}\r\n`;
  const clientLine = `${clientAddressHeader}: ${client}\r\n`;
  return {
    address: client,
    lines: `x-forwarded-for: ${way}\r\nx-forwarded-proto: ${protocol}\r\n${hostLine}${clientLine}`,
  };
}

/**
 * Each proxy appends its peer to `X-Forwarded-For`, so the client is the last address that is not a trusted
 * proxy. The client may have written anything before it.
 */
function clientAmongHops(header: string, isTrusted: (address: string) => boolean): string | undefined {
  const hops = header.split(',').flatMap((hop) => withoutPort(hop.trim()) || []);
  // A range such as 0.0.0.0/0 includes the clients, so then only the last entry is known to be a proxy's
  // work.
  const trustsEveryone = isTrusted('0.0.0.0') || isTrusted('::');
  const untrusted = trustsEveryone ? undefined : hops.findLast((hop) => !isTrusted(hop));
  return untrusted ?? hops.at(-1);
}

/** Proxies that append to a header make a list such as `https, http`, whose first entry is the client's. */
const outermostOf = ([first]: readonly string[]): string | undefined =>
  first?.split(',', 1)[0]?.trim() || undefined;

/** Some load balancers add the client's port, which changes with every connection. */
const withoutPort = (hop: string): string => (isIP(hop) === 0 ? (readAddress(hop)?.host ?? hop) : hop);

function valuesOf(head: HttpHeadParser, name: string): string[] {
  const values: string[] = [];
  for (let index = 0; index < head.fieldCount; index++) {
    const code = head.codeAt(index);
    if (code !== gatewayHeaderCodes.forwarded && code !== gatewayHeaderCodes.forwardedFor) continue;
    if (head.nameAt(index) === name) values.push(head.valueAt(index));
  }
  return values;
}
