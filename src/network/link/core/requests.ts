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
  /**
   * Each entry is a wrapper that is cleared when its request is removed. V8 keeps a Map's old hash tables
   * until a full garbage collection, so they would otherwise keep every finished request alive, which costs a
   * fifth of a caller's time.
   */
  readonly #pending = new Map<number, { pending: PendingRequest<Done> | undefined }>();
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
    this.#pending.set(id, { pending });
  }

  take(id: number): PendingRequest<Done> | undefined {
    const slot = this.#pending.get(id);
    if (slot === undefined) return undefined;
    const { pending } = slot;
    slot.pending = undefined;
    this.#pending.delete(id);
    return pending;
  }

  takeAll(): PendingRequest<Done>[] {
    return [...this.#pending.keys()].flatMap((id) => this.take(id) ?? []);
  }
}
