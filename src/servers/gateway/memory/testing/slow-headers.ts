import { once } from 'node:events';
import { GatewayMemoryFixture, type MemoryUsage } from './gateway-memory.ts';

const everyMs = 200;
const begin = `GET /up HTTP/1.1\r\nHost: a\r\nX-Long: ${'x'.repeat(16 * 1024)}`;

/**
 * Runs clients whose headers never end: each sends half the size limit, then trickles more. Each must get an
 * error response and be disconnected.
 */
export async function measureSlowHeaderMemory(count: number): Promise<MemoryUsage> {
  const memory = await GatewayMemoryFixture.start((socket) => socket.destroy());
  try {
    await memory.warmUp();
    await Promise.all(
      Array.from({ length: count }, async () => {
        const socket = await memory.connect();
        socket.write(begin);
        const timer = setInterval(() => socket.write('x'), everyMs);
        const [answer] = (await once(socket, 'data')) as [Buffer];
        clearInterval(timer);
        if (!answer.toString('latin1').startsWith('HTTP/1.1 408 ')) throw new Error(`Not 408: ${answer}`);
        socket.destroy();
      }),
    );
    if (!(await memory.isAlive())) throw new Error('The gateway answers nobody else.');
    return memory.figures;
  } finally {
    await memory.stop();
  }
}
