import { limits } from '../limits.ts';
import type { CausalStoreRequest, CausalStoreResult } from './events.ts';

interface Waiting {
  readonly request: CausalStoreRequest;
  readonly dueMs: number;
}

/**
 * Requests that wait for the records named in their causal token. Each is served when those are applied, or
 * fails at its deadline.
 */
export class CausalDependencyWaitQueue {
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

interface Confirming {
  readonly id: unknown;
  readonly answer: Written;
  readonly sequence: number;
  readonly copies: number;
  readonly dueMs: number;
}

/** Writes that are durable here and wait for other disks. */
export class ReplicationAckWaitQueue {
  /**
   * Waiting writes by the number of disks they need, each queue in order of sequence and thus of deadline.
   */
  readonly #waiting = new Map<number, Confirming[]>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  add(confirming: Confirming): void {
    const { copies } = confirming;
    const waiting = this.#waiting.get(copies);
    if (waiting === undefined) this.#waiting.set(copies, [confirming]);
    else waiting.push(confirming);
    this.#size++;
  }

  /**
   * Removes the writes that enough disks have. `copiesOf` counts the disks, including this one. A disk that
   * has a write has all earlier ones.
   */
  confirmed(copiesOf: (sequence: number) => number): Confirming[] {
    return this.#take(({ sequence, copies }) => copiesOf(sequence) >= copies);
  }

  expired(nowMs: number): Confirming[] {
    return this.#take(({ dueMs }) => dueMs <= nowMs);
  }

  /** Removes and returns all writes, once they can no longer be confirmed. */
  all(): Confirming[] {
    return this.#take(() => true);
  }

  get dueMs(): number {
    let dueMs = Number.POSITIVE_INFINITY;
    if (this.#size === 0) return dueMs;
    for (const waiting of this.#waiting.values()) dueMs = Math.min(dueMs, waiting[0]?.dueMs ?? dueMs);
    return dueMs;
  }

  /** Removes from the front of each queue the requests that `takes` accepts. */
  #take(takes: (each: Confirming) => boolean): Confirming[] {
    const taken: Confirming[] = [];
    for (const waiting of this.#waiting.values()) {
      let count = 0;
      while (count < waiting.length && takes(waiting[count] as Confirming)) count++;
      if (count > 0) taken.push(...waiting.splice(0, count));
    }
    this.#size -= taken.length;
    return taken;
  }
}
