import { once } from 'node:events';
import { type AddressInfo, connect, type Server } from 'node:net';
import { HoldfastError } from '../../../foundation/std/index.ts';

/**
 * Listens and returns the port number. Port 0 picks a free port. Throws `failed_precondition` with a message
 * that says how to fix the problem.
 */
export async function listenOnPort(
  server: Server,
  place: {
    readonly host: string;
    readonly port: number;
    readonly reusePort?: boolean | undefined;
    readonly backlog: number;
  },
): Promise<number> {
  const { host, port, reusePort = false, backlog } = place;
  try {
    // Without a host, Node listens on `::`, or on 0.0.0.0 if the machine has no IPv6.
    server.listen({ host: host === '::' ? undefined : host, port, reusePort, backlog });
    await once(server, 'listening');
  } catch (cause) {
    throw new HoldfastError('failed_precondition', whyNot(cause, host, port), { cause });
  }
  return (server.address() as AddressInfo).port;
}

/**
 * Throws as `listenOnPort` would if the port is in use. It does not listen on the port even briefly, because
 * a caller could connect and mistake that listener for the service.
 */
export async function checkPortIsFree(host: string, port: number, withinMs: number): Promise<void> {
  const isTaken = await new Promise<boolean>((resolve) => {
    const socket = connect({ host: reachableHostOf(host), port, timeout: withinMs });
    const settle = (hasResponse: boolean): void => {
      resolve(hasResponse);
      socket.destroy();
    };
    // If nothing listens on the port, TCP may connect the socket to itself, which does not mean that the port
    // is in use.
    socket.once('connect', () => settle(socket.localPort !== port));
    socket.once('timeout', () => settle(false));
    socket.on('error', () => settle(false));
  });
  if (isTaken) throw new HoldfastError('failed_precondition', whyNot({ code: 'EADDRINUSE' }, host, port));
}

/** Returns where this machine reaches a port on `host`. `::` includes IPv4, and IPv6 may be disabled. */
export function reachableHostOf(host: string): string {
  return host === '::' ? '127.0.0.1' : host;
}

/** Returns a base URL such as `http://127.0.0.1:8080`. An IPv6 address is put in brackets. */
export function httpBaseUrlOf(host: string, port: number): string {
  return host.includes(':') ? `http://[${host}]:${port}` : `http://${host}:${port}`;
}

function whyNot(cause: unknown, host: string, port: number): string {
  const where = `${host}:${port}`;
  const texts: Readonly<Record<string, string>> = {
    EADDRINUSE: `Port ${port} is already in use: another process listens on ${where}. Stop it, or set PORT.`,
    EACCES: `Port ${port} is not allowed to this user: choose one above 1023 with PORT.`,
    EADDRNOTAVAIL: `${host} is not an address of this machine: set HOST to one that is.`,
    ENOTSUP:
      `Port ${port} cannot be shared: this system, like macOS and Windows, does not spread connections ` +
      'over several listeners. Set HOLDFAST_WORKERS=1 and HOLDFAST_SHARE_PORT=off, or run on Linux.',
    ENOTFOUND: `${host} is not a known host name: set HOST to an address of this machine.`,
  };
  const { code = '' } = cause as NodeJS.ErrnoException;
  return texts[code] ?? `The service cannot listen on ${where}.`;
}

export function assertHostNotSimulated({
  isSimulated,
}: {
  readonly isSimulated?: boolean | undefined;
}): void {
  if (isSimulated !== true) return;
  const text =
    'startService opens a real socket: on a simulated host, use simulate() of holdfast/simulate.';
  throw new HoldfastError('failed_precondition', text);
}
