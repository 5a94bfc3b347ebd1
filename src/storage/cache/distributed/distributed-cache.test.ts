import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { nodeOutput } from '../../../foundation/host/testing/index.ts';
import { DistributedCache } from './distributed-cache.ts';
import { hashSlot } from './hash-slot.ts';
import type { Shard } from './shard.ts';
import { UnresponsiveNodeGuard } from './stall-guard.ts';

const { clock } = nodeHost({ faultsAllowed: false });
const options = { name: 'test', clock, ttlMs: 1_000 };

it('runs the example of the guide', async () => {
  const root = new URL('../../../../', import.meta.url);
  const guide = await readFile(new URL('docs/guides/cache.md', root), 'utf8');
  const [, code = '', output] = /```ts\n(.*?)```.*?```text\n(.*?)```/s.exec(guide) ?? [];
  const args = ['--input-type=module-typescript', '--eval', code];
  const stdout = await nodeOutput(args, { cwd: root, env: {} });
  expect(stdout).toBe(output);
});

it('expires entries, and does not cache an absent value or a failed load', async () => {
  let nowMs = 0;
  const cache = await DistributedCache.open({ ...options, clock: { ...clock, nowMs: () => nowMs } });
  expect(await cache.read('a', async () => undefined)).toBeUndefined();
  await expect(cache.read('a', () => Promise.reject(new Error('load')))).rejects.toThrow('load');
  expect(await cache.read('a', async () => 1)).toBe(1);
  expect(await cache.read('a', async () => 2)).toBe(1);
  nowMs = 1_000;
  expect(await cache.read('a', async () => 3)).toBe(3);
});

it('treats a failed shard, a corrupt entry and a failed check as misses', async () => {
  const shard: Shard = {
    get: async (key) => (key === 'down' ? Promise.reject(new Error('down')) : key),
    set: () => Promise.reject(new Error('down')),
  };
  const events: string[] = [];
  const cache = await DistributedCache.open({
    ...options,
    clock: { ...clock, nowMs: () => 0 },
    shards: new Map([['only', shard]]),
    isCurrent: () => Promise.reject(new Error('check')),
    observe: ({ type }) => events.push(type),
  });
  for (const key of ['down', '{', '1']) expect(await cache.read(key, async () => 'loaded')).toBe('loaded');
  expect(events).toEqual(['shard-failed', 'miss', 'miss', 'miss']);
});

it.each([new Date(0), new Set([1]), Number.NaN, 1n, [undefined], new URL('a://b')])(
  'rejects %o, which JSON would change, also while its shard is down',
  async (field) => {
    const down = () => Promise.reject(new Error('down'));
    for (const shards of [undefined, new Map([['only', { get: down, set: down }]])]) {
      const cache = await DistributedCache.open({ ...options, shards });

      await expect(cache.set('a', { field })).rejects.toThrow('The cache test cannot store the field');
      await expect(cache.read('a', async () => ({ field }))).rejects.toThrow('JSON would change it');
      expect(await cache.get('a')).toBeUndefined();
    }
  },
);

it('returns the same on a miss as on a hit, for a row without a prototype', async () => {
  const cache = await DistributedCache.open({ ...options, ttlMs: 600_000 });
  const load = async () => Object.assign(Object.create(null), { name: 'a\0', note: undefined });

  expect(await cache.read('a', load)).toStrictEqual({ name: 'a\0' });
  expect(await cache.get('a')).toStrictEqual({ name: 'a\0' });
});

it('refuses bad options without showing a password', async () => {
  const redis = 'redis://127.0.0.1,http://user:secret@127.0.0.1';
  await expect(DistributedCache.open({ ...options, redis })).rejects.toThrow(/^A cache takes(?!.*secret)/);
  await expect(DistributedCache.open({ ...options, ttlMs: 0.5 })).rejects.toThrow('not 0.5');
});

it('sends nothing to a node whose response is overdue, until that response arrives', async () => {
  const guard = new UnresponsiveNodeGuard('node', clock, 1);
  const response = Promise.withResolvers<number>();
  await expect(guard.run(() => response.promise)).rejects.toThrow('within 1 ms');
  await expect(guard.run(async () => 1)).rejects.toThrow('not responding');
  response.resolve(0);
  await response.promise;
  expect(await guard.run(async () => 1)).toBe(1);
});

it('computes slots as the Redis Cluster specification does', () => {
  expect(hashSlot('123456789')).toBe(0x31c3);
  expect(hashSlot('a{123456789}{b}')).toBe(0x31c3);
  expect(hashSlot('a{}{123456789}')).not.toBe(0x31c3);
});
