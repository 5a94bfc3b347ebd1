import { type Core, unreachable } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';

/** Called when all subscribers have applied an invalidation, or their leases have expired. */
export type InvalidationDoneCallback = () => void;

/** `from` and `to` each name one incarnation of a process. */
export type InvalidationPublisherEvent =
  /** A subscriber requests or renews a lease. */
  | { readonly type: 'asked'; readonly from: string; readonly askedMs: number; readonly nowMs: number }
  /** The subscriber has applied all invalidations up to that number. */
  | { readonly type: 'confirmed'; readonly from: string; readonly number: number; readonly nowMs: number }
  /** The subscriber has dropped all entries, and caches nothing from now on. */
  | { readonly type: 'left'; readonly from: string; readonly nowMs: number }
  | { readonly type: 'down'; readonly from: string }
  /**
   * Publishes an invalidation. If it has no keys, nothing is sent, and it only waits for earlier
   * invalidations to complete.
   */
  | {
      readonly type: 'published';
      readonly keys: readonly string[];
      readonly done: InvalidationDoneCallback;
      readonly nowMs: number;
    }
  /** The time given by `dueMs` has come. */
  | { readonly type: 'woken'; readonly nowMs: number };

export type InvalidationPublisherEffect =
  | { readonly type: 'grant'; readonly to: string; readonly askedMs: number; readonly number: number }
  | {
      readonly type: 'tell';
      readonly to: string;
      readonly number: number;
      readonly keys: readonly string[];
    }
  | { readonly type: 'done'; readonly done: InvalidationDoneCallback }
  /** The subscriber's lease has expired, or was refused. */
  | { readonly type: 'lapsed' | 'refused'; readonly subscriber: string };

interface Subscriber {
  readonly name: string;
  /** The subscriber is connected and receives invalidations. */
  isUp: boolean;
  confirmed: number;
  leaseUntilMs: number;
}

interface Publication {
  readonly number: number;
  readonly done: InvalidationDoneCallback;
  /** The subscribers that may still hold the overwritten value, and until when. */
  readonly holders: Map<Subscriber, number>;
}

/**
 * The source's side of cache leases (Gray and Cheriton, SOSP 1989). Invalidations are numbered consecutively.
 * One is complete when every lease holder has acknowledged it, or the lease it held at that time has expired.
 * A later lease is not waited for: its grant follows the invalidation and carries its number.
 *
 * The source counts a lease from its grant; the holder counts from its request, and uses only part of it. A
 * restarted source does not know the earlier leases, so nothing completes until they must have expired.
 *
 * Invariant: invalidations complete in order.
 */
export class InvalidationPublisher
  implements Core<InvalidationPublisherEvent, InvalidationPublisherEffect>
{
  readonly #subscribers = new Map<string, Subscriber>();
  /** The published invalidations that are not complete yet, in sequence order. */
  readonly #waiting = new Set<Publication>();
  readonly #formerUntilMs: number;
  #number = 0;

  constructor(nowMs: number) {
    this.#formerUntilMs = nowMs + limits.leaseMs;
  }

  /** Whether all published invalidations are complete. */
  get isIdle(): boolean {
    return this.#waiting.size === 0;
  }

  /** The time at which the oldest pending invalidation completes even without acknowledgements. */
  get dueMs(): number {
    const [first] = this.#waiting;
    if (first === undefined) return Number.POSITIVE_INFINITY;
    return Math.max(this.#formerUntilMs, ...first.holders.values());
  }

  step(event: InvalidationPublisherEvent): readonly InvalidationPublisherEffect[] {
    switch (event.type) {
      case 'asked':
        return this.#onRequest(event);
      case 'confirmed': {
        const subscriber = this.#subscribers.get(event.from);
        if (subscriber === undefined || event.number > this.#number) return [];
        subscriber.confirmed = Math.max(subscriber.confirmed, event.number);
        return this.#finished(event.nowMs);
      }
      case 'left': {
        const subscriber = this.#subscribers.get(event.from);
        if (subscriber === undefined) return [];
        subscriber.confirmed = Number.POSITIVE_INFINITY;
        this.#subscribers.delete(event.from);
        return this.#finished(event.nowMs);
      }
      case 'down': {
        const subscriber = this.#subscribers.get(event.from);
        if (subscriber !== undefined) subscriber.isUp = false;
        return [];
      }
      case 'published':
        return this.#published(event);
      case 'woken':
        return this.#finished(event.nowMs);
      default:
        return unreachable(event);
    }
  }

  #onRequest({
    from,
    askedMs,
    nowMs,
  }: Extract<InvalidationPublisherEvent, { type: 'asked' }>): readonly InvalidationPublisherEffect[] {
    const effects: InvalidationPublisherEffect[] = [];
    let subscriber = this.#subscribers.get(from);
    if (subscriber === undefined) {
      if (this.#subscribers.size >= limits.subscribersMax) effects.push(...this.#lapsed(nowMs));
      if (this.#subscribers.size >= limits.subscribersMax)
        return [...effects, { type: 'refused', subscriber: from }];
      // A new subscriber need not confirm earlier invalidations, because it drops all its entries when it
      // gets its first lease.
      subscriber = { name: from, isUp: true, confirmed: this.#number, leaseUntilMs: 0 };
      this.#subscribers.set(from, subscriber);
    }
    subscriber.isUp = true;
    subscriber.leaseUntilMs = nowMs + limits.leaseMs;
    return [...effects, { type: 'grant', to: from, askedMs, number: this.#number }];
  }

  #published(
    event: Extract<InvalidationPublisherEvent, { type: 'published' }>,
  ): readonly InvalidationPublisherEffect[] {
    const { keys, done, nowMs } = event;
    const effects = this.#lapsed(nowMs);
    if (keys.length > 0) this.#number++;
    const number = this.#number;
    const holders = new Map<Subscriber, number>();
    for (const subscriber of this.#subscribers.values()) {
      const { name, isUp, confirmed, leaseUntilMs } = subscriber;
      if (confirmed < number) holders.set(subscriber, leaseUntilMs);
      if (isUp && keys.length > 0) effects.push({ type: 'tell', to: name, number, keys });
    }
    this.#waiting.add({ number, done, holders });
    return [...effects, ...this.#finished(nowMs)];
  }

  #finished(nowMs: number): readonly InvalidationPublisherEffect[] {
    const effects: InvalidationPublisherEffect[] = [];
    for (const publication of this.#waiting) {
      const { number, done, holders } = publication;
      for (const [subscriber, untilMs] of holders) {
        if (subscriber.confirmed >= number || untilMs <= nowMs) holders.delete(subscriber);
      }
      if (holders.size > 0 || nowMs < this.#formerUntilMs) break;
      this.#waiting.delete(publication);
      effects.push({ type: 'done', done });
    }
    return effects;
  }

  /** Removes the subscribers whose lease has expired. They no longer use their cached entries. */
  #lapsed(nowMs: number): InvalidationPublisherEffect[] {
    const effects: InvalidationPublisherEffect[] = [];
    for (const [name, { leaseUntilMs }] of this.#subscribers) {
      if (leaseUntilMs > nowMs) continue;
      this.#subscribers.delete(name);
      effects.push({ type: 'lapsed', subscriber: name });
    }
    return effects;
  }
}
