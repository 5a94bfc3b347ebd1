import type { FollowerResponse } from '../../messages.ts';
import type { Member, Seat } from './entry.ts';
import type { RaftContext } from './hooks.ts';
import { FollowerProgress } from './progress.ts';

/**
 * Log replication at the leader (figure 2; 5.3, 5.4.2): it sends each follower the entries that it lacks, and
 * finds the commit index.
 */
export class LogReplication {
  /** The index of the first entry of this term. */
  readonly firstIndex: number;
  readonly #context: RaftContext;
  readonly #progress = new Map<number, FollowerProgress>();
  /** The leader's own `matchIndex`: its log is durable up to here (thesis, 10.2.1). */
  #ownMatchIndex = 0;

  /** The log must end with the first entry of the term. */
  constructor(context: RaftContext) {
    this.#context = context;
    this.firstIndex = context.state.log.lastIndex;
    this.trackMembers();
  }

  /** Whether an entry of this term is committed, and with it all entries of earlier terms. */
  get hasCommittedInTerm(): boolean {
    return this.#context.applied.index >= this.firstIndex;
  }

  /** All other members, including learners. */
  followers(): readonly Seat[] {
    const { id, membership } = this.#context.state;
    return membership.seats.filter((seat) => seat.id !== id);
  }

  progressOf(id: number): FollowerProgress | undefined {
    return this.#progress.get(id);
  }

  /** Writes the new entries, and sends them while that write is in flight (thesis, 10.2.1). */
  flush(): void {
    const { state } = this.#context;
    if (state.hasUnwritten) {
      state.write();
      const { lastIndex } = state.log;
      state.whenDurable(() => {
        this.#ownMatchIndex = Math.max(this.#ownMatchIndex, lastIndex);
      });
    }

    for (const follower of this.followers()) this.sendTo(follower);
  }

  /** If the log has entries from a follower's `nextIndex` on, sends them with AppendEntries. */
  sendTo({ id, address }: Member): void {
    const { state, applied, outbox, buffers } = this.#context;
    const { log, term } = state;
    const progress = this.progressOf(id);
    if (progress === undefined || !outbox.linked.has(address)) return;

    while (progress.mayTake(buffers.messagesInFlightMax)) {
      const isProbe = progress.state === 'probing';
      if (!isProbe && progress.nextIndex > log.lastIndex) return;

      const previousIndex = progress.nextIndex - 1;
      const previousTerm = log.termAt(previousIndex);
      if (previousTerm === undefined) {
        this.#sendSnapshot(address, progress);
        return;
      }

      const previous = { term: previousTerm, index: previousIndex };
      const entries = log.batch(progress.nextIndex, buffers.batchBytesMax);
      outbox.send(address, { kind: 'append', term, previous, commit: applied.index, entries });
      progress.sent(previousIndex + entries.length);
    }
  }

  onResponse(follower: Member, response: FollowerResponse): void {
    const { state, outbox } = this.#context;
    const progress = this.progressOf(follower.id);
    if (progress === undefined) return;

    progress.heardMs = outbox.nowMs;
    switch (response.kind) {
      case 'appended':
        // On success, update the follower's `nextIndex` and `matchIndex`.
        progress.appended(response.match, outbox.nowMs);
        break;
      case 'rejected': {
        // If the logs are inconsistent, lower `nextIndex` and retry. The hint skips whole terms (5.3).
        const { hint, index } = response;
        const mayMatch = state.log.lastUpTo(hint.term, Math.min(hint.index, index - 1));
        progress.rejected(mayMatch.index + 1);
        break;
      }
      case 'heard':
        progress.heard(response.round);
        break;
    }
    this.sendTo(follower);
  }

  /**
   * The commit rule: returns the highest index that a majority has stored, if its entry is of the current
   * term, and otherwise 0. An entry of an earlier term can be overwritten although a majority has it
   * (figure 8), so it is committed only together with a later one (5.4.2).
   */
  findCommitIndex(): number {
    const { id, membership } = this.#context.state;
    const majorityIndex = membership.reachedByMajority((voter) =>
      voter.id === id ? this.#ownMatchIndex : (this.progressOf(voter.id)?.matchIndex ?? 0),
    );
    const isOfCurrentTerm = majorityIndex >= this.firstIndex;
    return isOfCurrentTerm ? majorityIndex : 0;
  }

  /** Whether a majority of the voters has responded since `sinceMs`. */
  hasHeardMajority(sinceMs: number): boolean {
    const { id, membership } = this.#context.state;
    return membership.isMajority(
      (voter) => voter.id === id || (this.progressOf(voter.id)?.heardMs ?? 0) >= sinceMs,
    );
  }

  /** Tracks exactly the current members. A new one's `nextIndex` is that of the entry just appended. */
  trackMembers(): void {
    const { state, outbox } = this.#context;
    const followers = this.followers();
    for (const id of [...this.#progress.keys()]) {
      if (!followers.some((seat) => seat.id === id)) this.#progress.delete(id);
    }
    for (const { id } of followers) {
      if (this.#progress.has(id)) continue;
      this.#progress.set(id, new FollowerProgress(state.log.lastIndex, outbox.nowMs));
    }
  }

  /**
   * The follower needs entries that a snapshot has replaced (section 7). The stored snapshot may end before
   * the commit index. The follower then rejects the next probe, and says where its log ends.
   */
  #sendSnapshot(to: string, progress: FollowerProgress): void {
    const { state, applied, outbox } = this.#context;
    progress.sendingSnapshot(applied.index);
    outbox.push({ type: 'send-snapshot', to, term: state.term });
  }
}
