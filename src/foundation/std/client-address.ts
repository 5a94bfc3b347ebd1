import { clientAddressHeader } from './headers.ts';

/** A server that listens on IPv6 reports an IPv4 peer as `::ffff:192.0.2.1`. */
export const unmappedAddress = (address: string): string => address.replace(/^::ffff:(?=\d+\.)/, '');

/** Reads the client's address from the headers of a request that is known to come from a gateway. */
export function clientAddressFromGateway(
  headers: Readonly<Record<string, string | string[] | undefined>>,
): string | undefined {
  const behindProxies = headers[clientAddressHeader];
  if (typeof behindProxies === 'string') return unmappedAddress(behindProxies);

  // The last address is the peer that connected to the gateway.
  const client = String(headers['x-forwarded-for'] ?? '')
    .split(',')
    .at(-1)
    ?.trim();
  return client ? unmappedAddress(client) : undefined;
}
