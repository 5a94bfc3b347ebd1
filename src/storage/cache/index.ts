export {
  Cache,
  type CacheEntry,
  type CacheOptions,
  type CacheStatistics,
  type Load,
} from './cache.ts';
export type { Loaded } from './core/cache-store.ts';
export type { Changed } from './core/follower.ts';
export {
  DistributedCache,
  type DistributedCacheOptions,
} from './distributed/distributed-cache.ts';
export { LinkShard, serveShard } from './distributed/link-shard.ts';
export { MemoryShard } from './distributed/memory-shard.ts';
export type { Shard } from './distributed/shard.ts';
export { InvalidationFeed, type InvalidationFeedOptions } from './driver/feed.ts';
export { InvalidationSource, type InvalidationSourceOptions } from './driver/source.ts';
export type { CacheEvent, FeedEvent, SourceEvent } from './events.ts';
