import { limits } from '../../limits.ts';
import type { MemberChange } from '../data/record.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { Time, ViewChangeRequest } from '../events.ts';
import type { Peers } from '../peers/peers.ts';
import type { ViewChangeResult } from '../results.ts';
import type { FirstCopy } from './first-copy.ts';
import { writeViewChange } from './member-records.ts';
import type { OwnRemoval } from './own-removal.ts';

export interface ViewChangesParts {
  readonly ledger: Ledger;
  readonly peers: Peers;
  readonly effects: Effects;
  readonly ownRemoval: OwnRemoval;
  readonly firstCopy: FirstCopy;
}

/**
 * Handles an operator's requests to add and remove members. Each becomes a record, which is replicated like a
 * write. A replica that applies a removal fences that address (verdict.ts), and the replica there decides
 * whether it has started since (own-removal.ts).
 */
export class ViewChanges {
  readonly #parts: ViewChangesParts;
  /** The requests whose record is not durable yet, by its sequence. */
  readonly #pending = new Map<number, { readonly id: unknown; readonly dueMs: number }>();

  constructor(parts: ViewChangesParts) {
    this.#parts = parts;
  }

  get dueMs(): number {
    return this.#pending.values().next().value?.dueMs ?? Number.POSITIVE_INFINITY;
  }

  handle(request: ViewChangeRequest, { nowMs, wallMs }: Time): void {
    const { ledger, ownRemoval } = this.#parts;
    const { id, address, present } = request;
    const isOwnAddition = present && address === ledger.own.address;
    const isReturn = isOwnAddition && (ownRemoval.isRemoved || !ledger.state.members.has(address));

    const result = this.#resultWithoutRecord(request, isReturn);
    if (result !== undefined) {
      this.#respond(id, result);
      return;
    }

    const stamp = writeViewChange(ledger, address, present, wallMs);
    this.#pending.set(ledger.ownSequence, { id, dueMs: nowMs + limits.durableWaitMs });
    // The peers take no record from a removed replica, so its return counts as a start, and it asks to join.
    if (isReturn) ownRemoval.onStart(stamp);
  }

  /** Handles a member change of this incarnation that is durable and applied. */
  onApplied({ sequence }: MemberChange): void {
    const pending = this.#pending.get(sequence);
    if (pending === undefined) return;

    this.#pending.delete(sequence);
    this.#respond(pending.id, { kind: 'changed' });
  }

  /** Gives up waiting for a stalled disk. The changes may still take effect. */
  expire(nowMs: number): void {
    for (const [sequence, { id, dueMs }] of this.#pending) {
      if (dueMs > nowMs) break;
      this.#pending.delete(sequence);
      this.#respond(id, { kind: 'unsettled' });
    }
  }

  #resultWithoutRecord(
    { address, present }: ViewChangeRequest,
    isReturn: boolean,
  ): ViewChangeResult | undefined {
    const { ledger, peers, ownRemoval, firstCopy } = this.#parts;
    const { members } = ledger.state;

    // An outsider does not know the members yet, or its removal would reach none of them.
    const isOutsider = firstCopy.isCopying || (ownRemoval.isRemoved && !peers.hasOpen);
    if (!present && isOutsider) return { kind: 'refused', why: 'busy', cause: 'outsider' };

    if (members.has(address) === present && !isReturn) return { kind: 'unchanged' };
    if (present && !members.hasRoomFor(address)) return { kind: 'refused', why: 'too-many' };
    if (!ledger.takesRecords) return { kind: 'refused', why: ledger.diskRefusal ?? 'busy' };
    return undefined;
  }

  #respond(id: unknown, result: ViewChangeResult): void {
    this.#parts.effects.push({ type: 'respond-to-view-change', id, result });
  }
}
