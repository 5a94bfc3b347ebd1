import { once } from 'node:events';
import { createServer } from 'node:net';
import { limits } from './limits.ts';

const given = new Set<number>();

/**
 * Returns a free loopback port below the ephemeral range, so that a killed service finds its port still free
 * when it restarts.
 */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = limits.portMin + Math.floor(Math.random() * (limits.portMax - limits.portMin));
    if (given.has(port)) continue;
    const server = createServer().listen(port, '127.0.0.1');
    const isFree = await once(server, 'listening').then(
      () => true,
      () => false,
    );
    if (!isFree) continue;
    given.add(port);
    await once(server.close(), 'close');
    return port;
  }
}
