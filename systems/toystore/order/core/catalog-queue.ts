import { InFlightMap } from 'holdfast/std';
import { limits } from '../limits.ts';
import type { Purchase } from './purchase.ts';

/**
 * Queues requests to the catalog, and limits their concurrency. After a failure it pauses, then restarts with
 * one request and allows one more with each success, like TCP's slow start. Reservations go before releases,
 * but not indefinitely, because the catalog must remember every request since the oldest unreleased one.
 */
export class CatalogRequestQueue {
  readonly #takes = new InFlightMap<Purchase, Purchase>();
  readonly #releases = new InFlightMap<Purchase, Purchase>();
  #size: number = limits.catalogInFlightMax;
  #inFlight = 0;
  /** The number of reservations sent to the catalog while a release was waiting. */
  #preferred = 0;
  #restUntilMs = Number.NEGATIVE_INFINITY;

  add(purchase: Purchase): void {
    (purchase.stage === 'releasing' ? this.#releases : this.#takes).set(purchase, purchase);
  }

  delete(purchase: Purchase): void {
    this.#takes.delete(purchase);
    this.#releases.delete(purchase);
  }

  /** Returns the purchase to send to the catalog next, if a call is due. */
  next(nowMs: number): Purchase | undefined {
    if (this.#inFlight >= this.#size || nowMs < this.#restUntilMs) return undefined;
    const isOvertaken = this.#takes.size > 0 && this.#preferred < limits.takesBeforeRelease;
    const isRelease = this.#releases.size > 0 && !isOvertaken;
    this.#preferred = isRelease || this.#releases.size === 0 ? 0 : this.#preferred + 1;

    const purchase = (isRelease ? this.#releases : this.#takes).oldest;
    if (purchase === undefined) return undefined;
    this.delete(purchase);
    this.#inFlight += 1;
    return purchase;
  }

  completed(isSuccess: boolean, nowMs: number): void {
    this.#inFlight -= 1;
    this.#size = isSuccess ? Math.min(limits.catalogInFlightMax, this.#size + 1) : 1;
    if (!isSuccess) this.#restUntilMs = nowMs + limits.catalogRestMs;
  }
}
