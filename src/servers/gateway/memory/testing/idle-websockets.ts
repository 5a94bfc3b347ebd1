import { once } from 'node:events';
import type { Socket } from 'node:net';
import { GatewayMemoryFixture, type MemoryUsage } from './gateway-memory.ts';

/** The number of WebSockets that are opened concurrently. */
const atOnce = 100;
const ask =
  'GET /up/chat HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n' +
  'Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n';
const accept = 'HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n';
/** An unmasked text frame, so that the upstream can send it too. */
const frame = Buffer.from([0x81, 2, 0x68, 0x69]);

/** Holds idle WebSockets open, and checks at the end that each still works. */
export async function measureIdleWebSocketMemory(count: number): Promise<MemoryUsage> {
  const memory = await GatewayMemoryFixture.start((socket) => {
    socket.once('data', () => {
      socket.write(accept);
      socket.on('data', (bytes) => socket.write(bytes));
    });
  });
  try {
    await memory.warmUp();
    const sockets: Socket[] = [];
    while (sockets.length < count) {
      sockets.push(...(await Promise.all(Array.from({ length: atOnce }, () => open(memory)))));
    }
    for (let at = 0; at < count; at += atOnce) {
      await Promise.all(
        sockets.slice(at, at + atOnce).map(async (socket) => {
          socket.write(frame);
          const [echo] = (await once(socket, 'data')) as [Buffer];
          if (!echo.equals(frame)) throw new Error(`A frame came back as ${echo.toString('hex')}.`);
        }),
      );
    }
    return memory.figures;
  } finally {
    await memory.stop();
  }
}

async function open(memory: GatewayMemoryFixture): Promise<Socket> {
  const socket = await memory.connect();
  socket.write(ask);
  const [answer] = (await once(socket, 'data')) as [Buffer];
  if (!answer.toString('latin1').startsWith('HTTP/1.1 101 ')) throw new Error(`Refused: ${answer}`);
  return socket;
}
