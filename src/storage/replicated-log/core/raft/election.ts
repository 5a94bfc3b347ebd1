import type { RequestVote, RequestVoteResponse } from '../../messages.ts';
import type { ElectionCause } from './effects.ts';
import { compareLogPositions, type LogPosition, type Member } from './entry.ts';
import type { RaftContext } from './hooks.ts';

export type RaftRole = 'follower' | 'candidate' | 'leader';

/** What an election needs of its server. */
export interface RoleTransitions {
  readonly role: RaftRole;
  readonly isSavingSnapshot: boolean;
  becomeCandidate(): void;
  becomeLeader(): void;
}

/**
 * Leader election: the RequestVote RPC, and the rules for candidates (figure 2; 5.2, 5.4.1). A server casts
 * at most one vote in a term, and only for a log that is at least as up to date as its own. So a term has at
 * most one leader (Election Safety), which has every committed entry (Leader Completeness).
 *
 * An election begins with a pre-vote (thesis, 9.6), which asks the same question and changes no term. So a
 * server that is cut off cannot raise its term, and depose a healthy leader when it returns.
 */
export class RaftElection {
  readonly #context: RaftContext;
  readonly #server: RoleTransitions;
  /** The candidate's latest request, and the servers that have granted it. */
  #request: RequestVote | undefined;
  readonly #votes = new Set<number>();

  constructor(context: RaftContext, server: RoleTransitions) {
    this.#context = context;
    this.#server = server;
  }

  /** The receiver of RequestVote. The server has already adopted the term of a later election. */
  onRequestVote(candidate: Member, request: RequestVote): void {
    if (request.isPreVote) {
      this.#onPreVote(candidate, request);
      return;
    }

    const { state, outbox } = this.#context;
    // 1. Refuse a candidate of an earlier term (5.1).
    const isCurrent = request.term === state.term;
    // 2. Vote for one candidate in a term (5.2), and only if its log is up to date (5.4.1).
    const votedFor = state.ballot.vote;
    const isVoteFree = votedFor === undefined || votedFor === candidate.id;
    const isGranted = isCurrent && isVoteFree && this.#isUpToDate(request.last);

    if (isGranted) this.#grantVote(candidate);
    outbox.sendWhenDurable(candidate, { kind: 'vote', term: state.term, isPreVote: false, isGranted });
  }

  /**
   * Becomes a candidate, and holds the pre-vote. The paper's election follows in `#beginTerm`. The successor
   * that a leader has chosen needs no pre-vote (thesis, 3.10).
   */
  begin(cause: ElectionCause): void {
    const { state, timer, outbox, hooks } = this.#context;
    timer.reset(outbox.nowMs);
    if (this.#server.role === 'leader' || !hooks.mayStand()) return;

    // The disk must first store the log that a snapshot has replaced, and the vote of the last election.
    if (this.#server.isSavingSnapshot || !state.isBallotDurable) return;

    this.#server.becomeCandidate();
    if (cause === 'handover') {
      this.#beginTerm({ isHandover: true });
      return;
    }
    outbox.report({ type: 'election', term: state.term + 1, cause });
    this.#requestVotes({ term: state.term + 1, isPreVote: true, isHandover: false });
  }

  /** The server has already dropped the responses of earlier terms. */
  onVote(voter: Member, { isPreVote, isGranted }: RequestVoteResponse): void {
    const isAwaited = this.#server.role === 'candidate' && isPreVote === this.#request?.isPreVote;
    if (!isAwaited || !isGranted) return;

    this.#votes.add(voter.id);
    this.#countVotes(voter.id);
  }

  /** Says whether the candidate would get the vote in its next term, and stores nothing. */
  #onPreVote(candidate: Member, request: RequestVote): void {
    const { state, outbox } = this.#context;
    const isGranted = request.term > state.term && this.#isUpToDate(request.last);
    const term = isGranted ? request.term : state.term;
    outbox.sendWhenDurable(candidate, { kind: 'vote', term, isPreVote: true, isGranted });
  }

  /** Of two logs, the one with the later last term is more up to date, and then the longer one (5.4.1). */
  #isUpToDate(last: LogPosition): boolean {
    const { state, hooks } = this.#context;
    return compareLogPositions(last, state.log.last) >= 0 && hooks.mayVoteFor(last);
  }

  /** Granting a vote resets the election timer: now, and again when the disk lets the response leave. */
  #grantVote(candidate: Member): void {
    const { state, timer, outbox } = this.#context;
    const { term } = state;
    if (state.ballot.vote === undefined) state.vote({ term, vote: candidate.id });

    timer.reset(outbox.nowMs);
    state.whenDurable(() => {
      if (this.#server.role === 'follower' && state.term === term) timer.reset(outbox.nowMs);
    });
  }

  /** Candidates: increment the term, vote for oneself, and request the others' votes (5.2). */
  #beginTerm({ isHandover }: Pick<RequestVote, 'isHandover'>): void {
    const { state, timer } = this.#context;
    state.vote({ term: state.term + 1, vote: state.id });
    timer.countElection();
    this.#requestVotes({ term: state.term, isPreVote: false, isHandover });
  }

  #requestVotes(round: Omit<RequestVote, 'kind' | 'last'>): void {
    const { state, timer, outbox } = this.#context;
    const request: RequestVote = { kind: 'request-vote', last: state.log.last, ...round };
    this.#request = request;
    this.#votes.clear();
    this.#votes.add(state.id);

    for (const voter of state.membership.voters) {
      if (voter.id !== state.id) outbox.sendWhenDurable(voter, request);
    }

    // A sole voter has its majority as soon as its own vote is durable.
    const { term } = state;
    const sinceMs = outbox.nowMs;
    state.whenDurable(() => {
      if (this.#server.role !== 'candidate' || state.term !== term) return;
      timer.allowForFlushes(outbox.nowMs, outbox.nowMs - sinceMs, request.isHandover);
      this.#countVotes(state.id);
    });
  }

  /** Candidates: with the votes of a majority, become the leader (5.2). */
  #countVotes(latestVoter: number): void {
    const { state, hooks } = this.#context;
    const request = this.#request;
    const hasMajority = state.membership.isMajority(({ id }) => this.#votes.has(id));
    if (request === undefined || !hasMajority) return;

    if (request.isPreVote) this.#beginTerm({ isHandover: false });
    else if (hooks.mayLead({ request, votes: this.#votes, latestVoter })) this.#server.becomeLeader();
  }
}
