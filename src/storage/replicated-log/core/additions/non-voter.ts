import { compareLogPositions, type Member } from '../raft/entry.ts';
import type { Majority } from '../raft/hooks.ts';
import type { RaftServer } from '../raft/server.ts';
import type { AdditionsContext } from './context.ts';
import { isFromIntactVoter } from './witnesses.ts';

/** The second round of a non-voter's election. */
interface Confirmation {
  readonly term: number;
  readonly asked: readonly Member[];
  readonly confirmed: Set<number>;
}

/**
 * All rules for a replica that stands or leads although it is not a voter: a learner, or a leader that has
 * removed itself. A voter is not affected by any of them.
 *
 * Rules 1 and 2 let such a replica stand, because its log may be the only one that can win. Rules 3 to 5 make
 * that safe. A voter that loses its disk asks only the other voters what it had promised (`recovery.ts`), so
 * nothing may depend on a vote or an acknowledgement that only a non-voter knows of.
 */
export class NonVoterRules {
  readonly #context: AdditionsContext;
  #confirmation: Confirmation | undefined;
  /** Whether this replica has handed its log back, and has not heard from a leader since. */
  #hasHandedBack = false;

  constructor(context: AdditionsContext) {
    this.#context = context;
  }

  /** A non-voter's own vote does not count. It needs a majority of the voters. */
  mayStand(): boolean {
    return this.#isVoter || this.#isAwaitedByVoters() || this.#isRemovalUncommitted();
  }

  /**
   * Rule 1: a learner stands if every voter reports a log behind its own, and no majority of them has an
   * intact disk. An intact majority elects one of its own.
   *
   * Story: A is the only voter, and is adding B, which has copied the log. A's disk loses its last entries.
   * Only B still has those acknowledged writes, and they would be lost if A led.
   */
  #isAwaitedByVoters(): boolean {
    const { state, inquiry } = this.#context;
    const { log, membership } = state;
    if (membership.isMajority(({ id }) => isFromIntactVoter(inquiry.responseOf(id)))) return false;

    return membership.voters.every(({ id }) => {
      const last = inquiry.responseOf(id)?.last;
      return last !== undefined && compareLogPositions(last, log.last) < 0;
    });
  }

  /**
   * Rule 2: a removed voter stands while its removal may be uncommitted (thesis, 4.2.2). By rule 4 it never
   * commits that itself, so it stops standing once it has handed its log back.
   *
   * Story: A and B are the voters. A leads, appends its own removal, and restarts before B has that entry.
   * B still needs A's vote, and does not get it, because A's log is longer. Only A can be elected.
   */
  #isRemovalUncommitted(): boolean {
    const { state, applied } = this.#context;
    const { id, membership } = state;
    if (this.#hasHandedBack || membership.index <= applied.index) return false;

    return membership.seatsAt(membership.index - 1).some((seat) => seat.id === id && seat.isVoter);
  }

  /**
   * Rule 3: a non-voter that has won asks its majority a second time, and leads when they have all confirmed.
   *
   * Story: B votes for the non-voter A, and loses its disk. It asks the other voters, of which none has heard
   * of that term yet, and so it could vote again in it. A second response shows that B still had its disk
   * when the whole majority knew the term. After a later loss, B learns the term from them.
   */
  mayLead({ request, votes, latestVoter }: Majority): boolean {
    const { state, outbox } = this.#context;
    if (this.#isVoter) return true;

    if (this.#confirmation?.term !== state.term) {
      const asked = state.membership.voters.filter(({ id }) => votes.has(id));
      this.#confirmation = { term: state.term, asked, confirmed: new Set() };
      for (const voter of asked) outbox.sendWhenDurable(voter, request);
      return false;
    }

    const { asked, confirmed } = this.#confirmation;
    if (asked.some(({ id }) => id === latestVoter)) confirmed.add(latestVoter);
    return state.membership.isMajority(({ id }) => confirmed.has(id));
  }

  /**
   * Rule 4: a leader that was elected as a non-voter commits nothing. It only hands its log back, and steps
   * down when a majority has it. A voter is elected next, and commits it.
   *
   * Story: B acknowledges an entry to the non-voter A, and loses its disk. It asks the other voters, which do
   * not have the entry yet, and helps to elect one of them. Had A counted B's acknowledgement and committed
   * the entry, a committed entry would now be overwritten.
   */
  mayCommit(): boolean {
    const wasElectedAsNonVoter = this.#confirmation?.term === this.#context.state.term;
    return !wasElectedAsNonVoter;
  }

  /** The second half of rule 4. Called after each event. */
  stepDownIfHandedBack(server: RaftServer): void {
    const replication = server.asLeader?.replication;
    if (replication === undefined || this.mayCommit()) return;
    if (replication.findCommitIndex() < replication.firstIndex) return;

    this.#hasHandedBack = true;
    server.becomeFollower(this.#context.state.term, 'it is no longer a voter');
  }

  /**
   * Rule 5: a leader that is no voter adds nothing to its log but the no-op that begins a term. It takes no
   * command, promotes no learner, and proposes no id for the log.
   *
   * Story: A leads, and has appended its own removal. A command after that entry would be committed by
   * acknowledgements that only a non-voter knows of, as in rule 4. A promotion or an id would be a later
   * configuration, which hides from rule 2 that A was a voter.
   */
  mayAppend(): boolean {
    return this.#isVoter;
  }

  onLeaderContact(): void {
    this.#hasHandedBack = false;
  }

  get #isVoter(): boolean {
    const { id, membership } = this.#context.state;
    return membership.isVoter(id);
  }
}
