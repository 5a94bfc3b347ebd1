import type { DiskHealth } from '../../journal/index.ts';
import { type LogBuffers, limits } from '../limits.ts';
import type { RaftMessage } from '../messages.ts';
import type { AppliedStateMachine } from './applied-state.ts';
import type { Member } from './entry.ts';
import type { Change, RaftProposal, RequestCorrelationHandle } from './events.ts';
import { dueIdentityEntry, type FoundingOptions, firstEntryOfTerm } from './founding.ts';
import { LeaderReplication } from './leadership.ts';
import { LeadershipTransfer } from './leadership-transfer.ts';
import { MembershipChanger } from './reconfiguration.ts';

export interface RaftLeaderRoleOptions extends FoundingOptions {
  readonly applied: AppliedStateMachine;
  readonly buffers: LogBuffers;
  readonly disk: DiskHealth;
}

/** One term as leader: it handles proposals, reads and membership changes until it steps down. */
export class RaftLeaderRole {
  readonly #options: RaftLeaderRoleOptions;
  readonly #leadership: LeaderReplication;
  readonly #handover: LeadershipTransfer;
  readonly #reconfiguration: MembershipChanger;
  /**
   * Whether this leader was elected as a non-voter, and only hands its entries to the voters. It commits
   * nothing, because a voter that loses its disk may not ask it, and would forget an acknowledgement.
   */
  readonly #isHandingBack: boolean;
  #heartbeatAtMs: number;
  #checkAtMs: number;

  constructor(options: RaftLeaderRoleOptions) {
    const { state, outbox } = options;
    this.#options = options;
    this.#isHandingBack = !state.membership.isVoter(state.id);
    this.#leadership = new LeaderReplication(options, firstEntryOfTerm(options));
    this.#handover = new LeadershipTransfer(this.#leadership, outbox);
    this.#reconfiguration = new MembershipChanger(state, this.#leadership, outbox);
    this.#heartbeatAtMs = outbox.nowMs;
    this.#checkAtMs = outbox.nowMs + limits.electionMs;
  }

  /**
   * The index of the term's first entry. Once that entry is applied, all entries of earlier terms have been
   * applied too.
   */
  get first(): number {
    return this.#leadership.first;
  }

  get wakeAtMs(): number {
    return Math.min(this.#heartbeatAtMs, this.#checkAtMs, this.#handover.wakeAtMs);
  }

  /** The match index of a follower. */
  matchOf(id: number): number | undefined {
    return this.#leadership.progressOf(id)?.match;
  }

  /** Returns false if this replica has not heard from a majority for too long, and must step down. */
  wake(): boolean {
    const { state, outbox, applied } = this.#options;
    const { nowMs } = outbox;
    if (nowMs >= this.#checkAtMs) {
      if (!this.#leadership.hasMajority(nowMs - limits.electionMs)) return false;
      this.#checkAtMs = nowMs + limits.electionMs / 2;
    }
    if (nowMs >= this.#heartbeatAtMs) {
      this.#heartbeatAtMs = nowMs + limits.heartbeatMs;
      this.#leadership.heartbeat(applied.index);
    }
    this.#handover.wake(this.#options.disk.isStuck);
    // Flushes the entries that were held back for a leadership transfer that failed.
    if (state.hasUnwritten) this.flush();
    return true;
  }

  propose(proposal: RaftProposal): void {
    const { requester, command } = proposal;
    const { held, heldBytes } = this.#handover;
    const hasRoom = this.#leadership.hasRoom(held.length + 1, heldBytes + command.byteLength);
    const { refusing } = this.#options.disk;
    if (refusing !== undefined || !hasRoom) {
      const answer = { kind: 'refused', why: refusing ?? 'busy' } as const;
      this.#options.outbox.push({ type: 'answer', requester, answer });
    } else if (this.#handover.isInProgress) this.#handover.hold(proposal);
    else this.#leadership.propose(proposal);
  }

  read(requester: RequestCorrelationHandle): void {
    if (this.#leadership.mayRead) this.#leadership.read(requester);
    else this.#options.outbox.push({ type: 'read-answer', requester, answer: 'busy' });
  }

  change(requester: RequestCorrelationHandle, change: Change): void {
    this.#reconfiguration.begin(requester, change, this.#options.applied.index);
  }

  hear(from: Member, message: RaftMessage): void {
    const { outbox, applied } = this.#options;
    const progress = this.#leadership.progressOf(from.id);
    if (progress === undefined) return;
    progress.heardMs = outbox.nowMs;
    if (message.kind === 'appended') progress.appended(message.match, outbox.nowMs);
    else if (message.kind === 'heard') progress.heard(message.round);
    else if (message.kind === 'rejected') {
      const { term, index } = message.hint;
      progress.rejected(
        this.#options.state.log.lastUpTo(term, Math.min(index, message.index - 1)).index + 1,
      );
    }
    this.#leadership.sendTo(from, applied.index);
  }

  linkUp(address: string): void {
    const seat = this.#options.state.membership.at(address);
    if (seat === undefined) return;
    this.#leadership.progressOf(seat.id)?.linked();
    this.#leadership.sendTo(seat, this.#options.applied.index);
  }

  linkDown(address: string): void {
    const seat = this.#options.state.membership.at(address);
    if (seat !== undefined) this.#leadership.progressOf(seat.id)?.linked();
  }

  snapshotSent(to: string): void {
    const seat = this.#options.state.membership.at(to);
    if (seat !== undefined) this.#leadership.progressOf(seat.id)?.snapshotEnded();
  }

  flush(): void {
    this.#leadership.flush(this.#options.applied.index);
  }

  /**
   * Commits the entries that a majority has, and responds to the waiting requests. Returns false if this
   * replica is no voter, and the voters no longer need it.
   */
  settle(): boolean {
    if (this.#isHandingBack) return this.#leadership.committed() < this.first;

    const { state, applied, outbox } = this.#options;
    applied.advance(state.log, this.#leadership.committed(), (at, effect) => {
      const requester = this.#leadership.requesterAt(at);
      if (requester !== undefined) {
        outbox.push({ type: 'answer', requester, answer: { kind: 'applied', ...effect } });
      }
    });
    for (const requester of this.#leadership.confirmed(applied.index)) {
      outbox.push({ type: 'read-answer', requester, answer: 'ready' });
    }
    const seatsAt = state.membership.index;
    this.#reconfiguration.settle(applied.index);
    this.#proposeIdWhenDue();
    if (state.membership.index > seatsAt) this.flush();
    this.#handover.settle();
    return state.membership.isVoter(state.id) || applied.index < state.membership.index;
  }

  /** Ends the leadership. The next leader may or may not commit the remaining entries. */
  end(): void {
    const { outbox } = this.#options;
    const { proposals, reads } = this.#leadership.left();
    for (const requester of proposals)
      outbox.push({ type: 'answer', requester, answer: { kind: 'unknown' } });
    const notLeader = { kind: 'not-leader', leader: undefined } as const;
    for (const { requester } of this.#handover.held)
      outbox.push({ type: 'answer', requester, answer: notLeader });
    for (const requester of reads) outbox.push({ type: 'read-answer', requester, answer: 'not-leader' });
    this.#reconfiguration.leave();
  }

  /** The entry repeats the members, so it waits until no change of them is in progress. */
  #proposeIdWhenDue(): void {
    const { state, applied } = this.#options;
    if (applied.index < state.membership.index || !state.membership.isVoter(state.id)) return;

    const entry = dueIdentityEntry(this.#options);
    if (entry !== undefined) state.add(entry);
  }
}
