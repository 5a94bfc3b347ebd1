import { limits } from '../limits.ts';
import type { CausalStoreRequest, CausalStoreResult, ReplicaEffect } from './events.ts';
import type { PeerReplication } from './exchange.ts';
import type { JournaledReplicaState } from './ledger.ts';
import type { CausalRecordId, StoreRecord, Write } from './record.ts';
import { CausalDependencyWaitQueue, ReplicationAckWaitQueue } from './requests.ts';
import type { RecordApplyResult } from './state.ts';
import { advanceCausalToken, compactCausalToken } from './tokens.ts';
import { advanceVersionVector, versionVectorIncludesRecord, versionVectorToRecordIds } from './vector.ts';

export interface ClientRequestTrackerOptions {
  readonly ledger: JournaledReplicaState;
  readonly exchange: PeerReplication;
  readonly causalWaitMs: number;
  readonly quotaBytes?: number | undefined;
  /** Returns the unreachable members for which tombstones are retained. */
  readonly heldBy: (nowMs: number) => readonly string[];
  readonly emit: (effect: ReplicaEffect) => void;
}

/** A request whose record is not durable yet. */
interface Writing {
  readonly request: CausalStoreRequest;
  readonly growthBytes: number;
  readonly dueMs: number;
}

interface ViewChanging {
  readonly id: unknown;
  readonly dueMs: number;
}

/**
 * Tracks the requests that wait for a token's dependencies, for the local disk, or for other replicas' disks.
 */
export class ClientRequestTracker {
  readonly #options: ClientRequestTrackerOptions;
  readonly #waits: CausalDependencyWaitQueue;
  /** Requests that wait for the first copy, and writes that wait for any snapshot to be installed. */
  readonly #awaitingSnapshot = new CausalDependencyWaitQueue(limits.durableWaitMs);
  /** Requests whose record is not durable yet, by sequence. */
  readonly #writing = new Map<number, Writing>();
  /** Pending membership changes, also by sequence. */
  readonly #viewChanges = new Map<number, ViewChanging>();
  readonly #confirmations = new ReplicationAckWaitQueue();
  /** What the requests in `#writing` will add to the table. */
  #pendingBytes = 0;
  #reportQuotaAtMs = Number.NEGATIVE_INFINITY;
  /** While this is set, no request is served. */
  awaitsFirstCopy = false;

  constructor(options: ClientRequestTrackerOptions) {
    this.#options = options;
    this.#waits = new CausalDependencyWaitQueue(options.causalWaitMs);
  }

  get dueMs(): number {
    const durableMs = Math.min(firstDueMs(this.#writing), firstDueMs(this.#viewChanges));
    return Math.min(this.#waits.dueMs, this.#awaitingSnapshot.dueMs, this.#confirmations.dueMs, durableMs);
  }

  /**
   * The number of requests that wait for their causal token's dependencies or for a snapshot to be installed.
   */
  get waiting(): number {
    return this.#waits.size + this.#awaitingSnapshot.size;
  }

  /**
   * Returns the response to a read at once. The dependencies in its causal token must have been applied
   * already.
   */
  read(key: string, token: readonly CausalRecordId[]): CausalStoreResult | undefined {
    const { state } = this.#options.ledger;
    if (this.awaitsFirstCopy || !state.coversAll(token)) return undefined;
    const write = state.table.get(key);
    if (write === undefined) return { kind: 'absent', token: this.#withStandIns(token) };
    const seen = this.#tokenAfter(token, write);
    if (write.value === undefined) return { kind: 'absent', token: seen };
    return { kind: 'found', value: write.value, token: seen };
  }

  request(request: CausalStoreRequest, nowMs: number, wallMs: number): void {
    if (this.#isReady(request)) this.#execute(request, nowMs, wallMs);
    else if (request.token === 'unknown') this.#respond(request.id, { kind: 'uncovered' });
    else {
      const isCovered = this.#options.ledger.state.coversAll(request.token);
      const waits = isCovered || this.awaitsFirstCopy ? this.#awaitingSnapshot : this.#waits;
      if (!waits.add(request, nowMs)) this.#respond(request.id, { kind: 'refused', why: 'busy' });
    }
  }

  /**
   * Resumes the requests whose causal token's dependencies have now been applied. While the disk refuses
   * writes, only reads proceed.
   */
  covered(nowMs: number, wallMs: number, takesWrites: boolean): void {
    const isReady = (request: CausalStoreRequest): boolean =>
      (takesWrites || request.kind === 'get') && this.#isReady(request);
    for (const waits of [this.#awaitingSnapshot, this.#waits]) {
      for (const request of waits.ready(isReady)) this.#execute(request, nowMs, wallMs);
    }
  }

  completeViewChange(sequence: number, id: unknown, nowMs: number): void {
    this.#viewChanges.set(sequence, { id, dueMs: nowMs + limits.durableWaitMs });
  }

  /** Handles a local record that is durable and applied. */
  applied({ origin, sequence, kind }: StoreRecord, { existed }: RecordApplyResult, nowMs: number): void {
    if (kind === 'member') {
      const changing = this.#viewChanges.get(sequence);
      if (changing === undefined) return;
      this.#viewChanges.delete(sequence);
      this.#options.emit({ type: 'view-answer', id: changing.id, answer: { kind: 'changed' } });
      return;
    }

    const writing = this.#writing.get(sequence);
    if (writing === undefined) return;
    const { request, growthBytes } = writing;
    this.#writing.delete(sequence);
    this.#pendingBytes -= growthBytes;

    const token = [{ origin, sequence }];
    if (request.kind === 'delete' && !existed) {
      this.#respond(request.id, { kind: 'absent', token });
      return;
    }

    const done = request.kind === 'delete' ? 'deleted' : existed ? 'replaced' : 'created';
    const answer = { kind: done, token, isReplicated: true } as const;
    const { copies = 1 } = request;
    if (copies <= 1 || this.#options.exchange.copiesOf(sequence) >= copies) {
      this.#respond(request.id, answer);
    } else if (this.#confirmations.size >= limits.copiesWaitingMax) {
      this.#respond(request.id, { ...answer, isReplicated: false });
    } else {
      const dueMs = nowMs + limits.copiesWaitMs;
      this.#confirmations.add({ id: request.id, answer, sequence, copies, dueMs });
    }
  }

  /** Responds to the writes that enough peers have now acknowledged. */
  confirm(): void {
    if (this.#confirmations.size === 0) return;
    const { exchange } = this.#options;
    for (const { id, answer } of this.#confirmations.confirmed((sequence) => exchange.copiesOf(sequence))) {
      this.#respond(id, answer);
    }
  }

  expire(nowMs: number): void {
    for (const { id } of this.#waits.expired(nowMs)) this.#respond(id, { kind: 'uncovered' });
    for (const request of this.#awaitingSnapshot.expired(nowMs)) {
      this.#respond(request.id, this.#snapshotTimeoutOf(request));
    }
    for (const [sequence, { request, growthBytes, dueMs }] of this.#writing) {
      if (dueMs > nowMs) break;
      this.#writing.delete(sequence);
      this.#pendingBytes -= growthBytes;
      this.#respond(request.id, { kind: 'unsettled' });
    }
    for (const [sequence, { id, dueMs }] of this.#viewChanges) {
      if (dueMs > nowMs) break;
      this.#viewChanges.delete(sequence);
      this.#options.emit({ type: 'view-answer', id, answer: { kind: 'unsettled' } });
    }
    for (const { id, answer } of this.#confirmations.expired(nowMs)) {
      this.#respond(id, { ...answer, isReplicated: false });
    }
  }

  /** The replica continues under a new incarnation, so the previous one's records will never be confirmed. */
  restarted(): void {
    for (const { id, answer } of this.#confirmations.all()) {
      this.#respond(id, { ...answer, isReplicated: false });
    }
  }

  #snapshotTimeoutOf({ token }: CausalStoreRequest): CausalStoreResult {
    if (this.awaitsFirstCopy) return { kind: 'refused', why: 'busy', cause: 'first-copy' };

    const isCovered = token !== 'unknown' && this.#options.ledger.state.coversAll(token);
    return isCovered ? { kind: 'refused', why: 'busy' } : { kind: 'uncovered' };
  }

  readonly #isReady = (request: CausalStoreRequest): boolean => {
    if (this.awaitsFirstCopy) return false;
    const { state, isPublishing } = this.#options.ledger;
    if (request.token === 'unknown' || (isPublishing && request.kind !== 'get')) return false;
    return state.coversAll(request.token);
  };

  #execute(request: CausalStoreRequest, nowMs: number, wallMs: number): void {
    const token = request.token as readonly CausalRecordId[];
    if (request.kind === 'get') {
      this.#respond(request.id, this.read(request.key, token) as CausalStoreResult);
      return;
    }
    const { ledger, exchange, quotaBytes = Number.POSITIVE_INFINITY } = this.#options;
    if (request.kind === 'delete') {
      const result = this.read(request.key, token);
      // The key is absent as far as this client can know, so no record is written.
      if (result?.kind === 'absent') {
        this.#respond(request.id, result);
        return;
      }
    }

    const { table } = ledger.state;
    const growthBytes =
      request.kind === 'put' ? Math.max(0, table.growthBytes(request.key, request.value)) : 0;
    if (growthBytes > 0 && table.bytes + this.#pendingBytes + growthBytes > quotaBytes) {
      this.#refuseForQuota(request, quotaBytes, nowMs);
      return;
    }
    this.#pendingBytes += growthBytes;

    const sequence = ledger.ownSequence + 1;
    const { group, own } = ledger;
    const write: Write = {
      kind: 'write',
      group,
      origin: own.origin,
      sequence,
      stamp: ledger.nextStamp(wallMs),
      dependencies: this.#dependencies(this.#withReplaced(token, table.get(request.key))),
      first: undefined,
      key: request.key,
      value: request.kind === 'put' ? request.value : undefined,
    };
    this.#writing.set(sequence, { request, growthBytes, dueMs: nowMs + limits.durableWaitMs });
    if ((request.copies ?? 1) > 1) exchange.sendAhead(sequence);
    ledger.write(write);
  }

  #refuseForQuota({ id }: CausalStoreRequest, quotaBytes: number, nowMs: number): void {
    const heldBy = this.#options.heldBy(nowMs);
    this.#respond(id, {
      kind: 'refused',
      why: 'full',
      cause: 'quota',
      ...(heldBy.length > 0 && { heldBy }),
    });
    if (nowMs < this.#reportQuotaAtMs) return;

    this.#reportQuotaAtMs = nowMs + limits.warnEveryMs;
    this.#options.emit({ type: 'report', report: { type: 'quota-reached', quotaBytes } });
  }

  /**
   * A write also depends on the one that it replaces. Otherwise a peer could collect a delete without having
   * seen the deleted value, which a merge would then take for a new one.
   */
  #withReplaced(token: readonly CausalRecordId[], replaced: Write | undefined): readonly CausalRecordId[] {
    const { own, state } = this.#options.ledger;
    if (replaced === undefined || replaced.origin === own.origin) return token;
    if (versionVectorIncludesRecord(state.claims.stable, replaced)) return token;

    const { origin, sequence } = replaced;
    if (token.some((dot) => dot.origin === origin && dot.sequence >= sequence)) return token;
    return [...token.filter((dot) => dot.origin !== origin), { origin, sequence }];
  }

  /**
   * Returns the record ids in a client's token that a new record must list as dependencies. This replica's
   * own earlier records are implied.
   */
  #dependencies(token: readonly CausalRecordId[]): readonly CausalRecordId[] {
    const { own } = this.#options.ledger;
    const isOwn = ({ origin }: CausalRecordId): boolean => origin === own.origin;
    return this.#withStandIns(token.some(isOwn) ? token.filter((dot) => !isOwn(dot)) : token);
  }

  #tokenAfter(token: readonly CausalRecordId[], write: Write): readonly CausalRecordId[] {
    const { state, own } = this.#options.ledger;
    const after = advanceCausalToken(state.claims, this.#withStandIns(token), write, write.dependencies);
    return compactCausalToken(state.claims, own.origin, after);
  }

  /** Replaces the id of each resubmitted write with the id of the record that resubmitted it. */
  #withStandIns(token: readonly CausalRecordId[]): readonly CausalRecordId[] {
    const { nodes, applied } = this.#options.ledger.state;
    if (!token.some((dot) => nodes.standInFor(applied, dot) !== dot)) return token;
    const freed = new Map<string, number>();
    for (const dot of token) {
      const { origin, sequence } = nodes.standInFor(applied, dot);
      advanceVersionVector(freed, origin, sequence);
    }
    return versionVectorToRecordIds(freed);
  }

  #respond(id: unknown, answer: CausalStoreResult): void {
    this.#options.emit({ type: 'answer', id, answer });
  }
}

/** The earliest deadline among requests that wait in arrival order. */
function firstDueMs(waiting: ReadonlyMap<number, { readonly dueMs: number }>): number {
  for (const { dueMs } of waiting.values()) return dueMs;
  return Number.POSITIVE_INFINITY;
}
