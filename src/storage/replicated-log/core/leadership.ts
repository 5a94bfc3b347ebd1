import { type LogBuffers, limits } from '../limits.ts';
import { commandRaftEntry, membershipRaftEntry } from '../wire.ts';
import type { LogEntry, Member, Seat } from './entry.ts';
import type { RaftProposal, RequestCorrelationHandle } from './events.ts';
import type { ReplicaEffectBuffer } from './outbox.ts';
import type { RaftPersistentState } from './persistent-state.ts';
import { FollowerProgress } from './progress.ts';

interface Read {
  readonly requester: RequestCorrelationHandle;
  /**
   * The read is confirmed once a majority has acknowledged this heartbeat, which proves that the leader had
   * not been replaced.
   */
  readonly round: number;
}

export interface LeaderReplicationOptions {
  readonly state: RaftPersistentState;
  readonly outbox: ReplicaEffectBuffer;
  readonly buffers: LogBuffers;
}

/**
 * Log replication at the leader (Raft, 5.3, 5.4): it appends commands, sends them, and advances the commit
 * index. It counts its own copy only once that is durable (thesis, 10.2.1), and commits only entries of its
 * own term; earlier ones commit with them (Raft, figure 8).
 */
export class LeaderReplication {
  readonly term: number;
  readonly #options: LeaderReplicationOptions;
  readonly #progress = new Map<number, FollowerProgress>();
  readonly #requesters = new Map<number, RequestCorrelationHandle>();
  readonly #reads: Read[] = [];
  #proposedBytes = 0;
  /** The first entry of this term. */
  readonly #first: number;
  /** The log is durable on the local disk up to this index. */
  #own = 0;
  #round = 0;
  #isRoundDue = false;

  constructor(options: LeaderReplicationOptions, firstEntry: LogEntry) {
    const { state } = options;
    this.#options = options;
    this.term = state.term;
    state.add(firstEntry);
    this.#first = state.log.lastIndex;
    this.#trackMembers();
  }

  get first(): number {
    return this.#first;
  }

  /**
   * Whether `proposals` more proposals, with a total size of `bytes`, fit within the limits on proposals in
   * flight.
   */
  hasRoom(proposals: number, bytes: number): boolean {
    const isMany = this.#requesters.size + proposals > limits.proposalsMax;
    return !isMany && this.#proposedBytes + bytes <= limits.proposalBytesMax;
  }

  get mayRead(): boolean {
    return this.#reads.length < limits.readsMax;
  }

  propose({ requester, command, request }: RaftProposal): void {
    const { state, outbox } = this.#options;
    // A leader that is no voter takes no commands, because a voter that loses its disk may not ask it.
    if (!state.membership.isVoter(state.id)) {
      outbox.push({ type: 'answer', requester, answer: { kind: 'not-leader', leader: undefined } });
      return;
    }

    state.add(commandRaftEntry(this.term, command, request));
    this.#proposedBytes += command.byteLength;
    this.#requesters.set(state.log.lastIndex, requester);
  }

  /** Removes and returns the request that proposed the entry applied at `index`. */
  requesterAt(index: number): RequestCorrelationHandle | undefined {
    const requester = this.#requesters.get(index);
    if (requester === undefined) return undefined;
    this.#requesters.delete(index);
    const entry = this.#options.state.log.entryAt(index);
    if (entry?.kind === 'command') this.#proposedBytes -= entry.commandBytes;
    return requester;
  }

  /** Returns the proposals and reads that have not been answered yet. */
  left(): {
    readonly proposals: readonly RequestCorrelationHandle[];
    readonly reads: readonly RequestCorrelationHandle[];
  } {
    return {
      proposals: [...this.#requesters.values()],
      reads: this.#reads.map(({ requester }) => requester),
    };
  }

  changeSeats(seats: readonly Seat[]): void {
    this.#options.state.add(membershipRaftEntry(this.term, seats));
    this.#trackMembers();
  }

  /** Writes the proposed entries, and replicates them in parallel with the local write (thesis, 10.2.1). */
  flush(commit: number): void {
    const { state } = this.#options;
    if (state.hasUnwritten) {
      state.write();
      const last = state.log.lastIndex;
      state.whenDurable(() => {
        this.#own = Math.max(this.#own, last);
      });
    }
    for (const seat of this.#others()) this.sendTo(seat, commit);
    if (this.#isRoundDue) this.heartbeat(commit);
  }

  sendTo(seat: Member, commit: number): void {
    const { state, outbox, buffers } = this.#options;
    const progress = this.progressOf(seat.id);
    if (progress === undefined || !outbox.linked.has(seat.address)) return;
    const { log } = state;
    while (progress.mayTake(buffers.messagesInFlightMax)) {
      const isProbe = progress.state === 'probing';
      if (!isProbe && progress.next > log.lastIndex) return;
      const index = progress.next - 1;
      const term = log.termAt(index);
      if (term === undefined) {
        // The snapshot may end before `commit`. The follower then rejects the next probe, and says where.
        progress.sendingSnapshot(commit);
        outbox.push({ type: 'send-snapshot', to: seat.address, term: this.term });
        return;
      }
      const entries = log.batch(progress.next, buffers.batchBytesMax);
      const previous = { term, index };
      outbox.send(seat.address, { kind: 'append', term: this.term, previous, commit, entries });
      progress.sent(index + entries.length);
    }
  }

  progressOf(id: number): FollowerProgress | undefined {
    return this.#progress.get(id);
  }

  /** The highest index that is durable on a majority of the voters, if its entry is of this term. */
  committed(): number {
    const { id, membership } = this.#options.state;
    const reached = membership.reachedByMajority((voter) =>
      voter.id === id ? this.#own : (this.progressOf(voter.id)?.match ?? 0),
    );
    return reached >= this.#first ? reached : 0;
  }

  heartbeat(commit: number): void {
    this.#round++;
    this.#isRoundDue = false;
    const message = { kind: 'heartbeat', term: this.term, commit, round: this.#round } as const;
    for (const { address } of this.#others()) this.#options.outbox.send(address, message);
  }

  /**
   * A read waits for the next heartbeat round, which all reads of one event-loop turn share (thesis, 6.4).
   */
  read(requester: RequestCorrelationHandle): void {
    this.#isRoundDue = true;
    this.#reads.push({ requester, round: this.#round + 1 });
  }

  /** Returns the reads that are now certain to see every write acknowledged before them. */
  confirmed(commit: number): RequestCorrelationHandle[] {
    if (this.#reads.length === 0 || commit < this.#first) return [];
    const { id, membership } = this.#options.state;
    const round = membership.reachedByMajority((voter) =>
      voter.id === id ? this.#round : (this.progressOf(voter.id)?.round ?? 0),
    );
    // Reads are sorted by heartbeat round. Committed entries are already applied, so confirmed reads need not
    // wait.
    const first = this.#reads.findIndex((read) => read.round > round);
    return this.#reads.splice(0, first < 0 ? this.#reads.length : first).map(({ requester }) => requester);
  }

  /** Whether a majority of the voters has responded since `sinceMs` (check quorum; thesis, 6.2). */
  hasMajority(sinceMs: number): boolean {
    const { id, membership } = this.#options.state;
    return membership.isMajority(
      (voter) => voter.id === id || (this.progressOf(voter.id)?.heardMs ?? 0) >= sinceMs,
    );
  }

  /**
   * Returns the voters that have kept up for long enough, highest id first. Unless `isAny` is set, only those
   * with a higher id than this replica are included.
   */
  successors(steadySinceMs: number, isAny: boolean): readonly Seat[] {
    const { state, outbox, buffers } = this.#options;
    const closeEntries = buffers.messagesInFlightMax * 64;
    const able = state.membership.voters.filter(({ id }) => {
      const progress = this.progressOf(id);
      if (progress === undefined || (id < state.id && !isAny)) return false;
      // A follower whose disk is full or hangs holds back its responses.
      if (outbox.nowMs - progress.heardMs > limits.electionMs) return false;

      const isSteady = (progress.steadySinceMs ?? Number.POSITIVE_INFINITY) <= steadySinceMs;
      return (
        isSteady && progress.state === 'replicating' && progress.match + closeEntries >= state.log.lastIndex
      );
    });
    return able.sort((one, other) => other.id - one.id);
  }

  hasAll(id: number): boolean {
    return this.progressOf(id)?.match === this.#options.state.log.lastIndex;
  }

  #others(): readonly Seat[] {
    const { id, membership } = this.#options.state;
    return membership.seats.filter((seat) => seat.id !== id);
  }

  /** Tracks the progress of exactly the current members. */
  #trackMembers(): void {
    const { state, outbox } = this.#options;
    const others = this.#others();
    for (const id of [...this.#progress.keys()]) {
      if (!others.some((seat) => seat.id === id)) this.#progress.delete(id);
    }
    for (const { id } of others) {
      if (!this.#progress.has(id))
        this.#progress.set(id, new FollowerProgress(state.log.lastIndex, outbox.nowMs));
    }
  }
}
