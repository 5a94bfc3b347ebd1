import { expect, it } from 'vitest';
import { connectRawClient, startGatewayForUpstreamPort, startHttpUpstream } from '../testing/stage.ts';

it('responds in order to thousands of pipelined requests', async () => {
  const { port } = await startHttpUpstream((request, response) => response.end(request.url));
  const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
  const count = 5_000;
  connection.write(
    `${'GET /x HTTP/1.1\r\nhost:a\r\n\r\n'.repeat(count)}GET /up/last HTTP/1.1\r\nhost:a\r\n\r\n`,
  );
  for (let number = 0; number < count; number++) expect((await connection.answer()).status).toBe(404);
  expect((await connection.answer()).body).toBe('/last');
});

it('stops forwarding pipelined requests while the client does not read the responses', async () => {
  let asked = 0;
  const { port } = await startHttpUpstream((_, response) => {
    asked += 1;
    response.setHeader('content-length', 15_000);
    response.end(Buffer.alloc(15_000, 'x'));
  });
  // A request that timed out would be sent again, and counted twice.
  const defaults = { timeoutMs: 180_000 };
  const connection = await connectRawClient(await startGatewayForUpstreamPort(port, { defaults }));
  connection.socket.pause();
  const count = 2_000;
  connection.write('GET /up HTTP/1.1\r\nhost:a\r\n\r\n'.repeat(count));
  let before = -1;
  const isStill = (): boolean => {
    const wasStill = asked === before && asked > 0;
    before = asked;
    return wasStill;
  };
  await expect.poll(isStill, { interval: 200 }).toBe(true);
  expect(asked).toBeLessThan(count);
  connection.socket.resume();
  await expect.poll(() => asked).toBe(count);
});

/** Sends a POST that has no route and ends with `body`, and pipelines a GET of `/up/next` behind it. */
async function sendRefusedPostThenGet(body) {
  const { port } = await startHttpUpstream((request, response) => response.end(request.url));
  const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
  connection.write(`POST /x HTTP/1.1\r\nhost:a\r\n${body}GET /up/next HTTP/1.1\r\nhost:a\r\n\r\n`);
  return connection;
}

it.each([
  ['a length', 'content-length: 26\r\n\r\nGET /up/inner HTTP/1.0\r\n\r\n'],
  ['chunks', 'transfer-encoding: chunked\r\n\r\n1a\r\nGET /up/inner HTTP/1.0\r\n\r\n\r\n0\r\n\r\n'],
])('keeps the connection of a refused request whose body has arrived with %s', async (_, body) => {
  const connection = await sendRefusedPostThenGet(body);

  expect((await connection.answer()).status).toBe(404);
  expect((await connection.answer()).body).toBe('/next');
});

it.each([
  ['incomplete', 'content-length: 100\r\n\r\n'],
  ['malformed', 'transfer-encoding: chunked\r\n\r\nzz\r\n'],
])('closes the connection of a refused request whose body is %s', async (_, body) => {
  const connection = await sendRefusedPostThenGet(body);

  expect((await connection.answer()).status).toBe(404);
  await expect.poll(() => connection.isEnded).toBe(true);
  expect(connection.unread).toBe('');
});
