import { isIPv6 } from 'node:net';
import type { Address } from 'holdfast/host';
import { readAddress } from 'holdfast/std';

/** Describes the valid form, for error messages. */
export const addressFormatHint =
  'host:port, such as 10.0.0.1:8090: a host of letters, digits, ".", "-" and "_", or an IPv6 address in ' +
  'brackets, and a port from 1 to 65535';

const plain = /^(?:[\w.-]+|\[[\da-f:.]+\]):[1-9]\d*$/i;

/**
 * Parses a socket address from the environment or a request, or returns undefined. The address names a member
 * on all replicas and in their logs, so invisible or confusable characters are rejected.
 */
export function parseAddress(text: string): Address | undefined {
  const address = plain.test(text) ? readAddress(text) : undefined;
  const isWrong = text.startsWith('[') && !isIPv6(address?.host ?? '');
  return isWrong ? undefined : address;
}

/** The service name by which an instance in proxy mode calls the upstream instance that it forwards to. */
export const mainInstanceName = 'kvs-main';
