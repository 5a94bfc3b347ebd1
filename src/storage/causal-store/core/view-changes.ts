import type { ReplicaAdmission } from './admission.ts';
import type { ClientRequestTracker } from './clients.ts';
import type { MembershipChangeRequest, ReplicaEffect, ViewChangeResult } from './events.ts';
import type { PeerReplication } from './exchange.ts';
import type { JournaledReplicaState } from './ledger.ts';
import type { OwnRecordWriter } from './own-records.ts';
import { incarnationAt, removedIncarnationAt } from './view.ts';

export interface ViewChangeHandlerOptions {
  readonly ledger: JournaledReplicaState;
  readonly exchange: PeerReplication;
  readonly admission: ReplicaAdmission;
  readonly clients: ClientRequestTracker;
  readonly records: OwnRecordWriter;
  /** Whether this replica still waits for the members of the store that it has joined. */
  readonly isJoining: () => boolean;
  readonly emit: (effect: ReplicaEffect) => void;
}

type DiskRefusal = 'full' | 'busy' | undefined;

/** Handles an operator's requests to add and remove members. */
export class ViewChangeHandler {
  readonly #options: ViewChangeHandlerOptions;

  constructor(options: ViewChangeHandlerOptions) {
    this.#options = options;
  }

  handle(change: MembershipChangeRequest, refusing: DiskRefusal, nowMs: number): void {
    const { ledger, exchange, admission, clients, records, emit } = this.#options;
    const { id, address, present } = change;
    const { state, own } = ledger;
    const isReturn =
      present && address === own.address && (admission.isFenced || !state.members.has(address));

    const answer = this.#answerWithoutRecord(change, isReturn, refusing);
    if (answer !== undefined) {
      emit({ type: 'view-answer', id, answer });
      return;
    }

    // An addition keeps the removed process's name, because the next removal may come before that has joined.
    const who = present ? removedIncarnationAt(state, address) : incarnationAt(state, exchange, address);
    records.viewChange(address, present, who);
    clients.completeViewChange(ledger.ownSequence, id, nowMs);
    // The peers accept no record of a removed incarnation, so they would never hear of its return.
    if (isReturn) admission.restart();
  }

  #answerWithoutRecord(
    { address, present }: MembershipChangeRequest,
    isReturn: boolean,
    refusing: DiskRefusal,
  ): ViewChangeResult | undefined {
    const { ledger, exchange, admission, isJoining } = this.#options;
    const { members } = ledger.state;

    // An outsider does not know which incarnation a removal has to name.
    const isOutsider = isJoining() || (admission.isFenced && !exchange.hasOpen);
    if (!present && isOutsider) return { kind: 'refused', why: 'busy', cause: 'outsider' };

    if (members.has(address) === present && !isReturn) return { kind: 'unchanged' };
    if (present && !members.hasRoomFor(address)) return { kind: 'refused', why: 'too-many' };
    if (refusing !== undefined || ledger.isPublishing) return { kind: 'refused', why: refusing ?? 'busy' };
    return undefined;
  }
}
