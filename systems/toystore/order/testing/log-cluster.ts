import type { LogStatus, Proposed, StateMachine } from 'holdfast/replicated-log';
import { assert } from 'holdfast/std';
import type { OrderLog } from '../order-replica.ts';

interface Proposal {
  readonly command: Uint8Array;
  readonly done: (outcome: Proposed) => void;
}

interface Committed {
  readonly command: Uint8Array;
  readonly index: number;
  readonly proposal: Proposal | undefined;
}

/**
 * An in-memory replicated log. Within what Raft allows, the test decides which replica leads, when entries
 * commit and when replicas learn of it.
 */
export class InMemoryLogCluster {
  readonly committed: Committed[] = [];
  /** The replica whose proposals can commit. Other replicas may still believe that they are the leader. */
  leader: InMemoryLogReplica | undefined;
  term = 0;
  #lastIndex = 0;

  /** Elects a leader, which keeps the first `kept` of its predecessor's uncommitted proposals. */
  elect(next: InMemoryLogReplica, kept: number): void {
    const inherited = this.leader?.proposals.slice(0, kept) ?? [];
    this.term += 1;
    // A term begins with an empty entry.
    this.#lastIndex += 1;
    for (const { command } of inherited) this.#commit(command, undefined);
    this.leader = next;
    next.stepDown();
    next.lead(this.term, this.committed.length);
  }

  /** Commits the leader's oldest `count` proposals. */
  commit(count: number): void {
    if (this.leader?.isAlive !== true) return;
    for (const proposal of this.leader.proposals.splice(0, count)) {
      this.#commit(proposal.command, proposal);
    }
  }

  #commit(command: Uint8Array, proposal: Proposal | undefined): void {
    this.committed.push({ command, index: ++this.#lastIndex, proposal });
  }
}

/** One replica's view of the log. */
export class InMemoryLogReplica implements OrderLog {
  readonly id: number;
  /** The uncommitted proposals. */
  readonly proposals: Proposal[] = [];
  /** The proposals whose outcome has not been reported yet. */
  readonly #open = new Set<Proposal>();
  readonly #cluster: InMemoryLogCluster;
  readonly #machine: StateMachine;
  readonly #onStatus: (status: LogStatus) => void;
  #reads: { readonly upTo: number; readonly done: (outcome: 'ready' | 'not-leader') => void }[] = [];
  #isAlive = true;
  #applied = 0;
  #term = 0;
  /**
   * The number of entries that this replica must apply before serving as leader, or undefined while it is not
   * the leader.
   */
  #leadsFrom: number | undefined;

  constructor(options: {
    readonly id: number;
    readonly cluster: InMemoryLogCluster;
    readonly machine: StateMachine;
    readonly onStatus: (status: LogStatus) => void;
  }) {
    this.id = options.id;
    this.#cluster = options.cluster;
    this.#machine = options.machine;
    this.#onStatus = options.onStatus;
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get applied(): number {
    return this.#applied;
  }

  status(): LogStatus {
    const isLeader = this.#leadsFrom !== undefined;
    const { leader, committed } = this.#cluster;
    return {
      id: this.id,
      role: isLeader ? 'leader' : 'follower',
      isLeading: isLeader && this.#applied >= (this.#leadsFrom ?? 0),
      term: this.#term,
      leader: leader && { id: leader.id, address: `order-${leader.id}:80` },
      applied: this.#applied,
      last: committed.length,
      members: [],
    };
  }

  propose(command: Uint8Array, done: (outcome: Proposed) => void): void {
    if (!this.#isAlive) return;
    if (this.#leadsFrom === undefined) {
      done({ kind: 'not-leader', leader: undefined });
      return;
    }
    const proposal = { command, done };
    this.proposals.push(proposal);
    this.#open.add(proposal);
  }

  read(done: (outcome: 'ready' | 'not-leader' | 'busy') => void): void {
    if (this.#leadsFrom === undefined) done('not-leader');
    else this.#reads.push({ upTo: this.#cluster.committed.length, done });
  }

  /** Simulates killing this replica's process. */
  end(): void {
    this.#isAlive = false;
    this.#open.clear();
    this.#reads = [];
  }

  lead(term: number, from: number): void {
    this.#term = term;
    this.#leadsFrom = from;
    this.#onStatus(this.status());
  }

  /** Notifies the replica that it is no longer the leader. */
  stepDown(): void {
    if (this.#leadsFrom === undefined) return;
    this.#leadsFrom = undefined;
    this.#onStatus(this.status());
    this.proposals.length = 0;
    const open = [...this.#open];
    this.#open.clear();
    for (const { done } of open) done({ kind: 'unknown' });
    for (const { done } of this.#reads.splice(0)) done('not-leader');
  }

  /** Applies the next committed command. */
  apply(): void {
    if (!this.#isAlive) return;
    const isLeader = this.#cluster.leader === this;
    if (!isLeader) this.stepDown();
    const next = this.#cluster.committed[this.#applied];
    if (next !== undefined) {
      this.#applied += 1;
      const result = this.#machine.apply(next.command, next.index);
      this.#onStatus(this.status());
      const { proposal, index } = next;
      if (proposal !== undefined && this.#open.delete(proposal))
        proposal.done({ kind: 'applied', index, result });
    }
    if (isLeader) this.#answerReads();
  }

  /** Restores the state from another replica's snapshot. */
  restore(parts: readonly Uint8Array[], applied: number): void {
    assert(this.#leadsFrom === undefined, 'a leader has everything');
    this.#machine.restore(parts);
    this.#applied = applied;
  }

  #answerReads(): void {
    const ready = this.#reads.filter(({ upTo }) => upTo <= this.#applied);
    this.#reads = this.#reads.filter(({ upTo }) => upTo > this.#applied);
    for (const { done } of ready) done('ready');
  }
}
