// The stand-in for Docker Engine that bridge.ts starts in namespaces of its own. Its argument is its folder.

import { mkdirSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { dockerApiError } from './container.ts';
import { dockerApiRoutes } from './engine.ts';

const [folder = ''] = process.argv.slice(2);
const patterns = Object.entries(dockerApiRoutes).map(([route, handle]) => {
  return { pattern: new RegExp(`^${route.replace('*', '(.+)')}$`), handle };
});

async function dispatch(request: IncomingMessage, socket: Duplex): Promise<unknown> {
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://docker');
  const line = `${request.method} ${decodeURIComponent(pathname).replace(/^\/v[\d.]+/, '')}`;
  const body = JSON.parse((await text(request)) || 'null');
  for (const { pattern, handle } of patterns) {
    const [match, id = ''] = pattern.exec(line) ?? [];
    if (match !== undefined) return handle({ id, query: Object.fromEntries(searchParams), body, socket });
  }
  throw dockerApiError(501, `The stand-in for Docker Engine does not implement ${line}.`);
}

const server = createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, async (request, response) => {
  response.setHeader('api-version', '1.48').setHeader('content-type', 'application/json');
  // The headers are sent at once, because a client starts a container only after its wait request was
  // accepted.
  if (request.url?.includes('/wait')) response.flushHeaders();
  try {
    const result = await dispatch(request, request.socket);
    response.end(Buffer.isBuffer(result) ? result : JSON.stringify(result));
  } catch (error) {
    const { status = 500, message } = error as Error & { status?: number };
    response.statusCode = status;
    response.end(JSON.stringify({ message }));
  }
});
server.on('upgrade', (request, socket) => {
  const type = 'Content-Type: application/vnd.docker.multiplexed-stream';
  socket.on('error', () => {});
  socket.write(`HTTP/1.1 101 UPGRADED\r\n${type}\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n`);
  dispatch(request, socket).catch(() => socket.destroy());
});

mkdirSync(join(folder, 'root'));
server.listen(join(folder, 'api.sock'), () => process.stdout.write('ready\n'));
process.stdin.on('end', () => process.exit()).resume();
