import { limits } from '../limits.ts';
import type { RaftMessage } from '../messages.ts';
import type { RaftElection, RequestVote } from './election.ts';
import type { LogPosition, Member } from './entry.ts';
import type {
  Change,
  ElectionCause,
  RaftProposal,
  ReceivedSnapshot,
  RequestCorrelationHandle,
} from './events.ts';
import { type AppendEntriesMessage, handleAppendEntries } from './follower.ts';
import { RaftLeaderRole, type RaftLeaderRoleOptions } from './leader-term.ts';
import type { MembershipInquiry } from './membership-inquiry.ts';

export type RaftRole = 'follower' | 'candidate' | 'leader';

export interface ConsensusOptions extends RaftLeaderRoleOptions {
  readonly election: RaftElection;
  readonly inquiry: MembershipInquiry;
  /** A replica whose log is behind this position must not lead; see `recovery.ts`. */
  readonly floor: () => LogPosition | undefined;
}

/**
 * Roles and terms (Raft, 5.1, 5.2, figure 4). A replica that sees a later term becomes a follower in it, and
 * a term has at most one leader.
 */
export class RaftRoleMachine {
  readonly #options: ConsensusOptions;
  /** The current role. The candidate role includes the pre-vote phase that precedes an election. */
  #role: RaftRole = 'follower';
  #isPreVote = false;
  #lead: RaftLeaderRole | undefined;
  #leader: Member | undefined;
  #contactMs = Number.NEGATIVE_INFINITY;
  /** Whether the link to the leader has broken since its last message. */
  #isLeaderLost = false;
  /** Whether this non-voter has led until a majority of the voters had its log. */
  #isRelieved = false;
  /** The log is known to match the current leader's up to this index. */
  #verified = 0;
  /** A snapshot has replaced the log but is not durable yet, so nothing can be appended. */
  #isSaving = false;
  /**
   * The latest append that has arrived meanwhile. A leader repeats only probes, so without a response to that
   * append it would not learn what this replica has missed.
   */
  #deferred: { readonly from: Member; readonly append: AppendEntriesMessage } | undefined;

  constructor(options: ConsensusOptions) {
    this.#options = options;
  }

  get role(): RaftRole {
    return this.#role;
  }

  get lead(): RaftLeaderRole | undefined {
    return this.#lead;
  }

  get leader(): Member | undefined {
    return this.#leader;
  }

  get isSaving(): boolean {
    return this.#isSaving;
  }

  /** Whether this replica leads, or has heard from a leader within the election timeout. */
  get hasLeader(): boolean {
    if (this.#lead !== undefined) return true;
    return !this.#isLeaderLost && this.#options.outbox.nowMs - this.#contactMs < limits.electionMs;
  }

  get wakeAtMs(): number {
    return Math.min(this.#options.election.atMs, this.#lead?.wakeAtMs ?? Number.POSITIVE_INFINITY);
  }

  wake(): void {
    const { election, outbox } = this.#options;
    if (this.#lead?.wake() === false) this.follow(this.#options.state.term, 'no majority has been heard');
    if (outbox.nowMs < election.atMs) return;
    this.#campaign(this.#isLeaderLost ? 'link-lost' : 'timeout');
  }

  /** Performs any work that the last event has made possible. */
  settle(): void {
    if (this.#lead?.settle() !== false) return;
    this.#isRelieved = true;
    this.follow(this.#options.state.term, 'it is no longer a voter');
  }

  propose(proposal: RaftProposal): void {
    if (this.#lead !== undefined) {
      this.#lead.propose(proposal);
      return;
    }
    const answer = { kind: 'not-leader', leader: this.#leader } as const;
    this.#options.outbox.push({ type: 'answer', requester: proposal.requester, answer });
  }

  read(requester: RequestCorrelationHandle): void {
    if (this.#lead !== undefined) this.#lead.read(requester);
    else this.#options.outbox.push({ type: 'read-answer', requester, answer: 'not-leader' });
  }

  change(requester: RequestCorrelationHandle, change: Change): void {
    if (this.#lead !== undefined) {
      this.#lead.change(requester, change);
      return;
    }
    const answer = { kind: 'not-leader', leader: this.#leader } as const;
    this.#options.outbox.push({ type: 'change-answer', requester, answer });
  }

  linkDown(address: string): void {
    this.#lead?.linkDown(address);
    if (this.#deferred?.from.address === address) this.#deferred = undefined;
    if (this.#role !== 'follower' || this.#leader?.address !== address) return;
    this.#isLeaderLost = true;
    this.#options.election.hasten(this.#options.outbox.nowMs);
  }

  /**
   * Handles a pause of this process. Another replica may have become leader during the pause; if so, its
   * heartbeat arrives soon.
   */
  paused(pausedMs: number): void {
    const { state, election, outbox } = this.#options;
    if (this.#lead === undefined) election.postpone(outbox.nowMs);
    else if (pausedMs >= limits.electionMs) this.follow(state.term, 'this process did not run for a while');
  }

  /**
   * Handles a message, checking its term first (Raft, 5.1): an older term is rejected, and a newer term makes
   * this replica a follower.
   */
  hear(from: Member, message: Exclude<RaftMessage, { kind: 'recall' | 'recalled' }>): void {
    if (message.kind === 'request-vote') {
      this.#onRequestVote(from, message);
      return;
    }
    const { state, outbox } = this.#options;
    // A granted pre-vote carries the term of the planned election, so it must not advance this replica's
    // term.
    const isPromised = message.kind === 'vote' && message.isPreVote && message.isGranted;
    if (message.term > state.term && !isPromised) this.follow(message.term, 'another has a later term');
    if (message.term < state.term) {
      // A stale leader is told the newer term. Otherwise, after a partition, it would continue to lead.
      const isLeader = message.kind === 'append' || message.kind === 'heartbeat';
      if (isLeader) outbox.promise(from, { kind: 'heard', term: state.term, round: 0 });
      return;
    }
    switch (message.kind) {
      case 'vote':
        this.#onVote(from, message.isPreVote, message.isGranted);
        break;
      case 'append':
        this.#onAppend(from, message);
        break;
      case 'heartbeat':
        this.#onLeaderContact(from);
        this.#advance(message.commit);
        this.#answerHeartbeat(from, message.round);
        break;
      case 'timeout-now':
        this.#campaign('handover');
        break;
      default:
        this.#lead?.hear(from, message);
    }
  }

  /** Replaces the local state with the leader's snapshot. Returns false if the snapshot has nothing new. */
  install(from: Member, { term, head, chunks }: ReceivedSnapshot): boolean {
    const { state, applied, outbox } = this.#options;
    if (term < state.term || this.#isSaving) return false;
    if (term > state.term) this.follow(term, 'another has a later term');
    this.#onLeaderContact(from);
    if (head.base.index <= state.everApplied && state.log.contradicts(head.base)) {
      outbox.push({ type: 'diverged', index: head.base.index });
      return false;
    }
    if (head.base.index <= applied.index) return false;

    this.#dropConflictingId(head.logId);
    if (state.log.termAt(head.base.index) === head.base.term) {
      // The log already has the snapshot's entries, and perhaps later ones that were acknowledged (Raft, 7).
      this.#verified = Math.max(this.#verified, head.base.index);
      this.#advance(head.base.index);
      return false;
    }
    applied.restore(head.base.index, chunks);
    state.reset(head.base, head.seats, head.logId);
    this.#verified = head.base.index;
    this.#isSaving = true;
    outbox.push({ type: 'save-snapshot' });
    return true;
  }

  saved(): void {
    const deferred = this.#deferred;
    this.#isSaving = false;
    this.#deferred = undefined;
    if (deferred !== undefined) this.hear(deferred.from, deferred.append);
  }

  follow(term: number, why: string): void {
    const { state, election, outbox } = this.#options;
    const lead = this.#lead;
    if (term > state.term) {
      state.vote({ term, vote: undefined });
      this.#leader = undefined;
      this.#verified = 0;
    }
    this.#role = 'follower';
    election.postpone(outbox.nowMs);
    if (lead === undefined) return;
    this.#lead = undefined;
    this.#leader = undefined;
    lead.end();
    outbox.report({ type: 'stepped-down', term: state.term, why });
  }

  #onRequestVote(from: Member, request: RequestVote): void {
    const { state, election, outbox, floor } = this.#options;
    const { term, last, isPreVote, isHandover } = request;
    // A replica that has recently heard from a leader refuses to vote for a challenger (thesis, 4.2.3).
    if (this.hasLeader && !isHandover) return;
    const isGood = election.isUpToDate(last, floor());
    if (isPreVote) {
      const isGranted = term > state.term && isGood;
      outbox.promise(from, { kind: 'vote', term: isGranted ? term : state.term, isPreVote, isGranted });
      return;
    }
    if (term > state.term) this.follow(term, 'another stands in a later term');
    const isGranted = term === state.term && isGood && election.isFreeFor(from.id);
    if (isGranted) {
      if (state.ballot.vote === undefined) state.vote({ term, vote: from.id });
      election.postpone(outbox.nowMs);
      state.whenDurable(() => {
        if (this.#role === 'follower' && state.term === term) election.postpone(outbox.nowMs);
      });
    }
    outbox.promise(from, { kind: 'vote', term: state.term, isPreVote, isGranted });
  }

  #onVote(from: Member, isPreVote: boolean, isGranted: boolean): void {
    if (this.#role !== 'candidate' || !isGranted || isPreVote !== this.#isPreVote) return;
    this.#options.election.count(from.id);
    this.#countVotes(false);
  }

  #onAppend(from: Member, append: AppendEntriesMessage): void {
    const { state, peers, outbox } = this.#options;
    this.#onLeaderContact(from);
    if (this.#isSaving) {
      this.#deferred = { from, append };
      return;
    }

    this.#dropConflictingId(peers.logIdOf(from.address));
    const taken = handleAppendEntries(state, state.everApplied, append);
    if ('divergedAt' in taken) {
      outbox.push({ type: 'diverged', index: taken.divergedAt });
      return;
    }

    const { term } = append;
    if ('hint' in taken) {
      const { index } = append.previous;
      outbox.promise(from, { kind: 'rejected', term, index, hint: taken.hint });
      return;
    }
    this.#verified = Math.max(this.#verified, taken.match);
    this.#advance(append.commit);
    outbox.promise(from, { kind: 'appended', term, match: taken.match });
  }

  /** An uncommitted id that is not the leader's is a conflict, even if the terms are equal. */
  #dropConflictingId(leaderLogId: number | undefined): void {
    const { state } = this.#options;
    const index = state.identity.conflictWith(leaderLogId);
    if (index === undefined) return;

    state.truncate(index);
    this.#verified = Math.min(this.#verified, index - 1);
  }

  /**
   * The response vouches only for the term, so it does not wait for entries on a slow disk. A disk that is
   * full or has stopped does hold it back, so that a leader which can commit nothing steps down.
   */
  #answerHeartbeat(leader: Member, round: number): void {
    const { state, outbox, disk } = this.#options;
    const response = { kind: 'heard', term: state.term, round } as const;
    const isDiskStuck = disk.isStuck || state.waiting >= limits.promisesMax;

    if (state.isBallotDurable && !isDiskStuck) outbox.send(leader.address, response);
    else outbox.promise(leader, response);
  }

  #onLeaderContact(from: Member): void {
    const { state, election, outbox } = this.#options;
    if (this.#role !== 'follower') this.follow(state.term, 'another leads');
    if (this.#leader?.id !== from.id) outbox.report({ type: 'leader', term: state.term, id: from.id });
    this.#leader = from;
    this.#contactMs = outbox.nowMs;
    this.#isLeaderLost = false;
    this.#isRelieved = false;
    election.settle();
    election.postpone(outbox.nowMs);
  }

  /** Applies only entries that are known to match the leader's. */
  #advance(commit: number): void {
    const { state, applied } = this.#options;
    applied.advance(state.log, Math.min(commit, this.#verified), () => {});
  }

  #campaign(cause: ElectionCause): void {
    const { state, election, outbox, floor, disk } = this.#options;
    election.postpone(outbox.nowMs);
    const isAble = this.#mayLead() && election.isUpToDate(state.log.last, floor());
    if (this.#lead !== undefined || !isAble || this.#isSaving || disk.isStuck) return;
    // The last election has not failed while this replica's vote in it waits for the disk.
    if (!state.isBallotDurable) return;

    this.#role = 'candidate';
    this.#leader = undefined;
    this.#isPreVote = cause !== 'handover';
    if (this.#isPreVote) outbox.report({ type: 'election', term: state.term + 1, cause });
    this.#requestVotes(cause === 'handover');
  }

  /**
   * A replica that is no voter may lead if its log may be the only one that can win an election: while the
   * voters wait for it, or until they have its removal (thesis, 4.2.2). Its own vote does not count.
   */
  #mayLead(): boolean {
    const { state, applied, inquiry } = this.#options;
    const { id, membership } = state;
    if (membership.isVoter(id) || inquiry.isAwaitedByVoters) return true;
    if (this.#isRelieved || membership.index <= applied.index) return false;
    return membership.seatsAt(membership.index - 1).some((seat) => seat.id === id && seat.isVoter);
  }

  #requestVotes(isHandover: boolean): void {
    const { state, election, outbox } = this.#options;
    if (!this.#isPreVote) {
      state.vote({ term: state.term + 1, vote: state.id });
      this.#verified = 0;
    }
    const request = election.stand(this.#isPreVote, isHandover);
    for (const seat of state.membership.voters) if (seat.id !== state.id) outbox.promise(seat, request);
    // The candidate's own vote counts once it is durable.
    const { term } = state;
    const sinceMs = outbox.nowMs;
    state.whenDurable(() => {
      if (this.#role !== 'candidate' || state.term !== term) return;

      // A voter needs up to two flushes, which probably take as long as this one did. A chosen successor
      // waits the longest: if it gave up on slower voters, the next leader would only choose it again.
      const { voteFlushMsMax } = limits;
      const flushMs = isHandover ? voteFlushMsMax : Math.min(outbox.nowMs - sinceMs, voteFlushMsMax);
      if (flushMs > 0) election.postpone(outbox.nowMs + 2 * flushMs);
      this.#countVotes(isHandover);
    });
  }

  #countVotes(isHandover: boolean): void {
    const { state, election, outbox } = this.#options;
    if (!election.isWon) return;
    if (this.#isPreVote) {
      this.#isPreVote = false;
      this.#requestVotes(isHandover);
      return;
    }
    if (election.needsConfirmation) {
      const request = election.request(false, isHandover);
      for (const voter of election.beginConfirmation()) outbox.promise(voter, request);
      return;
    }
    this.#role = 'leader';
    this.#leader = state.membership.seatOf(state.id);
    election.settle();
    election.stop();
    this.#lead = new RaftLeaderRole(this.#options);
    outbox.report({ type: 'leader', term: state.term, id: state.id });
    this.#lead.flush();
  }
}
