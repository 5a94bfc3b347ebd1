import { InFlightMap } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import type { RecordId, Write } from '../data/record.ts';
import type { RecordApplyResult } from '../data/state.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { CausalStoreRequest, Time } from '../events.ts';
import type { RecordSender } from '../replication/record-sender.ts';
import type { Copies } from './copies.ts';
import { dependenciesOfWrite } from './dependencies.ts';
import type { Quota } from './quota.ts';

export interface WritesParts {
  readonly ledger: Ledger;
  readonly effects: Effects;
  readonly recordSender: RecordSender;
  readonly quota: Quota;
  readonly copies: Copies;
}

/** A request whose record is not durable yet. */
interface PendingWrite {
  readonly request: CausalStoreRequest;
  readonly reservedBytes: number;
  readonly dueMs: number;
}

/**
 * Turns a client's put or delete into a record, and responds once that is durable. Nothing here sends the
 * record: after every event, the driver takes each peer's next records from `RecordSender.nextBatchFor`.
 */
export class Writes {
  readonly #parts: WritesParts;
  /** By the sequence of the record, and thus in the order of their deadlines. */
  readonly #pending = new InFlightMap<number, PendingWrite>();

  constructor(parts: WritesParts) {
    this.#parts = parts;
  }

  get dueMs(): number {
    return this.#pending.oldest?.dueMs ?? Number.POSITIVE_INFINITY;
  }

  /** Appends the write to the journal. The replica has applied all that `token` names. */
  append(request: CausalStoreRequest, token: readonly RecordId[], { nowMs, wallMs }: Time): void {
    const { ledger, effects, recordSender, quota } = this.#parts;
    const { key, copies = 1 } = request;
    const value = request.kind === 'put' ? request.value : undefined;

    const reservedBytes = quota.reserve(key, value);
    if (reservedBytes === undefined) {
      effects.respond(request.id, quota.refuse(nowMs));
      return;
    }

    const { group, origin, sequence, stamp } = ledger.nextHead(wallMs);
    const dependencies = dependenciesOfWrite(ledger.state, origin, token, key);
    this.#pending.set(sequence, { request, reservedBytes, dueMs: nowMs + limits.durableWaitMs });
    if (copies > 1) recordSender.sendAhead(sequence);
    ledger.write({
      kind: 'write',
      group,
      origin,
      sequence,
      stamp,
      dependencies,
      first: undefined,
      key,
      value,
    });
  }

  /** Handles a write of this incarnation that is durable and applied. */
  onApplied({ origin, sequence }: Write, { existed }: RecordApplyResult, nowMs: number): void {
    const { effects, copies } = this.#parts;
    const request = this.#take(sequence);
    if (request === undefined) return;

    // The write depends on all that the client had seen, so its id alone is the next token.
    const token = [{ origin, sequence }];
    if (request.kind === 'delete' && !existed) {
      effects.respond(request.id, { kind: 'absent', token });
      return;
    }

    const putKind = existed ? 'replaced' : 'created';
    const kind = request.kind === 'delete' ? 'deleted' : putKind;
    copies.respondWhenCopied(request, sequence, { kind, token, isReplicated: true }, nowMs);
  }

  /** Gives up waiting for a stalled disk. The writes may still take effect. */
  expire(nowMs: number): void {
    for (const [sequence, { request, dueMs }] of this.#pending) {
      if (dueMs > nowMs) break;
      this.#take(sequence);
      this.#parts.effects.respond(request.id, { kind: 'unsettled' });
    }
  }

  #take(sequence: number): CausalStoreRequest | undefined {
    const pending = this.#pending.get(sequence);
    if (pending === undefined) return undefined;

    this.#pending.delete(sequence);
    this.#parts.quota.release(pending.reservedBytes);
    return pending.request;
  }
}
