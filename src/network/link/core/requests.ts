import { InFlightMap } from '../../../foundation/std/index.ts';

/** A request that is waiting for its response. */
export interface PendingRequest<Done> {
  readonly done: Done;
  /** The offset of its last byte among all bytes ever queued on the connection. */
  readonly position: number;
}

/**
 * The requests in flight on one connection, by their wire ids. An id is reused only after all others.
 *
 * Invariant: each request is removed once, and so completed once.
 */
export class PendingRequests<Done> {
  readonly #pending = new InFlightMap<number, PendingRequest<Done>>();
  readonly #max: number;
  #last = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get full(): boolean {
    return this.#pending.size >= this.#max;
  }

  nextId(): number {
    do this.#last = (this.#last + 1) >>> 0;
    while (this.#pending.has(this.#last));
    return this.#last;
  }

  add(id: number, pending: PendingRequest<Done>): void {
    this.#pending.set(id, pending);
  }

  take(id: number): PendingRequest<Done> | undefined {
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    return pending;
  }

  takeAll(): PendingRequest<Done>[] {
    const all = Array.from(this.#pending, ([, pending]) => pending);
    this.#pending.clear();
    return all;
  }
}
