import { limits } from '../limits.ts';
import type { RequestId, ReservationOutcome } from './entries.ts';

/**
 * The outcomes of reservation requests, so that a repeated request gets the same one. A client that numbers
 * its requests reports the number below which all are finished (settled); those are forgotten, and refused.
 * Of the other requests, the oldest are evicted at the limit.
 */
export class ReservationOutcomes {
  /** The outcomes of requests with numeric ids, in arrival order, oldest first. */
  readonly #byNumber = new Map<number, ReservationOutcome>();
  readonly #byText = new Map<string, ReservationOutcome>();
  #settledBelow: number;

  constructor(settledBelow = 0) {
    this.#settledBelow = settledBelow;
  }

  get settledBelow(): number {
    return this.#settledBelow;
  }

  get size(): number {
    return this.#byNumber.size + this.#byText.size;
  }

  of(id: RequestId): ReservationOutcome | undefined {
    return typeof id === 'number' ? this.#byNumber.get(id) : this.#byText.get(id);
  }

  note(id: RequestId, verdict: ReservationOutcome): void {
    if (typeof id === 'number') keep(this.#byNumber, id, verdict);
    else keep(this.#byText, id, verdict);
  }

  settle(below: number): void {
    if (below <= this.#settledBelow) return;
    this.#settledBelow = below;
    // Stop at the first request that is not finished (settled). Ids arrive nearly in order, so a finished
    // request queued behind it is removed soon afterwards.
    for (const id of this.#byNumber.keys()) {
      if (id >= below) return;
      this.#byNumber.delete(id);
    }
  }

  entries(): (readonly [RequestId, ReservationOutcome])[] {
    return [...this.#byNumber, ...this.#byText];
  }
}

function keep<Id>(verdicts: Map<Id, ReservationOutcome>, id: Id, verdict: ReservationOutcome): void {
  verdicts.set(id, verdict);
  if (verdicts.size > limits.verdictsMax) verdicts.delete(verdicts.keys().next().value as Id);
}
