import { alignedPeriodMs, type Clock, type Timer } from '../../../foundation/host/index.ts';
import {
  checkOptions,
  drive,
  ignore,
  type KnownOptions,
  MalformedBytes,
  type Observe,
  unreachable,
} from '../../../foundation/std/index.ts';
import { type Link, type LinkHost, Links } from '../../../network/link/index.ts';
import type { Cache } from '../cache.ts';
import {
  type Changed,
  InvalidationSubscriber,
  type InvalidationSubscriberEffect,
  type InvalidationSubscriberEvent,
} from '../core/follower.ts';
import { describeCacheMessage } from '../describe-message.ts';
import type { FeedEvent } from '../events.ts';
import { limits } from '../limits.ts';
import { cacheMessageKinds, decodeInvalidation, decodeLeaseGrant, encodeVarintPayload } from '../wire.ts';

export interface InvalidationFeedOptions {
  readonly host: LinkHost;
  /** This process's address, `host:port`, which identifies it to the source. */
  readonly address: string;
  /** The source's address. */
  readonly source: string;
  /** Unique for this incarnation of the process, in printable ASCII. */
  readonly session: string;
  readonly clusterKey?: string | undefined;
  /** The cache, which must have no other feed. */
  readonly cache: Pick<Cache<unknown>, 'invalidate' | 'clear' | 'trustUntil'>;
  /** Called when these keys have changed and were evicted. `all` means that any key may have changed. */
  readonly onInvalidated?: ((keys: Changed) => void) | undefined;
  readonly observe?: Observe<FeedEvent> | undefined;
}

const feedOptions: KnownOptions<InvalidationFeedOptions> = {
  host: true,
  address: true,
  source: true,
  session: true,
  clusterKey: true,
  cache: true,
  onInvalidated: true,
  observe: true,
};

/**
 * Applies a source's invalidations to a cache. While its lease is expired, the source no longer waits for it,
 * so the cache is bypassed.
 */
export class InvalidationFeed {
  readonly #options: InvalidationFeedOptions;
  readonly #clock: Clock;
  readonly #observe: Observe<FeedEvent>;
  readonly #links: Links;
  readonly #link: Link;
  readonly #follower = new InvalidationSubscriber();
  readonly #step: (event: InvalidationSubscriberEvent) => void;
  #renewal: Timer | undefined;
  /** The timer for the lease's expiry. It is set while the cache is in use. */
  #lapse: Timer | undefined;
  #isClosed = false;

  constructor(options: InvalidationFeedOptions) {
    checkOptions('InvalidationFeed', options, feedOptions);
    const { host, address, session, clusterKey, source, cache, observe = ignore } = options;
    this.#options = options;
    this.#clock = host.clock;
    this.#observe = observe;
    this.#step = drive(this.#follower, (effect) => this.#run(effect));
    cache.trustUntil(Number.NEGATIVE_INFINITY);
    this.#links = new Links({
      host,
      address,
      session,
      clusterKey,
      observe: (event) => observe({ type: 'link', event }),
      describe: describeCacheMessage,
      listener: {
        up: (_link, peer) => {
          this.#step({ type: 'up', session: peer.session });
          this.#requestLease();
        },
        down: () => this.#renewal?.cancel(),
        message: (_link, kind, payload) => this.#message(kind, payload),
      },
    });
    this.#link = this.#links.connect(source);
  }

  /**
   * Whether the cache is in use rather than bypassed. That is the case while its lease guarantees that the
   * source reports every change.
   */
  get isLive(): boolean {
    return this.#lapse !== undefined && this.#follower.isLive(this.#clock.nowMs());
  }

  /** Bypasses the cache from now on, and notifies the source so that it stops waiting for this process. */
  close(done: () => void): void {
    this.#isClosed = true;
    this.#stopServing();
    this.#link.send(cacheMessageKinds.leave, new Uint8Array(0));
    this.#links.close(done);
  }

  /**
   * The request time is rounded down to whole milliseconds, so that the lease may end early but never late.
   */
  #requestLease(): void {
    this.#link.send(cacheMessageKinds.ask, encodeVarintPayload(Math.floor(this.#clock.nowMs())));
    const delayMs = alignedPeriodMs(this.#clock, limits.renewMs);
    this.#renewal = this.#clock.setTimer(delayMs, () => this.#requestLease());
  }

  #message(kind: number, payload: Uint8Array): void {
    const event = eventOf(kind, payload, this.#clock.nowMs());
    if (event === undefined) this.#observe({ type: 'garbage', address: this.#options.source });
    else this.#step(event);
  }

  #run(effect: InvalidationSubscriberEffect): void {
    switch (effect.type) {
      case 'drop':
        this.#drop(effect.keys);
        return;
      case 'confirm':
        this.#link.send(cacheMessageKinds.confirm, encodeVarintPayload(effect.number));
        return;
      case 'trust':
        this.#trust(effect.untilMs);
        return;
      default:
        unreachable(effect);
    }
  }

  #drop(keys: Changed): void {
    const { cache, onInvalidated } = this.#options;
    if (keys === 'all') {
      cache.clear();
      if (this.#lapse !== undefined) this.#observe({ type: 'missed' });
    } else for (const key of keys) cache.invalidate(key);
    onInvalidated?.(keys);
  }

  #trust(untilMs: number): void {
    // The listener for the preceding change may have closed the feed.
    if (this.#isClosed) return;
    const isNews = this.#lapse === undefined;
    this.#options.cache.trustUntil(untilMs);
    this.#lapse?.cancel();
    this.#lapse = this.#clock.setTimer(untilMs - this.#clock.nowMs(), () => {
      this.#stopServing();
      this.#observe({ type: 'lapsed' });
    });
    if (isNews) this.#observe({ type: 'live' });
  }

  #stopServing(): void {
    this.#lapse?.cancel();
    this.#lapse = undefined;
    this.#options.cache.trustUntil(Number.NEGATIVE_INFINITY);
    this.#options.cache.clear();
  }
}

/** Returns undefined for an invalid message. */
function eventOf(
  kind: number,
  payload: Uint8Array,
  nowMs: number,
): InvalidationSubscriberEvent | undefined {
  try {
    if (kind === cacheMessageKinds.grant) return { type: 'granted', ...decodeLeaseGrant(payload), nowMs };
    return kind === cacheMessageKinds.told ? { type: 'told', ...decodeInvalidation(payload) } : undefined;
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}
