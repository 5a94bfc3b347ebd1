// Sends orders at a fixed rate, whatever the shop does. It does little work for each request, because it
// shares the cores with the shop. Arguments: the port, orders a second, and seconds.

import { randomUUID } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { setTimeout } from 'node:timers/promises';

export interface ShopOverloadBenchResult {
  readonly sentCount: number;
  /** From the first request to the last response. */
  readonly seconds: number;
  readonly countByStatus: Readonly<Record<string, number>>;
}

const [port = 0, perS = 0, seconds = 0] = process.argv.slice(2).map(Number);
const connectionsMax = 4_000;
const responseWaitMs = 10_000;

const countByStatus: Record<string, number> = {};
const idle: Socket[] = [];
const busy = new Set<Socket>();
let lastResponseMs = 0;

function count(outcome: string): void {
  countByStatus[outcome] = (countByStatus[outcome] ?? 0) + 1;
  lastResponseMs = performance.now();
}

/** Every response is small and arrives in one piece. */
function open(): Socket {
  const socket = connect({ host: '127.0.0.1', port, noDelay: true });
  socket.on('data', (bytes: Buffer) => {
    if (!busy.delete(socket)) return;
    count(bytes.toString('latin1', 9, 12));
    idle.push(socket);
  });
  socket.on('error', () => {});
  socket.on('close', () => busy.delete(socket) && count('lost'));
  return socket;
}

function order(): void {
  let socket = idle.pop();
  while (socket?.destroyed) socket = idle.pop();
  socket ??= open();
  busy.add(socket);

  const id = randomUUID();
  const body = `{"id":"${id}","email":"${id}@example.com","cents":250,"item":"${id}"}`;
  const headers = `host: shop\r\ncontent-type: application/json\r\ncontent-length: ${body.length}`;
  socket.write(`POST /orders HTTP/1.1\r\n${headers}\r\n\r\n${body}`);
}

const startMs = performance.now();
let sentCount = 0;
for (let elapsedMs = 0; elapsedMs < 1_000 * seconds; elapsedMs = performance.now() - startMs) {
  for (; sentCount < (perS * elapsedMs) / 1_000 && busy.size < connectionsMax; sentCount++) order();
  await setTimeout(5);
}

const waitEndMs = performance.now() + responseWaitMs;
while (busy.size > 0 && performance.now() < waitEndMs) await setTimeout(20);

const result: ShopOverloadBenchResult = {
  sentCount,
  seconds: (lastResponseMs - startMs) / 1_000,
  countByStatus,
};
process.stdout.write(JSON.stringify(result), () => process.exit());
