import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { HoldfastError } from '../std/index.ts';

export interface FreePortOptions {
  readonly portMin?: number;
  readonly portMax?: number;
  /** A further condition that the port must meet. */
  readonly accepts?: (port: number) => boolean | Promise<boolean>;
}

const triesMax = 1_000;

/**
 * Returns a free loopback port. The default range is below the ephemeral range, so that a killed server finds
 * its port still free when it restarts. Throws `unavailable` if it finds none.
 */
export async function freePort(options: FreePortOptions = {}): Promise<number> {
  const { portMin = 20_000, portMax = 31_999, accepts = () => true } = options;

  for (let tries = 0; tries < triesMax; tries++) {
    const port = randomInt(portMin, portMax + 1);
    if ((await reservePort(port)) && (await accepts(port)) && (await isPortFree(port))) return port;
  }
  throw new HoldfastError('unavailable', `No port from ${portMin} to ${portMax} is free.`);
}

const reservedPorts = new Set<number>();

/**
 * Reserves a port until this process ends, and returns false if a process has reserved it already.
 *
 * A chosen port looks free until its server has started, so another process could choose it too. On Linux,
 * the reservation is an abstract socket that is named after the port: it occupies no port, and needs no
 * clean-up. Elsewhere, only this process knows its reservations.
 */
export async function reservePort(port: number): Promise<boolean> {
  if (reservedPorts.has(port)) return false;
  reservedPorts.add(port);
  if (process.platform !== 'linux') return true;

  try {
    const reservation = createServer((socket) => socket.destroy()).unref();
    await once(reservation.listen({ path: `\0holdfast-port-${port}`, exclusive: true }), 'listening');
    return true;
  } catch (error) {
    reservedPorts.delete(port);
    // Where such sockets are forbidden, ports are chosen without reservations.
    return (error as NodeJS.ErrnoException).code !== 'EADDRINUSE';
  }
}

/** Whether a server could listen on this loopback port now. */
export async function isPortFree(port: number): Promise<boolean> {
  const server = createServer().listen({ host: '127.0.0.1', port, exclusive: true });
  try {
    await once(server, 'listening');
  } catch {
    return false;
  }
  await once(server.close(), 'close');
  return true;
}
