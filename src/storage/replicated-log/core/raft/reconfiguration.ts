import { limits } from '../../limits.ts';
import { membershipRaftEntry } from '../../wire.ts';
import type { Change, ChangeResult, RequestCorrelationHandle } from './effects.ts';
import { isMemberId, type Seat } from './entry.ts';
import type { RaftContext } from './hooks.ts';
import type { LogReplication } from './replication.ts';

/**
 * Changes the membership one server at a time (thesis, 4.1), which replaces the paper's joint consensus. A
 * new member is a learner until it has caught up in a short round, and then becomes a voter (thesis, 4.2.1).
 * No change begins before an entry of the current term is committed (Ongaro, "bug in single-server membership
 * changes", raft-dev, 2015).
 */
export class MembershipChanger {
  readonly #context: RaftContext;
  readonly #replication: LogReplication;
  /** The requests that await their result: at most one addition and one removal. */
  readonly #pending = new Map<
    Change['kind'],
    { readonly requester: RequestCorrelationHandle; readonly id: number }
  >();

  constructor(context: RaftContext, replication: LogReplication) {
    this.#context = context;
    this.#replication = replication;
  }

  begin(requester: RequestCorrelationHandle, change: Change): void {
    const seats = this.#mayBegin(change) ? this.#seatsAfter(change) : inProgress;
    if (typeof seats === 'string') {
      this.#respond(requester, { kind: 'refused', why: seats });
      return;
    }
    if (this.#pending.get('add')?.id === change.id) {
      this.#end('add', { kind: 'refused', why: 'It was removed before it had kept up.' });
    }
    this.#pending.set(change.kind, { requester, id: change.id });
    this.#appendConfiguration(seats);
  }

  /**
   * Continues a change in progress, even one of a previous leader, and responds when all of it is committed.
   */
  settle(): void {
    if (!this.#isSettled()) return;
    this.#end('remove', { kind: 'changed' });

    const { state, hooks } = this.#context;
    const { seats } = state.membership;
    const mayPromote = hooks.mayAppend();
    const learner = seats.find(({ id, isVoter }) => mayPromote && !isVoter && this.#hasCaughtUp(id));
    if (learner !== undefined) {
      const promoted = (seat: Seat): Seat => (seat === learner ? { ...seat, isVoter: true } : seat);
      this.#appendConfiguration(seats.map(promoted));
      return;
    }

    const addition = this.#pending.get('add');
    const isAdded = addition !== undefined && state.membership.isVoter(addition.id);
    if (isAdded) this.#end('add', { kind: 'changed' });
  }

  /** Leadership is lost, so the outcome of the change is unknown to this replica. */
  abandon(): void {
    this.#end('add', { kind: 'unknown' });
    this.#end('remove', { kind: 'unknown' });
  }

  /**
   * Whether a change may begin. A removal need not wait for a learner, which may never have started, or may
   * itself wait for the dead voter that is to be removed.
   */
  #mayBegin(change: Change): boolean {
    return !this.#pending.has(change.kind) && this.#isSettled();
  }

  /** Returns the membership after the change, or a sentence that says why it is refused. */
  #seatsAfter(change: Change): readonly Seat[] | string {
    const { seats } = this.#context.state.membership;
    if (change.kind === 'remove') {
      const rest = seats.filter(({ id }) => id !== change.id);
      if (rest.length === seats.length) return `There is no member ${change.id}.`;
      return rest.some(({ isVoter }) => isVoter) ? rest : 'The last voter cannot be removed.';
    }
    const { id, address } = change;
    if (!isMemberId(id)) return `The id of a member is a whole number from 1 to ${limits.memberIdMax}.`;
    const taken = seats.find((seat) => seat.id === id || seat.address === address);
    if (taken !== undefined) return `Member ${taken.id} at ${taken.address} is there already.`;
    if (seats.length >= limits.membersMax)
      return `There are ${limits.membersMax} members, the most there can be.`;
    return [...seats, { id, address, isVoter: false }];
  }

  #end(kind: Change['kind'], result: ChangeResult): void {
    const pending = this.#pending.get(kind);
    this.#pending.delete(kind);
    if (pending !== undefined) this.#respond(pending.requester, result);
  }

  #respond(requester: RequestCorrelationHandle, answer: ChangeResult): void {
    this.#context.outbox.push({ type: 'change-answer', requester, answer });
  }

  #appendConfiguration(seats: readonly Seat[]): void {
    const { state } = this.#context;
    state.add(membershipRaftEntry(state.term, seats));
    this.#replication.trackMembers();
  }

  /** Whether the latest configuration is committed, and an entry of this term too. */
  #isSettled(): boolean {
    const { state, applied } = this.#context;
    return this.#replication.hasCommittedInTerm && applied.index >= state.membership.index;
  }

  #hasCaughtUp(id: number): boolean {
    const { state, outbox } = this.#context;
    return this.#replication.progressOf(id)?.catchUp(state.log.lastIndex, outbox.nowMs) === true;
  }
}

const inProgress = 'Another change of the members is in progress: try again when it is over.';
