import type { Clock } from '../../../../foundation/host/index.ts';
import { RedisConnection } from '../../../redis/index.ts';
import { limits } from '../../limits.ts';
import type { RedisAddress } from './address.ts';
import { redisFailure } from './failures.ts';

/** Rejects with a RedisFailure within `limits.storeConnectMs`. */
export async function openRedisConnection(
  { url, shown }: RedisAddress,
  clock: Clock,
): Promise<RedisConnection> {
  const connection = new RedisConnection({
    url: new URL(url),
    shown,
    clock,
    connectMs: limits.storeConnectMs,
    commandMs: limits.storeCommandMs,
    commandsMax: limits.storeCommandsMax,
    failureOf: (error) => redisFailure(error, shown),
  });
  await connection.ready;
  return connection;
}
