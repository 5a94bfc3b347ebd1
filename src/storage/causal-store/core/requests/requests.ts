import { assert, must } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import type { RecordId } from '../data/record.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { CausalStoreRequest, Time } from '../events.ts';
import type { CausalStoreResult } from '../results.ts';
import { tokenAfterRead } from './tokens.ts';
import { RequestWaitQueue } from './wait-queues.ts';
import type { Writes } from './writes.ts';

export interface RequestsParts {
  readonly ledger: Ledger;
  readonly effects: Effects;
  readonly writes: Writes;
  readonly causalWaitMs: number;
}

/**
 * Checks each request's token. A request is served only when this replica has applied every record that its
 * client has seen. It waits briefly for that, and is otherwise refused.
 */
export class Requests {
  readonly #parts: RequestsParts;
  readonly #awaitingDependencies: RequestWaitQueue;
  /** Requests that wait for the first copy, and writes that wait for any snapshot to be installed. */
  readonly #awaitingSnapshot = new RequestWaitQueue(limits.durableWaitMs);
  /** While this is set, no request is served. */
  awaitsFirstCopy = false;

  constructor(parts: RequestsParts) {
    this.#parts = parts;
    this.#awaitingDependencies = new RequestWaitQueue(parts.causalWaitMs);
  }

  get dueMs(): number {
    return Math.min(this.#awaitingDependencies.dueMs, this.#awaitingSnapshot.dueMs);
  }

  /** The number of requests that wait. */
  get waiting(): number {
    return this.#awaitingDependencies.size + this.#awaitingSnapshot.size;
  }

  /** Returns the result of a read, or undefined if the read has to wait. */
  read(key: string, token: readonly RecordId[]): CausalStoreResult | undefined {
    const { state, own } = this.#parts.ledger;
    if (this.awaitsFirstCopy || !state.coversAll(token)) return undefined;

    const write = state.table.get(key);
    const nextToken = tokenAfterRead(state, own.origin, token, write);
    if (write?.value === undefined) return { kind: 'absent', token: nextToken };
    return { kind: 'found', value: write.value, token: nextToken };
  }

  handle(request: CausalStoreRequest, time: Time): void {
    const { ledger, effects } = this.#parts;
    if (request.kind !== 'get' && ledger.diskRefusal !== undefined) {
      effects.respond(request.id, { kind: 'refused', why: ledger.diskRefusal });
    } else if (request.token === 'unknown') {
      effects.respond(request.id, { kind: 'uncovered' });
    } else if (this.#isReady(request)) {
      this.#serve(request, time);
    } else {
      this.#wait(request, time.nowMs);
    }
  }

  /** Serves the waiting requests that have become ready. */
  resume(time: Time): void {
    for (const queue of [this.#awaitingSnapshot, this.#awaitingDependencies]) {
      for (const request of queue.ready(this.#isReady)) this.#serve(request, time);
    }
  }

  expire(nowMs: number): void {
    const { effects } = this.#parts;
    for (const { id } of this.#awaitingDependencies.expired(nowMs))
      effects.respond(id, { kind: 'uncovered' });
    for (const request of this.#awaitingSnapshot.expired(nowMs)) {
      effects.respond(request.id, this.#snapshotTimeoutOf(request));
    }
  }

  readonly #isReady = (request: CausalStoreRequest): boolean => {
    if (this.awaitsFirstCopy) return false;
    if (request.kind !== 'get' && !this.#parts.ledger.takesRecords) return false;
    return this.#isCovered(request);
  };

  #isCovered({ token }: CausalStoreRequest): boolean {
    return token !== 'unknown' && this.#parts.ledger.state.coversAll(token);
  }

  #serve(request: CausalStoreRequest, time: Time): void {
    const { effects, writes } = this.#parts;
    const { id, kind, key, token } = request;
    assert(token !== 'unknown', 'a covered token is known');
    if (kind === 'put') {
      writes.append(request, token, time);
      return;
    }

    // The delete of a key that is absent, as far as its client can know, needs no record.
    const result = must(this.read(key, token), 'the result of a covered read');
    if (kind === 'delete' && result.kind === 'found') writes.append(request, token, time);
    else effects.respond(id, result);
  }

  #wait(request: CausalStoreRequest, nowMs: number): void {
    const needsSnapshot = this.awaitsFirstCopy || this.#isCovered(request);
    const queue = needsSnapshot ? this.#awaitingSnapshot : this.#awaitingDependencies;
    if (!queue.add(request, nowMs))
      this.#parts.effects.respond(request.id, { kind: 'refused', why: 'busy' });
  }

  #snapshotTimeoutOf(request: CausalStoreRequest): CausalStoreResult {
    if (this.awaitsFirstCopy) return { kind: 'refused', why: 'busy', cause: 'first-copy' };
    return this.#isCovered(request) ? { kind: 'refused', why: 'busy' } : { kind: 'uncovered' };
  }
}
