import { type Core, unreachable } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';

/** The changed keys, or `all` if any key may have changed. */
export type Changed = readonly string[] | 'all';

export type InvalidationSubscriberEvent =
  /** The connection to this incarnation of the invalidation source is up. */
  | { readonly type: 'up'; readonly session: string }
  /**
   * A lease that was requested at `askedMs` on the local clock. Changes up to `number` were published before
   * it.
   */
  | {
      readonly type: 'granted';
      readonly askedMs: number;
      readonly leaseMs: number;
      readonly number: number;
      readonly nowMs: number;
    }
  | { readonly type: 'told'; readonly number: number; readonly keys: Changed };

export type InvalidationSubscriberEffect =
  /** These keys must be dropped before any later effect runs. */
  | { readonly type: 'drop'; readonly keys: Changed }
  | { readonly type: 'confirm'; readonly number: number }
  /** The cache is valid until this time on the local clock. */
  | { readonly type: 'trust'; readonly untilMs: number };

/**
 * The cache's side of its lease. Invalidations are numbered without gaps. After a gap or a restart of the
 * source, the changes are unknown, so the whole cache is cleared; this covers messages lost with a link.
 *
 * Invariant: every invalidation up to `#number` of the source's current incarnation has been applied.
 */
export class InvalidationSubscriber
  implements Core<InvalidationSubscriberEvent, InvalidationSubscriberEffect>
{
  #session: string | undefined;
  /** Undefined while nothing is known about what this incarnation of the source has published. */
  #number: number | undefined;
  #untilMs = Number.NEGATIVE_INFINITY;

  isLive(nowMs: number): boolean {
    return nowMs < this.#untilMs;
  }

  step(event: InvalidationSubscriberEvent): readonly InvalidationSubscriberEffect[] {
    switch (event.type) {
      case 'up':
        if (event.session !== this.#session) this.#number = undefined;
        this.#session = event.session;
        return [];
      case 'granted':
        return [...this.#reach(event.number, event.number, 'all'), ...this.#granted(event)];
      case 'told':
        return this.#reach(event.number - 1, event.number, event.keys);
      default:
        return unreachable(event);
    }
  }

  #granted({
    askedMs,
    leaseMs,
    nowMs,
  }: Extract<InvalidationSubscriberEvent, { type: 'granted' }>): readonly InvalidationSubscriberEffect[] {
    const untilMs = askedMs + leaseMs * limits.leaseShareUsed;
    // The grant arrived too late, or matches no request of this follower.
    if (untilMs <= nowMs || askedMs > nowMs) return [];
    this.#untilMs = Math.max(untilMs, this.#untilMs);
    return [{ type: 'trust', untilMs: this.#untilMs }];
  }

  /**
   * `keys` are the keys that changed between the two numbers. A confirmation may be repeated, because the
   * link may have broken before it arrived.
   */
  #reach(from: number, to: number, keys: Changed): readonly InvalidationSubscriberEffect[] {
    const confirm = { type: 'confirm', number: to } as const;
    if (this.#number === to) return [confirm];
    const changed = this.#number === from ? keys : 'all';
    this.#number = to;
    return [{ type: 'drop', keys: changed }, confirm];
  }
}
