import { randomBytes } from 'node:crypto';
import { createClient } from 'redis';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { type RedisAddress, redisAddress } from '../driver/redis/address.ts';
import { redisKeyNames } from '../driver/redis/prologue.lua.ts';

export const testHost = nodeHost({ faultsAllowed: true });
export const redisUrl = 'redis://127.0.0.1:6379';

/** Returns the address of the test Redis with a unique key prefix. */
export function isolatedRedisAddress(): RedisAddress {
  return redisAddress(redisUrl, `holdfast:test:${randomBytes(6).toString('hex')}:`);
}

/** Connects a client for the test itself. Rejects with instructions if Redis is not running. */
export async function connectToRedis(url = redisUrl) {
  const client = createClient({ url, socket: { reconnectStrategy: false } });
  client.on('error', () => {});
  try {
    await client.connect();
  } catch (error) {
    const text = `This test needs a Redis at ${url}: start one with "redis-server".`;
    throw new Error(text, { cause: error });
  }
  return client;
}

/** Deletes the keys with this prefix. */
export async function removeRedisKeysWithPrefix({ url, prefix }: RedisAddress): Promise<void> {
  const client = await connectToRedis(url);
  await client.del(redisKeyNames.map((name) => prefix + name));
  client.destroy();
}
