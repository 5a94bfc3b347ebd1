import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { freePort, until } from 'holdfast/service/testing';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { KvsInstanceProcess } from '../testing/instance.ts';
import { limits } from '../testing/limits.ts';
import { KvsLoadClients } from './clients.ts';

let replica: KvsInstanceProcess;
let front: Server | undefined;

beforeAll(async () => {
  replica = await new KvsInstanceProcess(await freePort(), {}).start();
});
afterEach(() => void front?.close());
afterAll(() => replica?.kill());

/** Starts a proxy to the replica that drops the requests or responses that `loses` selects. */
async function lossyFront(
  loses: (method: string, url: string) => 'request' | 'answer' | false,
): Promise<string> {
  front = createServer(async (request, response) => {
    const { method = '', url = '' } = request;
    const body = JSON.parse(Buffer.concat(await request.toArray()).toString()) as object;
    const lost = loses(method, url);
    if (lost === 'request') return response.destroy();
    const { status, text } = await replica.ask(method, url, body);
    return lost === 'answer' ? response.destroy() : response.writeHead(status).end(text);
  });
  await once(front.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(front.address() as AddressInfo).port}`;
}

async function keysLeft(prefix: string): Promise<number> {
  return ((await replica.ask('GET', `/kvs?prefix=${prefix}`)).body.keys as readonly string[]).length;
}

it('cleanup deletes writes whose response was lost and retries failed deletes', async () => {
  const prefix = 'unanswered-';
  let deletes = 0;
  const address = await lossyFront((method) =>
    method === 'PUT' ? 'answer' : method === 'DELETE' && deletes++ < 20 && 'request',
  );
  const clients = new KvsLoadClients({ addresses: [address], sessions: 2, prefix }).start();
  await until(async () => (await keysLeft(prefix)) > 5, 'something is written');
  await clients.stop();
  await clients.clean();
  expect(await keysLeft(prefix)).toBe(0);
});

it('all sessions share one wait for a dead replica, and cleanup reports it', async () => {
  const away = `127.0.0.1:${await freePort()}`;
  // Waiting for these sessions one by one would take four minutes, which the test's timeout does not allow.
  const options = { addresses: [replica.address, away], sessions: 120, restMs: 200, settleMaxMs: 2_000 };
  const clients = new KvsLoadClients({ ...options, prefix: 'away-' }).start();
  const areServed = async (): Promise<boolean> => clients.sessions.every(({ answered }) => answered > 0);
  await until(areServed, 'all are served', limits.waitMs);
  await clients.stop();
  const [convergence, lost] = await clients.check();
  expect(convergence?.counterExample).toHaveLength(120);
  expect(convergence?.counterExample?.[0]).toBe(`${away} never caught up with what away-s0 saw.`);
  expect(lost?.notJudged).toMatch(/^Not every replica has caught up yet/);
  await expect(clients.clean()).rejects.toThrow(`${away} does not delete away-`);
  expect(await keysLeft('away-')).toBe(0);
});

it.each([
  [1, { counterExample: [] }],
  [Number.POSITIVE_INFINITY, { notJudged: expect.stringMatching(/did not report its contents/) }],
])('a key is not reported as lost when its read fails %d times', async (times, outcome) => {
  const prefix = `silent-${times}-`;
  let reads = 0;
  const address = await lossyFront(
    (method, url) => method === 'GET' && url.endsWith('s0.0') && reads++ < times && 'request',
  );
  const clients = new KvsLoadClients({
    addresses: [address],
    sessions: 1,
    prefix,
    settleMaxMs: 1_500,
  }).start();
  await clients.stop();
  expect((await clients.check())[1]).toEqual({ name: 'nothing-lost', ...outcome });
});
