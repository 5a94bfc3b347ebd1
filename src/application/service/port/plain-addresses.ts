import type { Socket } from 'node:net';
import { unmappedAddress } from '../../../foundation/std/index.ts';

/**
 * Gives an IPv4 connection to a port on `::` its plain addresses, which Node reports as `::ffff:192.0.2.1`.
 * Logs, limits, headers and the service's own routes all read them from the socket.
 */
export function usePlainAddresses(socket: Socket): void {
  const { remoteAddress = '' } = socket;
  const plainRemoteAddress = unmappedAddress(remoteAddress);
  if (plainRemoteAddress === remoteAddress) return;

  Object.defineProperties(socket, {
    remoteAddress: { value: plainRemoteAddress },
    remoteFamily: { value: 'IPv4' },
    localAddress: { value: unmappedAddress(socket.localAddress ?? '') },
  });
}
