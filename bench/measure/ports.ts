import { once } from 'node:events';
import { createServer, type Server } from 'node:net';

/** These are below Linux's ephemeral range, so that a restarted server finds its port free. */
const portMin = 20_000;
const portMax = 32_000;
const triesMax = 1_000;

/** Returns distinct free loopback ports. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const held = new Map<number, Server>();
  for (let tries = 0; held.size < count && tries < triesMax; tries++) {
    const port = portMin + Math.floor(Math.random() * (portMax - portMin));
    const server = await listening(port);
    if (server !== undefined) held.set(port, server);
  }
  await Promise.all([...held.values()].map((server) => once(server.close(), 'close')));
  if (held.size < count) throw new Error(`There are no ${count} free ports from ${portMin} to ${portMax}.`);
  return [...held.keys()];
}

async function listening(port: number): Promise<Server | undefined> {
  const server = createServer().listen(port, '127.0.0.1');
  // `once` rejects on `error`, which means that the port is in use.
  return once(server, 'listening').then(
    () => server,
    () => undefined,
  );
}
