import { expect, it } from 'vitest';
import { connectRawClient, startGatewayForUpstreamPort, startHttpUpstream } from '../testing/stage.ts';

it('does not send the next request as the unsent body of a request with an early response', async () => {
  const { port } = await startHttpUpstream((request, response) => response.end(request.url));
  const gateway = await startGatewayForUpstreamPort(port);
  const early = await connectRawClient(gateway);
  early.write('POST /up/early HTTP/1.1\r\nHost: test\r\nContent-Length: 400\r\n\r\n');
  expect((await early.answer()).body).toBe('/early');
  const next = await connectRawClient(gateway);
  expect((await next.send('GET', '/up/next').answer()).body).toBe('/next');
});
