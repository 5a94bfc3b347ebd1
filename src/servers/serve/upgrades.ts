/**
 * Node hands every request with `Connection: Upgrade` to a server's `upgrade` listener, past the server's
 * middleware. So neither that request nor a later one on its connection may get an ordinary response there.
 */
import type { IncomingMessage, Server } from 'node:http';
import type { Socket } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import type { MemorySocket } from '../../foundation/local-sockets/index.ts';
import { ignore } from '../../foundation/std/index.ts';
import { refuseUpgrade } from './tunnel-endpoint.ts';

const { request: sendRequest, ServerResponse } = process.getBuiltinModule('node:http');

/** Sends only the handshake to the gateway, and joins the two connections if the protocol is switched. */
export function relayHandshake(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  gateway: MemorySocket,
): void {
  const handshake = sendRequest({
    path: request.url,
    headers: request.rawHeaders,
    setHost: false,
    maxHeaderSize: 64 * 1024,
    createConnection: () => gateway.asSocket,
  });

  handshake.on('upgrade', ({ rawHeaders }, connection, firstBytes) => {
    const lines = pairsOf(rawHeaders).map(([name, value]) => `${name}: ${value}\r\n`);
    socket.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`, 'latin1');
    socket.write(firstBytes);
    connection.write(head);
    pipeline(socket, connection, socket, ignore);
  });
  handshake.on('response', (received) => {
    const { statusCode = 502, rawHeaders } = received;
    if (statusCode < 300) return refuseUpgrade(socket, '400 Bad Request');

    const headers = pairsOf(rawHeaders).filter(([name]) => name.toLowerCase() !== 'connection');
    pipeline(received, lastResponseOn(request, socket).writeHead(statusCode, headers.flat()), ignore);
  });
  handshake.on('error', () => socket.destroy());
  socket.once('close', () => handshake.destroy());
  handshake.end();
}

/** Gives the request back to its server as an ordinary one. A server may ignore `Upgrade` (RFC 9110, 7.8). */
export function ignoreUpgrade(request: IncomingMessage, socket: Duplex): void {
  const { server } = request.socket as Socket & { readonly server?: Server };
  // Older versions of Node leave the body on the connection, where the server's handlers cannot read it.
  const lacksBody = declaresBody(request) && request.complete && request.readableLength === 0;

  if (server === undefined || lacksBody) refuseUpgrade(socket, '400 Bad Request');
  else server.emit('request', request, lastResponseOn(request, socket));
}

function lastResponseOn(request: IncomingMessage, socket: Duplex): InstanceType<typeof ServerResponse> {
  const response = new ServerResponse(request);
  response.shouldKeepAlive = false;
  response.assignSocket(socket as Socket);

  // The server has let go of the connection, so it neither resumes a large response nor closes it.
  socket.on('drain', () => response.emit('drain'));
  response.once('finish', () => socket.end(() => socket.destroy()));
  return response;
}

export const declaresBody = ({ headers }: IncomingMessage): boolean =>
  headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > 0;

export function pairsOf(rawHeaders: readonly string[]): [string, string][] {
  return rawHeaders.flatMap((name, index) =>
    index % 2 === 0 ? [[name, rawHeaders[index + 1] ?? '']] : [],
  );
}
