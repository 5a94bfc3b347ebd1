import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as textOf } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { OtlpEndpoint } from './endpoint.ts';

it('sends each body intact when concurrent requests use pooled buffers', async () => {
  const got: string[] = [];
  const waiting: ServerResponse[] = [];
  // The server responds only once two requests have arrived, so that both are in flight together.
  const server = createServer(async (request, response) => {
    got.push(await textOf(request));
    if (waiting.push(response) === 2) for (const each of waiting.splice(0)) each.end('{}');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const endpoint = new OtlpEndpoint({
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    headers: {},
  });
  const large = 'ü'.repeat(limits.requestBytesKeptMax / 2);
  const bodies = [['["', 'long '.repeat(1_000), '"]'], ['"€"'], ['"short"'], ['"', large, '"']];
  for (const pair of [bodies.slice(0, 2), bodies.slice(2)]) {
    const sent = await Promise.all(pair.map((pieces) => endpoint.post(pieces)));
    expect(sent).toEqual([{ outcome: 'taken' }, { outcome: 'taken' }]);
  }
  expect(got.sort()).toEqual(bodies.map((pieces) => pieces.join('')).sort());
  await endpoint.close();
  server.close();
});
