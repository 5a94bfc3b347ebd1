import type { LinkEvent } from '../../network/link/index.ts';

/** What a cache reports to its observer. */
export interface CacheEvent {
  /** The cache was cleared, because the changes are unknown. */
  readonly type: 'cleared';
  readonly entries: number;
}

/** Events of an `InvalidationSource`. `subscriber` is the subscriber's address and session. */
export type SourceEvent =
  | { readonly type: 'link'; readonly event: LinkEvent }
  /** A subscriber stopped responding, so pending invalidations waited until its lease expired. */
  | { readonly type: 'lapsed'; readonly subscriber: string }
  /** The subscriber gets no lease, because there are `subscribersMax` others. Its cache is bypassed. */
  | { readonly type: 'refused'; readonly subscriber: string }
  /** A subscriber sent a malformed message, which was ignored. */
  | { readonly type: 'garbage'; readonly address: string };

/** Events of an `InvalidationFeed`. */
export type FeedEvent =
  | { readonly type: 'link'; readonly event: LinkEvent }
  /** The cache is in use. */
  | { readonly type: 'live' }
  /** The lease has expired, so the cache is empty and bypassed. */
  | { readonly type: 'lapsed' }
  /** An invalidation was missed, so the cache was cleared. */
  | { readonly type: 'missed' }
  /** The source sent a malformed message, which was ignored. */
  | { readonly type: 'garbage'; readonly address: string };
