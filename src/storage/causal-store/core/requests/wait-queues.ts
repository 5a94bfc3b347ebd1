import { limits } from '../../limits.ts';
import type { CausalStoreRequest } from '../events.ts';
import type { CausalStoreResult } from '../results.ts';

interface Waiting {
  readonly request: CausalStoreRequest;
  readonly dueMs: number;
}

/** Requests that cannot be served yet. Each leaves when it is ready, or at its deadline. */
export class RequestWaitQueue {
  #waiting: Waiting[] = [];
  readonly #waitMs: number;
  #characters = 0;

  constructor(waitMs: number) {
    this.#waitMs = waitMs;
  }

  get size(): number {
    return this.#waiting.length;
  }

  /** Returns false if too many requests are waiting already. */
  add(request: CausalStoreRequest, nowMs: number): boolean {
    const size = sizeOf(request);
    const { waitingMax, waitingCharactersMax } = limits;
    if (this.#waiting.length >= waitingMax || this.#characters + size > waitingCharactersMax) return false;
    this.#characters += size;
    this.#waiting.push({ request, dueMs: nowMs + this.#waitMs });
    return true;
  }

  /** Removes and returns the requests that are ready. */
  ready(isReady: (request: CausalStoreRequest) => boolean): CausalStoreRequest[] {
    const ready: CausalStoreRequest[] = [];
    if (this.#waiting.length === 0) return ready;
    this.#waiting = this.#waiting.filter(({ request }) => {
      if (!isReady(request)) return true;
      ready.push(request);
      return false;
    });
    this.#taken(ready);
    return ready;
  }

  /** Removes the expired requests. All have the same timeout, so they are in deadline order. */
  expired(nowMs: number): CausalStoreRequest[] {
    let count = 0;
    while (count < this.#waiting.length && (this.#waiting[count] as Waiting).dueMs <= nowMs) count++;
    const expired = this.#waiting.splice(0, count).map(({ request }) => request);
    this.#taken(expired);
    return expired;
  }

  #taken(requests: readonly CausalStoreRequest[]): void {
    for (const request of requests) this.#characters -= sizeOf(request);
  }

  get dueMs(): number {
    return this.#waiting[0]?.dueMs ?? Number.POSITIVE_INFINITY;
  }
}

function sizeOf(request: CausalStoreRequest): number {
  return request.key.length + (request.kind === 'put' ? request.value.length : 0);
}

type Written = Extract<CausalStoreResult, { readonly isReplicated: boolean }>;

export interface AwaitingCopies {
  readonly id: unknown;
  readonly result: Written;
  readonly sequence: number;
  readonly copies: number;
  readonly dueMs: number;
}

/** Writes that are durable here and wait for other disks. */
export class CopyWaitQueue {
  /**
   * Waiting writes by the number of disks they need, each queue in order of sequence and thus of deadline.
   */
  readonly #waiting = new Map<number, AwaitingCopies[]>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  add(write: AwaitingCopies): void {
    const { copies } = write;
    const waiting = this.#waiting.get(copies);
    if (waiting === undefined) this.#waiting.set(copies, [write]);
    else waiting.push(write);
    this.#size++;
  }

  /**
   * Removes the writes that enough disks have. `copiesOf` counts the disks, including this one. A disk that
   * has a write has all earlier ones.
   */
  confirmed(copiesOf: (sequence: number) => number): AwaitingCopies[] {
    return this.#take(({ sequence, copies }) => copiesOf(sequence) >= copies);
  }

  expired(nowMs: number): AwaitingCopies[] {
    return this.#take(({ dueMs }) => dueMs <= nowMs);
  }

  /** Removes and returns all writes, once they can no longer be confirmed. */
  all(): AwaitingCopies[] {
    return this.#take(() => true);
  }

  get dueMs(): number {
    let dueMs = Number.POSITIVE_INFINITY;
    if (this.#size === 0) return dueMs;
    for (const waiting of this.#waiting.values()) dueMs = Math.min(dueMs, waiting[0]?.dueMs ?? dueMs);
    return dueMs;
  }

  /** Removes from the front of each queue the requests that `takes` accepts. */
  #take(takes: (each: AwaitingCopies) => boolean): AwaitingCopies[] {
    const taken: AwaitingCopies[] = [];
    for (const waiting of this.#waiting.values()) {
      let count = 0;
      while (count < waiting.length && takes(waiting[count] as AwaitingCopies)) count++;
      if (count > 0) taken.push(...waiting.splice(0, count));
    }
    this.#size -= taken.length;
    return taken;
  }
}
