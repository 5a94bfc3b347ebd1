import { randomBytes } from 'node:crypto';
import { createClient } from 'redis';
import { RedisStore, redisAddress } from '../../../network/registry/index.ts';
import { testHost } from './registry-under-test.ts';

/** The Redis that tests use. */
export const redisPort = 6379;
export const redisUrl = `redis://127.0.0.1:${redisPort}`;

/** Returns a unique key prefix for one test. */
export function uniqueKeyPrefix(): string {
  return `holdfast:test:${randomBytes(6).toString('hex')}:`;
}

/** Opens a Redis client for the test itself. Rejects with advice if there is no Redis. */
export async function connectToRedis() {
  const client = createClient({ url: redisUrl, socket: { reconnectStrategy: false } });
  client.on('error', () => {});
  await client.connect().catch((cause) => {
    const text = `This test needs a Redis at ${redisUrl}: start one with "redis-server".`;
    throw new Error(text, { cause });
  });
  return client;
}

/** Deletes a test's keys. */
export async function deleteRedisKeysWithPrefix(prefix: string): Promise<void> {
  const client = await connectToRedis();
  const keys: string[] = [];
  for await (const some of client.scanIterator({ MATCH: `${prefix}*`, COUNT: 1000 })) keys.push(...some);
  if (keys.length > 0) await client.del(keys);
  client.destroy();
}

/** Opens a store as the registry does, including its wait for an unavailable Redis. */
export async function openTestRedisStore(prefix: string, url = redisUrl): Promise<RedisStore> {
  const store = new RedisStore({ host: testHost, address: redisAddress(url, prefix), warmingMs: 0 });
  await store.begun();
  return store;
}
