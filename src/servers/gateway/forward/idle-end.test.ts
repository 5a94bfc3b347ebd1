import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { connectRawClient, startGatewayForUpstreamPort, startRawTcpUpstream } from '../testing/stage.ts';

it('never sends a POST on an idle connection that the service has closed', async () => {
  const sockets: Socket[] = [];
  const { port } = await startRawTcpUpstream((socket) => {
    sockets.push(socket);
    socket.on('data', () => socket.write('HTTP/1.1 200 \r\ncontent-length: 2\r\n\r\nok'));
    socket.on('end', () => socket.end());
  });
  const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
  for (let turn = 0; turn < 20; turn++) {
    await connection.send('GET', '/up').answer();
    sockets.at(-1)?.end();
    await nextTurn();
    expect((await connection.send('POST', '/up', [], 'x').answer()).status).toBe(200);
  }
});
