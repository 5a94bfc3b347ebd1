import { once } from 'node:events';
import { connect } from 'node:net';
import { freePorts } from '../../measure/ports.ts';
import { requireProgram } from '../../measure/programs.ts';
import { storeRequestTimeoutMs } from './request.ts';
import { StoreServerCluster, type StoreServerSpec } from './store.ts';

/** Starts one Redis without replicas, which acknowledges a write once it is on disk. */
export async function startRedis(folder: string): Promise<StoreServerCluster> {
  requireProgram('redis-server', 'redis-server');
  const [port] = await freePorts(1);
  return StoreServerCluster.start('redis', folder, [member(port as number)]);
}

function member(port: number): StoreServerSpec {
  const read = (key: string): Promise<string | undefined> => ask(port, `GET ${key}`);
  return {
    address: `127.0.0.1:${port}`,
    command: (data) => ({
      program: 'redis-server',
      args: [
        ...['--bind', '127.0.0.1', '--port', String(port), '--dir', data],
        ...['--appendonly', 'yes', '--appendfsync', 'always', '--save', ''],
      ],
    }),
    isReady: async () => (await ask(port, 'PING')) === 'PONG',
    read,
  };
}

/** Sends one command on a new connection. Rejects while Redis is still loading its data. */
async function ask(port: number, command: string): Promise<string | undefined> {
  const socket = connect(port, '127.0.0.1').setTimeout(storeRequestTimeoutMs, () => socket.destroy());
  try {
    await once(socket, 'connect');
    socket.end(`${command}\r\nQUIT\r\n`);
    const reply = Buffer.concat(await socket.toArray()).toString();
    if (reply.startsWith('-')) throw new Error(reply);
    if (reply.startsWith('$-1')) return undefined;
    const lines = reply.split('\r\n');
    return reply.startsWith('$') ? lines[1] : lines[0]?.slice(1);
  } finally {
    socket.destroy();
  }
}
