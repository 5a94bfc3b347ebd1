import { afterEach, expect, it } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { keyHeader } from '../../../foundation/std/index.ts';
import { defineService, type RunningService, startService } from '../index.ts';

let service: RunningService;
/** The writes that the handler has executed. */
let written: unknown[];

afterEach(() => service.drain(0));

async function start(how: string): Promise<void> {
  written = [];
  const definition = defineService({
    name: 'broken',
    http(app, { env }) {
      // A service may compare the bug's name, so a deprecated name must reach it unchanged.
      expect(env.broken).toBe(how);
      app.get('/count', () => ({ count: written.length }));
      app.post('/items', ({ body }) => {
        written.push(body);
        return { number: written.length };
      });
    },
  });
  const env = {
    HOLDFAST_REGISTRY: 'none',
    HOLDFAST_FAULTS: 'on',
    HOLDFAST_BREAK: how,
    LOG_LEVEL: 'silent',
  };
  service = await startService(definition, { host: nodeHost({ faultsAllowed: true }), env });
}

async function post(count: number, headers = {}): Promise<number[]> {
  const numbers: number[] = [];
  for (let sent = 0; sent < count; sent++) {
    const answer = await fetch(`${service.address}/items`, { method: 'POST', body: `${sent}`, headers });
    expect(answer.status).toBe(200);
    numbers.push(((await answer.json()) as { number: number }).number);
  }
  return numbers;
}

it('lost-write acknowledges some writes without executing them', async () => {
  await start('lost-write');
  const numbers = await post(60);
  expect(written).toHaveLength(57);
  expect(new Set(numbers).size).toBe(57);
});

it('double-write executes some requests twice', async () => {
  await start('double-write');
  await post(60);
  expect(written.length).toBeGreaterThanOrEqual(62);
  expect(written.filter((each) => each === 19)).toHaveLength(2);
});

it('stale-read returns an old response for some reads', async () => {
  await start('stale-read');
  // Reads of many other URLs must not prevent the stale responses.
  const others = Array.from({ length: 1_200 }, (_, other) => fetch(`${service.address}/count?${other}`));
  for (const answer of await Promise.all(others)) await answer.body?.cancel();
  const counts: unknown[] = [];
  for (let round = 0; round < 40; round++) {
    counts.push(await (await fetch(`${service.address}/count`)).json());
    await post(1);
  }
  expect(counts.filter((each, round) => (each as { count: number }).count !== round)).toEqual(
    Array(13).fill({ count: 0 }),
  );
});

it('spares requests that carry the cluster key', async () => {
  await start('lost-write');
  await post(60, { [keyHeader]: 'any' });
  expect(written).toHaveLength(60);
});
