import { once } from 'node:events';
import type { Socket } from 'node:net';
import { GatewayMemoryFixture, type MemoryUsage } from './gateway-memory.ts';

const part = Buffer.alloc(64 * 1024, 'x');

/** Runs clients that read a large response in small parts. At the end, one client reads all of it. */
export async function measureSlowReaderMemory(options: {
  readonly clients: number;
  readonly answerBytes: number;
  /** The number of parts that each client reads. */
  readonly parts: number;
}): Promise<MemoryUsage> {
  const { clients, answerBytes, parts } = options;
  const memory = await GatewayMemoryFixture.start((socket) => {
    socket.on('data', () => sendAnswer(socket, answerBytes));
  });
  try {
    await memory.warmUp();
    const readers = await Promise.all(Array.from({ length: clients }, () => ask(memory)));
    for (let at = 0; at < parts; at++) {
      await Promise.all(
        readers.map(async (socket) => {
          socket.resume();
          await once(socket, 'data');
          socket.pause();
        }),
      );
    }
    const [reader] = readers as [Socket];
    let taken = reader.bytesRead;
    reader.on('data', (bytes) => {
      taken += bytes.length;
      if (taken > answerBytes) reader.emit('whole');
    });
    reader.resume();
    await once(reader, 'whole');
    if (!(await memory.isAlive())) throw new Error('The gateway answers nobody else.');
    return memory.figures;
  } finally {
    await memory.stop();
  }
}

async function ask(memory: GatewayMemoryFixture): Promise<Socket> {
  const socket = await memory.connect();
  socket.write('GET /up/large HTTP/1.1\r\nHost: a\r\n\r\n');
  const [answer] = (await once(socket, 'data')) as [Buffer];
  socket.pause();
  if (!answer.toString('latin1').startsWith('HTTP/1.1 200 ')) throw new Error(`Refused: ${answer}`);
  return socket;
}

function sendAnswer(socket: Socket, bytes: number): void {
  socket.write(`HTTP/1.1 200 OK\r\nContent-Length: ${bytes}\r\n\r\n`);
  let left = bytes;
  const more = (): void => {
    while (left > 0) {
      const next = left < part.length ? part.subarray(0, left) : part;
      left -= next.length;
      if (!socket.write(next)) {
        socket.once('drain', more);
        return;
      }
    }
  };
  more();
}
