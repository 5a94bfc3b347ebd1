import { setTimeout as after } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { connectRawClient, startGatewayForUpstreamPort, startHttpUpstream } from '../testing/stage.ts';

it('delivers the whole last response to a late reader before closing', async () => {
  const { port } = await startHttpUpstream(({ url }, response) => {
    const size = Number(url?.slice(1));
    response.setHeader('content-length', size);
    response.end(Buffer.alloc(size, 'x'));
  });
  const service = await startGatewayForUpstreamPort(port);
  // For one of these sizes, the kernel's buffers hold all but the end of the response.
  const sizes = Array.from({ length: 40 }, (_, number) => 2_000_000 + number * 96_000);
  const connections = await Promise.all(sizes.map(() => connectRawClient(service)));
  for (const [index, connection] of connections.entries()) {
    connection.socket.pause();
    connection.send('GET', `/up/${sizes[index]}`, ['Connection: close']);
  }
  // This is longer than the gateway keeps a closing connection.
  await after(2_000);
  for (const [index, connection] of connections.entries()) {
    connection.socket.resume();
    expect((await connection.answer()).body.length).toBe(sizes[index]);
  }
});
