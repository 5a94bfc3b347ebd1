import { limits } from '../limits.ts';
import type { RaftMessage } from '../messages.ts';
import { compareLogPositions, type LogPosition, type Seat } from './entry.ts';
import type { RaftPersistentState } from './persistent-state.ts';

export type RecoveryResponse = Extract<RaftMessage, { kind: 'recalled' }>;

/**
 * `doubted`: the disk is damaged, or an earlier process left a recovery marker on it to record a loss of
 * data. `blank`: the disk is empty. `whole`: all writes are present.
 */
export type DiskIntegrityState = 'whole' | 'doubted' | 'blank';

export type ReplicaRecoveryStatus =
  | 'waiting'
  /**
   * The disk has lost votes or entries. The loss must be recorded before the replica votes or appends entries
   * again.
   */
  | 'forgotten'
  /** The peers started a new log without this replica. The two logs must not be mixed. */
  | 'stranger'
  /** The replica participates again. */
  | 'done';

/**
 * Raft assumes that disks never lose data. A replica whose disk is torn, corrupt, new or restored from an old
 * copy could vote twice in a term, or help to elect a leader that lacks an entry it had acknowledged. So a
 * starting replica first queries the others. If its disk is intact, and no peer remembers more durable votes
 * and entries of it than it has, it proceeds. Otherwise it waits for every other voter, since those include
 * all holders of its votes and acknowledgements. It then votes only in later terms, and only for a log at
 * least as up to date as the best of theirs (`floor`), until its own log has caught up. Compare Viewstamped
 * Replication Revisited (Liskov and Cowling, 2012, 4.3) and protocol-aware recovery (Alagappan et al., FAST
 * 2018).
 *
 * A new group starts the same way: every replica finds that all disks are empty.
 */
export class ReplicaRecovery {
  readonly #state: RaftPersistentState;
  readonly #timeoutMs: number;
  /**
   * Responses are keyed by address, because a responder may be missing from the membership stored on this
   * disk.
   */
  readonly #responses = new Map<string, RecoveryResponse>();
  #condition: DiskIntegrityState;
  #sinceMs = 0;
  #requestAtMs = 0;
  /** When the responses were last evaluated. */
  #judgedMs = 0;
  #floor: LogPosition | undefined;
  /** The result of the recovery is being written to disk. */
  #isBeingNoted = false;
  #isOver = false;

  constructor(state: RaftPersistentState, condition: DiskIntegrityState, timeoutMs: number) {
    this.#state = state;
    this.#condition = condition;
    this.#timeoutMs = timeoutMs;
  }

  start(nowMs: number): void {
    this.#sinceMs = nowMs;
    this.#requestAtMs = nowMs;
  }

  /** Whether recovery is still running. Until it ends, the replica neither votes nor acknowledges entries. */
  get isInProgress(): boolean {
    return !this.#isOver;
  }

  get condition(): DiskIntegrityState {
    return this.#condition;
  }

  get sinceMs(): number {
    return this.#sinceMs;
  }

  /** No replica whose log is behind this position gets a vote, including this one. */
  get floor(): LogPosition | undefined {
    return this.#floor;
  }

  /** The time to repeat the requests, or to stop waiting. */
  get wakeAtMs(): number {
    if (this.#isOver) return Number.POSITIVE_INFINITY;
    // Once the timeout for slow peers has passed, no further wake-up is needed for it.
    const isPatient = this.#enoughAtMs > this.#judgedMs;
    return isPatient ? Math.min(this.#requestAtMs, this.#enoughAtMs) : this.#requestAtMs;
  }

  /**
   * Returns the members to query now. This includes those that have responded, since the membership may have
   * changed.
   */
  due(nowMs: number): readonly Seat[] {
    if (this.#isOver || nowMs < this.#requestAtMs) return [];
    this.#requestAtMs = nowMs + limits.recallEveryMs;
    return this.#others();
  }

  /** Repeats the requests, because a peer has become reachable. */
  requestAgain(): void {
    this.#requestAtMs = 0;
  }

  answered(from: string, response: RecoveryResponse): void {
    if (!this.#isOver) this.#responses.set(from, response);
  }

  noted(): void {
    this.#isBeingNoted = false;
  }

  judge(nowMs: number): ReplicaRecoveryStatus {
    this.#judgedMs = nowMs;
    if (this.#isOver) return 'done';
    if (this.#isBeingNoted) return 'waiting';
    if (this.#isStranger) return 'stranger';
    const responses = [...this.#responses.values()];
    if (this.#condition !== 'doubted' && this.#hasForgotten(responses)) {
      this.#condition = 'doubted';
      this.#isBeingNoted = true;
      return 'forgotten';
    }
    const isComplete = this.#others().every(({ address }) => this.#responses.has(address));
    if (!isComplete && !this.#isEnough(nowMs)) return 'waiting';
    this.#isOver = true;
    if (this.#condition === 'doubted') this.#learn(responses);
    return 'done';
  }

  /** Whether the local log has caught up with the most advanced one that was reported. */
  catchUp(): boolean {
    if (this.#floor === undefined || compareLogPositions(this.#state.log.last, this.#floor) < 0)
      return false;
    this.#floor = undefined;
    return true;
  }

  #hasForgotten(responses: readonly RecoveryResponse[]): boolean {
    if (responses.some(({ mark }) => mark > this.#state.mark)) return true;
    // If any peer has data, this is not a new cluster, so this empty disk must have replaced one that had
    // data.
    return this.#condition === 'blank' && responses.some(({ isBlank }) => !isBlank);
  }

  /**
   * Whether the peers began a new log while this replica was down, as when two of three disks were wiped.
   * Normally each vote and entry of this replica is known to some peer, but in this case no peer knows of
   * any.
   */
  get #isStranger(): boolean {
    const others = this.#others();
    if (others.length === 0 || this.#state.mark < limits.promisesHeardMin) return false;
    return others.every(({ address }) => {
      const response = this.#responses.get(address);
      return response?.isBlank === false && response.mark === 0;
    });
  }

  get #enoughAtMs(): number {
    if (this.#condition === 'doubted') return Number.POSITIVE_INFINITY;
    const isNew = this.#condition === 'blank';
    return this.#sinceMs + (isNew ? limits.firstStartPatienceMs : this.#timeoutMs);
  }

  #isEnough(nowMs: number): boolean {
    if (nowMs < this.#enoughAtMs) return false;
    // With an empty disk, a majority must have responded, because only a majority of empty disks proves a new
    // cluster.
    const { membership, id } = this.#state;
    return (
      this.#condition !== 'blank' ||
      membership.isMajority((voter) => voter.id === id || this.#responses.has(voter.address))
    );
  }

  #learn(responses: readonly RecoveryResponse[]): void {
    const { term } = this.#state;
    const highest = Math.max(term, ...responses.map((response) => response.term));
    this.#state.vote({ term: highest, vote: 'nobody' });
    this.#state.countFrom(Math.max(...responses.map(({ mark }) => mark)));
    const lasts = responses.map(({ last }) => last);
    this.#floor = [this.#state.log.last, ...lasts].reduce((one, other) =>
      compareLogPositions(one, other) < 0 ? other : one,
    );
  }

  /**
   * The other voters, according to the replica with the most up-to-date log. Initially they come from the
   * configuration.
   */
  #others(): readonly Seat[] {
    const { log, membership, id } = this.#state;
    let last = log.last;
    let seats = membership.seats;
    for (const response of this.#responses.values()) {
      if (compareLogPositions(response.last, last) <= 0) continue;
      last = response.last;
      seats = response.seats;
    }
    return seats.filter((seat) => seat.isVoter && seat.id !== id);
  }
}
