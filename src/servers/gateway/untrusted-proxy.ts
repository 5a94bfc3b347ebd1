import type { HttpHeadParser } from '../../network/http1/index.ts';
import type { ActiveGatewayConfig } from './active-config.ts';
import type { ClientConnection } from './forward/client.ts';
import { gatewayHeaderCodes } from './forward/headers.ts';

/**
 * Warns once of a peer that sends forwarding headers without being trusted, and returns the header line that
 * names it to the service. Any client can send such headers, so only the operator may decide to trust it.
 */
export function noteUntrustedProxy(
  { address, reader }: ClientConnection,
  config: ActiveGatewayConfig,
): string {
  if (!hasForwardingHeader(reader.head) || config.isTrusted(address)) return '';

  const { sharing, log } = config.options;
  const peer = address.replace(/^::ffff:/, '');
  const isFirst = Atomics.exchange(sharing.proxyWarning, 0, 1) === 0;
  if (isFirst) {
    const problem = `${peer} forwards requests but is not trusted, so all its clients count as one address.`;
    log.warn(`${problem} If it is your proxy, add it to HOLDFAST_TRUSTED_PEERS or to trustedPeers.`);
  }
  return `x-holdfast-untrusted-proxy: ${peer}\r\n`;
}

function hasForwardingHeader(head: HttpHeadParser): boolean {
  for (let index = 0; index < head.fieldCount; index++) {
    const code = head.codeAt(index);
    if (code === gatewayHeaderCodes.forwardedFor || code === gatewayHeaderCodes.forwarded) return true;
  }
  return false;
}
