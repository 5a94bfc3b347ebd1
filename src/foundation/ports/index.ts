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
 * The ports already returned. A port looks free until its server starts, so without this it could be returned
 * twice.
 */
const returnedPorts = new Set<number>();

/**
 * Returns a free loopback port. The default range is below the ephemeral range, so that a killed server finds
 * its port still free when it restarts. Throws `unavailable` if it finds none.
 */
export async function freePort(options: FreePortOptions = {}): Promise<number> {
  const { portMin = 20_000, portMax = 31_999, accepts = () => true } = options;

  for (let tries = 0; tries < triesMax; tries++) {
    const port = randomInt(portMin, portMax + 1);
    if (returnedPorts.has(port)) continue;

    returnedPorts.add(port);
    if ((await accepts(port)) && (await isPortFree(port))) return port;
    returnedPorts.delete(port);
  }
  throw new HoldfastError('unavailable', `No port from ${portMin} to ${portMax} is free.`);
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
