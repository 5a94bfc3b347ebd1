import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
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

/**
 * Reserves a port until this process ends, and returns false if a process has reserved it already.
 *
 * A chosen port looks free until its server has started, so another process could choose it too. The
 * reservation is the UDP port of the same number: it does not hinder a TCP server, and needs no clean-up.
 */
export async function reservePort(port: number): Promise<boolean> {
  const socket = createSocket('udp4').unref();
  try {
    await once(socket.bind({ address: '127.0.0.1', port, exclusive: true }), 'listening');
    return true;
  } catch (error) {
    socket.close();
    // Where UDP is forbidden, ports are chosen without reservations.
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
