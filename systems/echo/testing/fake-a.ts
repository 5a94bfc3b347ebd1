import { once } from 'node:events';
import * as http2 from 'node:http2';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';

/** A server that stands in for service A and misbehaves. */
export interface FakeEchoServiceA {
  readonly address: string;
  close(): void;
}

async function listening(server: Server): Promise<FakeEchoServiceA> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.on('error', () => {});
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: () => {
      for (const socket of sockets) socket.destroy();
      server.close();
    },
  };
}

/** Starts a server that responds to the first bytes of a request with `bytes` and closes the connection. */
export function startCannedResponseServer(bytes: string): Promise<FakeEchoServiceA> {
  return listening(createServer((socket) => socket.once('data', () => socket.end(bytes))));
}

/** Starts an HTTP/2 server that passes every request to the given handler. */
export function startHttp2Server(
  answer: (stream: http2.ServerHttp2Stream) => void,
): Promise<FakeEchoServiceA> {
  const server = http2.createServer();
  server.on('stream', (stream: http2.ServerHttp2Stream) => {
    stream.on('error', () => {});
    answer(stream);
  });
  return listening(server as unknown as Server);
}
