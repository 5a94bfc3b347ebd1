import { limits } from '../../limits.ts';
import type { AppendEntries, Heartbeat } from '../../messages.ts';
import type { ReceivedSnapshot } from './effects.ts';
import type { LogPosition, Member } from './entry.ts';
import type { RaftContext } from './hooks.ts';
import type { InMemoryLog } from './log.ts';
import type { RaftPersistentState } from './persistent-state.ts';

export interface DeferredRequest {
  readonly leader: Member;
  readonly request: AppendEntries;
}

type AppendOutcome =
  /** The log is now equal to the leader's up to this index. */
  | { readonly match: number }
  /** The log lacks the previous entry. This is its last one that may match (5.3). */
  | { readonly hint: LogPosition };

/**
 * Steps 2 to 4 of the receiver of AppendEntries (figure 2; 5.3). Entries are accepted only after one that
 * matches the leader's, so two logs with the same term at an index are equal up to it (Log Matching).
 */
export function appendEntries(
  state: RaftPersistentState,
  { previous, entries }: AppendEntries,
): AppendOutcome {
  const { log } = state;
  // 2. Refuse the entries unless the log has the one before them.
  if (!hasEntry(log, previous)) return { hint: log.lastUpTo(previous.term, previous.index) };

  let index = previous.index;
  for (const entry of entries) {
    index++;
    if (hasEntry(log, { term: entry.term, index })) continue;

    // 3. Delete a conflicting entry, and all that follow it.
    if (index <= log.lastIndex) state.truncate(index);
    // 4. Append the entries that are new.
    state.add(entry);
  }
  state.write();
  return { match: index };
}

/** Entries that a snapshot has replaced were committed, so they are the same as the leader's. */
export function hasEntry(log: InMemoryLog, { term, index }: LogPosition): boolean {
  return index < log.base.index || log.termAt(index) === term;
}

/**
 * The receiver of a leader's RPCs: AppendEntries (figure 2) and InstallSnapshot (figure 13). The server has
 * already done step 1 of each, so a request is of the current term.
 */
export class RaftFollower {
  readonly #context: RaftContext;
  /** The log is known to match that of this term's leader up to this index. */
  #verified = { term: 0, index: 0 };
  #isSavingSnapshot = false;
  /**
   * The latest request that has arrived while a snapshot is saved. A leader repeats only probes, so without a
   * response it would not learn what this server has missed.
   */
  #deferred: DeferredRequest | undefined;

  constructor(context: RaftContext) {
    this.#context = context;
  }

  /** A snapshot has replaced the log but is not durable yet, so nothing can be appended. */
  get isSavingSnapshot(): boolean {
    return this.#isSavingSnapshot;
  }

  onAppendEntries(leader: Member, request: AppendEntries): void {
    const { state, outbox, hooks } = this.#context;
    if (this.#isSavingSnapshot) {
      this.#deferred = { leader, request };
      return;
    }
    if (!hooks.admitsEntries(leader, request)) return;

    const { term, previous } = request;
    const outcome = appendEntries(state, request);
    if ('hint' in outcome) {
      outbox.sendWhenDurable(leader, { kind: 'rejected', term, index: previous.index, hint: outcome.hint });
      return;
    }

    this.#verifiedIndex = Math.max(this.#verifiedIndex, outcome.match);
    this.#commit(request.commit);
    outbox.sendWhenDurable(leader, { kind: 'appended', term, match: outcome.match });
  }

  /**
   * In the paper, a heartbeat is an AppendEntries without entries. Here it is a message of its own, as in
   * etcd, so that its response need not wait for entries on a slow disk. A disk that is full or has stopped
   * does hold the response back, so that a leader which can commit nothing steps down.
   */
  onHeartbeat(leader: Member, { commit, round }: Heartbeat): void {
    const { state, outbox, disk } = this.#context;
    this.#commit(commit);

    const response = { kind: 'heard', term: state.term, round } as const;
    const isDiskStuck = disk.isStuck || state.waiting >= limits.promisesMax;
    if (state.isBallotDurable && !isDiskStuck) outbox.send(leader.address, response);
    else outbox.sendWhenDurable(leader, response);
  }

  /** Steps 6 to 8 of figure 13. There is no response: the leader's next AppendEntries shows the result. */
  onInstallSnapshot({ head, chunks }: ReceivedSnapshot): void {
    const { state, applied, outbox, hooks } = this.#context;
    const { base } = head;
    if (!hooks.admitsSnapshot(head) || base.index <= applied.index) return;

    // 6. A log that has the snapshot's last entry is kept, with the entries that follow it.
    if (state.log.termAt(base.index) === base.term) {
      this.#verifiedIndex = Math.max(this.#verifiedIndex, base.index);
      this.#commit(base.index);
      return;
    }

    // 7 and 8. Otherwise the snapshot replaces the log, the members and the state machine.
    applied.restore(base.index, chunks);
    state.reset(head);
    this.#verifiedIndex = base.index;
    this.#isSavingSnapshot = true;
    outbox.push({ type: 'save-snapshot' });
  }

  /** Returns the request that has waited for the snapshot, if there is one. */
  onSnapshotSaved(): DeferredRequest | undefined {
    const deferred = this.#deferred;
    this.#isSavingSnapshot = false;
    this.#deferred = undefined;
    return deferred;
  }

  onLinkDown(address: string): void {
    if (this.#deferred?.leader.address === address) this.#deferred = undefined;
  }

  /** Deletes the entries from `index` on, which are known not to be the leader's. */
  truncate(index: number): void {
    this.#context.state.truncate(index);
    this.#verifiedIndex = Math.min(this.#verifiedIndex, index - 1);
  }

  /** 5. Commit what the leader has committed, but no entry beyond those that are known to match its log. */
  #commit(leaderCommit: number): void {
    const { state, applied } = this.#context;
    applied.advance(state.log, Math.min(leaderCommit, this.#verifiedIndex), () => {});
  }

  /** The paper's "index of last new entry". It is remembered within a term, because a heartbeat has none. */
  get #verifiedIndex(): number {
    return this.#verified.term === this.#context.state.term ? this.#verified.index : 0;
  }

  set #verifiedIndex(index: number) {
    this.#verified = { term: this.#context.state.term, index };
  }
}
