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
 * Forwarding headers count only from a trusted proxy, because any client can write them. `prefix` is what the
 * route stripped from the path.
 */
export function forwardedClientAddressOf(
  { address, reader, socket }: ClientConnection,
  isTrusted: boolean,
  prefix: string,
): ForwardedClientAddress {
  const forwardedValues = isTrusted ? (name: string) => valuesOf(reader.head, name) : undefined;
  const origin = clientAddressFromProxyHeaders(
    address,
    reader.host,
    isHttpsClient(socket),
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
  forwardedValues?: (name: string) => readonly string[],
): ForwardedClientAddress {
  const host = ownHost === undefined ? '' : `x-forwarded-host: ${ownHost}\r\n`;
  const scheme = isSecure ? 'https' : 'http';
  if (forwardedValues === undefined) {
    return { address, lines: `x-forwarded-for: ${address}\r\nx-forwarded-proto: ${scheme}\r\n${host}` };
  }
  const before = forwardedValues('x-forwarded-for').join(', ');
  const client = before.split(',').at(-1)?.trim();
  const way = before === '' ? address : `${before}, ${address}`;
  const [protocol = scheme] = forwardedValues('x-forwarded-proto');
  const [outerHost] = forwardedValues('x-forwarded-host');
  const hostLine = outerHost === undefined ? host : `x-forwarded-host: ${outerHost}\r\n`;
  return {
    address: client || address,
    lines: `x-forwarded-for: ${way}\r\nx-forwarded-proto: ${protocol}\r\n${hostLine}`,
  };
}

function valuesOf(head: HttpHeadParser, name: string): string[] {
  const values: string[] = [];
  for (let index = 0; index < head.fieldCount; index++) {
    const code = head.codeAt(index);
    if (code !== gatewayHeaderCodes.forwarded && code !== gatewayHeaderCodes.forwardedFor) continue;
    if (head.nameAt(index) === name) values.push(head.valueAt(index));
  }
  return values;
}
