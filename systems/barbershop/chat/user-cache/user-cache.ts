import { DistributedCache, type DistributedCacheOptions } from 'holdfast/cache';
import type { ServiceContext } from 'holdfast/service';
import type { ChatUser } from '../../user-lookup.ts';
import type { UserChangeRepository } from '../changed-users.ts';
import { limits } from '../limits.ts';

export type UserCache = DistributedCache<ChatUser>;

/**
 * Opens the cache of users. Each cache hit is checked against the user changes recorded in the database, so
 * shards need no invalidation.
 */
export function openUserCache(
  place: Pick<DistributedCacheOptions<ChatUser>, 'redis' | 'shards'>,
  changedUsers: Pick<UserChangeRepository, 'isCurrent'>,
  { host, log }: Pick<ServiceContext, 'host' | 'log'>,
): Promise<UserCache> {
  return DistributedCache.open<ChatUser>({
    ...place,
    name: 'barbershop:user',
    clock: host.clock,
    ttlMs: limits.userKeptMs,
    isCurrent: (person) => changedUsers.isCurrent(person),
    observe(event) {
      if (event.type === 'hit') log.info(`Using cached data for user#${event.key}`);
      if (event.type === 'stored') log.info(`Cached data for user#${event.key}`);
      if (event.type !== 'shard-failed') return;
      log.warn({ shard: event.shard, status: 'users are fetched instead', error: event.error });
    },
  });
}
