import { limits } from '../../limits.ts';
import type { RpcMessage } from '../../messages.ts';
import type { Change, RaftProposal, ReceivedSnapshot, RequestCorrelationHandle } from './effects.ts';
import { RaftElection, type RaftRole, type RoleTransitions } from './election.ts';
import type { Member } from './entry.ts';
import { RaftFollower } from './follower.ts';
import type { RaftContext } from './hooks.ts';
import { RaftLeader } from './leader.ts';

/**
 * One Raft server: its role (figure 4), and the rules for all servers (figure 2). It checks the term of each
 * message, and then passes it to `election.ts`, `follower.ts` or `leader.ts`.
 *
 * Invariants: the term never falls, and a server leads only in a term in which it has won the election.
 */
export class RaftServer implements RoleTransitions {
  readonly follower: RaftFollower;
  readonly #context: RaftContext;
  readonly #election: RaftElection;
  #role: RaftRole = 'follower';
  #asLeader: RaftLeader | undefined;
  #knownLeader: Member | undefined;
  #leaderContactMs = Number.NEGATIVE_INFINITY;
  #isLeaderSuspected = false;

  constructor(context: RaftContext) {
    this.#context = context;
    this.#election = new RaftElection(context, this);
    this.follower = new RaftFollower(context);
  }

  /** A server in the pre-vote phase counts as a candidate. */
  get role(): RaftRole {
    return this.#role;
  }

  /** The leader's state, while this server leads. */
  get asLeader(): RaftLeader | undefined {
    return this.#asLeader;
  }

  /** The leader of the current term, as far as this server knows. */
  get knownLeader(): Member | undefined {
    return this.#knownLeader;
  }

  /** Whether this server leads, or has heard from a leader within the minimum election timeout. */
  get hasLeader(): boolean {
    if (this.#role === 'leader') return true;

    const silentMs = this.#context.outbox.nowMs - this.#leaderContactMs;
    return silentMs < limits.electionMs && !this.#isLeaderSuspected;
  }

  get isSavingSnapshot(): boolean {
    return this.follower.isSavingSnapshot;
  }

  get wakeAtMs(): number {
    return Math.min(this.#context.timer.atMs, this.#asLeader?.wakeAtMs ?? Number.POSITIVE_INFINITY);
  }

  receive(from: Member, message: RpcMessage): void {
    const { state } = this.#context;
    const isVoteRequest = message.kind === 'request-vote';

    // A server that hears from a leader ignores candidates that the leader did not choose (thesis, 4.2.3).
    if (isVoteRequest && this.hasLeader && !message.isHandover) return;

    // All servers: a later term in any request or response makes this server a follower in that term (5.1).
    if (message.term > state.term && !carriesPlannedTerm(message)) {
      const why = isVoteRequest ? 'another stands in a later term' : 'another has a later term';
      this.becomeFollower(message.term, why);
    }

    if (isVoteRequest) this.#election.onRequestVote(from, message);
    else if (message.term < state.term) this.#rejectStale(from, message);
    else this.#dispatch(from, message);
  }

  /** The InstallSnapshot RPC (figure 13). The driver has collected its chunks. */
  receiveSnapshot(from: Member, snapshot: ReceivedSnapshot): void {
    const { state } = this.#context;
    if (snapshot.term < state.term || this.isSavingSnapshot) return;
    if (snapshot.term > state.term) this.becomeFollower(snapshot.term, 'another has a later term');

    this.#onLeaderContact(from);
    this.follower.onInstallSnapshot(snapshot);
  }

  onSnapshotSaved(): void {
    const deferred = this.follower.onSnapshotSaved();
    if (deferred !== undefined) this.receive(deferred.leader, deferred.request);
  }

  /** Handles the timeouts that have elapsed. */
  wake(): void {
    const { state, timer, outbox } = this.#context;
    if (this.#asLeader?.hasLostMajority()) this.becomeFollower(state.term, 'no majority has been heard');
    this.#asLeader?.wake();

    // Followers and candidates: when the election timeout elapses, begin a new election (5.2).
    if (outbox.nowMs >= timer.atMs) this.#election.begin(this.#isLeaderSuspected ? 'link-lost' : 'timeout');
  }

  /** Called after each event, which may have let the leader commit more entries. */
  settle(): void {
    const leader = this.#asLeader;
    if (leader === undefined || !this.#context.hooks.mayCommit()) return;

    leader.commit();
    // A leader that has removed itself steps down once that change is committed (section 6).
    if (leader.isRemoved) this.becomeFollower(this.#context.state.term, 'it is no longer a voter');
  }

  /** A server that does not lead tells a client which one does (section 8). */
  propose(proposal: RaftProposal): void {
    if (this.#asLeader !== undefined) {
      this.#asLeader.propose(proposal);
      return;
    }
    const answer = { kind: 'not-leader', leader: this.#knownLeader } as const;
    this.#context.outbox.push({ type: 'answer', requester: proposal.requester, answer });
  }

  read(requester: RequestCorrelationHandle): void {
    if (this.#asLeader !== undefined) this.#asLeader.read(requester);
    else this.#context.outbox.push({ type: 'read-answer', requester, answer: 'not-leader' });
  }

  changeMembers(requester: RequestCorrelationHandle, change: Change): void {
    if (this.#asLeader !== undefined) {
      this.#asLeader.changeMembers(requester, change);
      return;
    }
    const answer = { kind: 'not-leader', leader: this.#knownLeader } as const;
    this.#context.outbox.push({ type: 'change-answer', requester, answer });
  }

  onLinkDown(address: string): void {
    this.#asLeader?.onLinkDown(address);
    this.follower.onLinkDown(address);
  }

  /** Takes the leader for gone until its next message, so that other candidates are no longer ignored. */
  suspectLeader(): void {
    this.#isLeaderSuspected = true;
  }

  /**
   * Figure 2 resets the election timer only for a leader's message or a granted vote, so that a candidate who
   * cannot win delays nobody. Here any later term resets it, because such a candidate fails its pre-vote.
   */
  becomeFollower(term: number, why: string): void {
    const { state, timer, outbox } = this.#context;
    if (term > state.term) {
      state.vote({ term, vote: undefined });
      this.#knownLeader = undefined;
    }
    this.#role = 'follower';
    timer.reset(outbox.nowMs);

    const leader = this.#asLeader;
    if (leader === undefined) return;
    this.#asLeader = undefined;
    this.#knownLeader = undefined;
    leader.stepDown();
    outbox.report({ type: 'stepped-down', term: state.term, why });
  }

  becomeCandidate(): void {
    this.#role = 'candidate';
    this.#knownLeader = undefined;
  }

  becomeLeader(): void {
    const { state, timer, outbox } = this.#context;
    this.#role = 'leader';
    this.#knownLeader = state.membership.seatOf(state.id);
    timer.stop();

    this.#asLeader = new RaftLeader(this.#context);
    outbox.report({ type: 'leader', term: state.term, id: state.id });
    this.#asLeader.flush();
  }

  /**
   * AppendEntries, step 1: the leader of an earlier term is told the current one, and steps down (5.1). Only
   * the term of the response matters, so it is `heard`. `rejected` would also describe the log.
   */
  #rejectStale(from: Member, message: RpcMessage): void {
    const { state, outbox } = this.#context;
    const isFromLeader = message.kind === 'append' || message.kind === 'heartbeat';
    if (isFromLeader) outbox.sendWhenDurable(from, { kind: 'heard', term: state.term, round: 0 });
  }

  #dispatch(from: Member, message: Exclude<RpcMessage, { kind: 'request-vote' }>): void {
    switch (message.kind) {
      case 'vote':
        this.#election.onVote(from, message);
        break;
      case 'append':
        this.#onLeaderContact(from);
        this.follower.onAppendEntries(from, message);
        break;
      case 'heartbeat':
        this.#onLeaderContact(from);
        this.follower.onHeartbeat(from, message);
        break;
      case 'timeout-now':
        this.#election.begin('handover');
        break;
      case 'appended':
      case 'rejected':
      case 'heard':
        this.#asLeader?.onResponse(from, message);
        break;
    }
  }

  /** A message of the current leader ends a candidacy, and resets the election timer (5.2). */
  #onLeaderContact(leader: Member): void {
    const { state, timer, outbox, hooks } = this.#context;
    if (this.#role !== 'follower') this.becomeFollower(state.term, 'another leads');
    if (this.#knownLeader?.id !== leader.id)
      outbox.report({ type: 'leader', term: state.term, id: leader.id });

    this.#knownLeader = leader;
    this.#leaderContactMs = outbox.nowMs;
    this.#isLeaderSuspected = false;
    hooks.onLeaderContact();
    timer.reset(outbox.nowMs);
  }
}

/** A pre-vote and its grant name the term of an election that has not begun (thesis, 9.6). */
function carriesPlannedTerm(message: RpcMessage): boolean {
  if (message.kind === 'request-vote') return message.isPreVote;
  return message.kind === 'vote' && message.isPreVote && message.isGranted;
}
