import { once } from 'node:events';
import type { Socket } from 'node:net';
import { GatewayMemoryFixture, type MemoryUsage } from './gateway-memory.ts';

const part = Buffer.alloc(256 * 1024, 'x');

/** Uploads at full speed to an upstream that reads at a limited rate. */
export async function measureSlowUploadMemory(options: {
  readonly bodyBytes: number;
  readonly bytesPerS: number;
}): Promise<MemoryUsage> {
  const { bodyBytes, bytesPerS } = options;
  const memory = await GatewayMemoryFixture.start((socket) => takeSlowly(socket, bodyBytes, bytesPerS));
  try {
    await memory.warmUp();
    const socket = await memory.connect();
    const answered = once(socket, 'data') as Promise<[Buffer]>;
    socket.write(`POST /up/large HTTP/1.1\r\nHost: a\r\nContent-Length: ${bodyBytes}\r\n\r\n`);
    await Promise.race([answered, send(socket, bodyBytes)]);
    const [answer] = await answered;
    if (!answer.toString('latin1').startsWith('HTTP/1.1 200 ')) throw new Error(`Refused: ${answer}`);
    return memory.figures;
  } finally {
    await memory.stop();
  }
}

async function send(socket: Socket, bytes: number): Promise<void> {
  for (let left = bytes; left > 0; left -= part.length) {
    if (!socket.write(left < part.length ? part.subarray(0, left) : part)) await once(socket, 'drain');
  }
}

function takeSlowly(socket: Socket, bodyBytes: number, bytesPerS: number): void {
  const startedMs = performance.now();
  let left: number | undefined;
  socket.on('data', (bytes: Buffer) => {
    left ??= bodyBytes + bytes.indexOf('\r\n\r\n') + 4;
    left -= bytes.length;
    if (left === 0) socket.write('HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n');
    const aheadMs = (socket.bytesRead / bytesPerS) * 1_000 - (performance.now() - startedMs);
    if (aheadMs < 10) return;
    socket.pause();
    setTimeout(() => socket.resume(), aheadMs);
  });
}
