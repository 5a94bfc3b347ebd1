import { expect, it } from 'vitest';
import { connectRawClient, startGatewayForUpstreamPort, startHttpUpstream } from './testing/stage.ts';

it("returns 404 for a service's internal /_holdfast endpoints, however they are encoded", async () => {
  const { port } = await startHttpUpstream((request, response) => response.end(request.url));
  const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
  for (const path of ['/_holdfast/faults', '/%5fholdfast/faults?x', '/a/../_holdfast/faults']) {
    expect((await connection.send('GET', `/up${path}`).answer()).status).toBe(404);
  }
  expect((await connection.send('GET', '/up/holdfast/faults').answer()).status).toBe(200);
});
