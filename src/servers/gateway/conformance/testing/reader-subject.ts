import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { HttpMessageCollector, type ParsedHttpMessage } from '../../../../network/http1/testing/index.ts';
import type { ReceivedRequest, ServerUnderTest } from './probe.ts';

const bodyBytesMax = 1024 * 1024;

/**
 * Starts a server that consists of the HTTP parser alone. It responds with what it parsed, or with the parse
 * error.
 */
export async function startParserOnlyServer(): Promise<ServerUnderTest> {
  const heard: ReceivedRequest[] = [];
  const server = createServer((socket) => serve(socket, heard)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    heard,
    async stop() {
      server.close();
      await once(server, 'close');
    },
  };
}

function serve(socket: Socket, heard: ReceivedRequest[]): void {
  const stream = new HttpMessageCollector();
  let answered = 0;
  let isLast = false;
  const answer = (status: number, body: string, hasBody = true): void => {
    const head = `HTTP/1.1 ${status} \r\nContent-Length: ${Buffer.byteLength(body, 'latin1')}\r\n`;
    socket.write(`${head}${isLast ? 'Connection: close\r\n' : ''}\r\n${hasBody ? body : ''}`, 'latin1');
    if (isLast) socket.end();
  };
  const refuse = (status: number, why: string): void => {
    isLast = true;
    answer(status, why);
  };
  const serveOne = ({ about, body }: ParsedHttpMessage): void => {
    const request = { method: String(about.method), target: String(about.target), body };
    heard.push(request);
    isLast = about.isKeptAlive === false;
    answer(200, JSON.stringify(request), request.method !== 'HEAD');
  };
  socket.on('error', () => socket.destroy());
  socket.on('data', (bytes: Buffer) => {
    // Keep reading until the client has closed, because a reset could discard the response.
    if (isLast) return;
    stream.take(bytes);
    while (!isLast && answered < stream.whole) serveOne(stream.messages[answered++] as ParsedHttpMessage);
    if (isLast) return;
    const { problem } = stream;
    if (problem !== undefined) refuse(problem.status, problem.message);
    else if (Number(stream.messages[answered]?.about.bodyLength) > bodyBytesMax) refuse(413, 'Too large.');
  });
}
