import { limits } from '../../limits.ts';
import type { DiskIntegrityState, RecoveryTarget } from '../events.ts';
import { compareLogPositions, type LogPosition, type Member } from '../raft/entry.ts';
import type { StoredState } from './stored-state.ts';
import { findWitnesses, isFromIntactVoter, type RecoveryResponse, type Witnesses } from './witnesses.ts';

export type ReplicaRecoveryStatus =
  | 'waiting'
  /**
   * The disk has lost votes or entries. The loss must be recorded before the replica votes or appends entries
   * again.
   */
  | 'forgotten'
  /** The replica is about to copy the log. Its `target` must be recorded first. */
  | 'targeted'
  /** The peers started a new log without this replica. The two logs must not be mixed. */
  | 'stranger'
  /** The replica participates again. */
  | 'done';

/**
 * Raft assumes that disks never lose data. A replica whose disk is torn, corrupt, new or restored from an old
 * copy could vote twice in a term, or help to elect a leader that lacks an entry it had acknowledged. So a
 * starting replica first queries the other voters, who hold its votes and acknowledgements (for those given
 * to a non-voter, see `non-voter.ts`). It then votes only in later terms, and only for a log at least as up
 * to date as the best of theirs, until its own log has caught up. The end of that best log is the `floor`.
 * Compare Viewstamped Replication Revisited (Liskov and Cowling, 2012, 4.3) and protocol-aware recovery
 * (Alagappan et al., FAST 2018).
 *
 * That applies to every start, because a recent copy of a disk can look intact. Evidence of a loss decides
 * only how long the replica waits: without evidence, both a round of queries and the floor time out.
 *
 * Rounds repeat until the log has reached the floor, and may lower it. A peer can lose the entries that it
 * reported, and a floor that no log reaches would prevent every election.
 *
 * A copy passes through every earlier membership, in which this replica may even be the only voter. So the
 * floor and the members of that time are stored before the copy begins, and outlast a restart.
 *
 * A new group starts the same way: every replica finds that all disks are empty. No timeout ends that
 * wait, because a silent replica may hold a log.
 */
export class ReplicaRecovery {
  readonly #state: StoredState;
  readonly #timeoutMs: number;
  readonly #neighbour: string | undefined;
  /**
   * Responses are keyed by address, because a responder may be missing from the membership stored on this
   * disk.
   */
  readonly #responses = new Map<string, RecoveryResponse>();
  /** The addresses that have responded in the current round. */
  readonly #responded = new Set<string>();
  #condition: DiskIntegrityState;
  #sinceMs = 0;
  #roundSinceMs = 0;
  #requestAtMs = 0;
  /** When the responses were last evaluated. */
  #judgedMs = 0;
  #floor: LogPosition | undefined;
  #target: RecoveryTarget | undefined;
  #isTargetCurrent = false;
  /** Whether a peer has announced the id of a log. */
  #hasHeardOfLog = false;
  /** The result of the recovery is being written to disk. */
  #isBeingNoted = false;
  #isCleared = false;
  #isOver = false;
  #hasTimedOut = false;

  constructor(state: StoredState, condition: DiskIntegrityState, timeoutMs: number, neighbour?: string) {
    this.#neighbour = neighbour;
    this.#state = state;
    this.#condition = condition;
    this.#timeoutMs = timeoutMs;
  }

  /** `target` is the one that an earlier process has stored and not reached. */
  start(nowMs: number, target: RecoveryTarget | undefined): void {
    this.#target = target;
    this.#sinceMs = nowMs;
    this.#roundSinceMs = nowMs;
    this.#requestAtMs = nowMs;
  }

  /** Whether recovery is still running. Until it ends, the replica neither votes nor acknowledges entries. */
  get isInProgress(): boolean {
    return !this.#isOver;
  }

  /** Whether the peers are still queried. That lasts until the log has reached the floor. */
  get isQuerying(): boolean {
    return !this.#isOver || this.#floor !== undefined;
  }

  /** Whether this disk has lost data, and does not have all of it back yet. */
  get lacksCopy(): boolean {
    return this.#condition === 'doubted' && this.isQuerying;
  }

  /** Whether the disk has all that it may have held, or the group is new. */
  get isReady(): boolean {
    if (this.#condition === 'doubted') return this.#isCleared;
    return this.#condition === 'whole' || this.#isOver;
  }

  /**
   * The folder that keeps a blank replica from beginning a log. It may be this replica's own, under a former
   * id. It may also be a peer's, so the replica can still join a log that a peer has.
   */
  get blockingNeighbour(): string | undefined {
    return this.#condition === 'blank' ? this.#neighbour : undefined;
  }

  /** The replicas that are being queried. */
  get queried(): readonly Member[] {
    return this.isQuerying ? this.#others() : [];
  }

  /** The replicas that have not responded in the current round. */
  get awaited(): readonly Member[] {
    return this.#others().filter(({ address }) => !this.#responded.has(address));
  }

  /** Whether a replica that only the configuration names has not responded. */
  get awaitsListedReplica(): boolean {
    return this.#witnesses().listed.some(({ address }) => !this.#responded.has(address));
  }

  get target(): RecoveryTarget | undefined {
    return this.#target;
  }

  /** Whether a silent peer or the floor was given up. That is safe only if the disk is intact. */
  get hasTimedOut(): boolean {
    return this.#hasTimedOut;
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
    if (!this.isQuerying) return Number.POSITIVE_INFINITY;
    // Once the timeout for slow peers has passed, no further wake-up is needed for it.
    const isPatient = this.#enoughAtMs > this.#judgedMs;
    return isPatient ? Math.min(this.#requestAtMs, this.#enoughAtMs) : this.#requestAtMs;
  }

  /**
   * Returns the members to query now. This includes those that have responded, since the membership may have
   * changed.
   */
  due(nowMs: number): readonly Member[] {
    if (!this.isQuerying || nowMs < this.#requestAtMs) return [];
    this.#requestAtMs = nowMs + limits.recallEveryMs;
    return this.#others();
  }

  /** Repeats the requests, because a peer has become reachable. */
  requestAgain(): void {
    this.#requestAtMs = 0;
  }

  answered(from: string, response: RecoveryResponse): void {
    if (!this.isQuerying) return;
    this.#responses.set(from, response);
    this.#responded.add(from);
  }

  /** A peer has a log, even if it does not respond, as when it knows this replica at another address. */
  heardOfLog(): void {
    this.#hasHeardOfLog = true;
  }

  noted(): void {
    this.#isBeingNoted = false;
  }

  judge(nowMs: number): ReplicaRecoveryStatus {
    this.#judgedMs = nowMs;
    if (this.#isOver) {
      if (this.isQuerying) this.#reviseFloor(nowMs);
      return 'done';
    }

    if (this.#isBeingNoted) return 'waiting';
    if (this.#isStranger) return 'stranger';
    const responses = [...this.#responses.values()];
    if (this.#condition !== 'doubted' && this.#hasForgotten(responses)) {
      this.#condition = 'doubted';
      this.#isBeingNoted = true;
      return 'forgotten';
    }
    if (!this.#isRoundOver(nowMs)) return 'waiting';
    if (this.#setTarget()) return 'targeted';

    this.#isOver = true;
    // The count is raised first, so that a replay too counts the abstention on top of it.
    this.#state.countFrom(Math.max(...responses.map(({ mark }) => mark)));
    this.#abstain(responses);
    this.#endRound(nowMs);
    return 'done';
  }

  /**
   * Drops the floor, and returns true, once the durable part of the log has reached it and the abstention is
   * durable too. Later entries may be pending, because a disk under steady writes is never idle.
   */
  catchUp(): boolean {
    if (this.#floor === undefined || !this.#state.isBallotDurable) return false;
    if (compareLogPositions(this.#state.lastDurable, this.#floor) < 0) return false;

    this.#floor = undefined;
    return true;
  }

  /** The recovery marker is gone, so a restart would no longer wait for every voter. */
  cleared(): void {
    this.#isCleared = true;
  }

  #hasForgotten(responses: readonly RecoveryResponse[]): boolean {
    if (responses.some(({ mark }) => mark > this.#state.mark)) return true;
    // If any peer has data, this is not a new cluster, so this empty disk must have replaced one that had
    // data.
    const hasPeerData = this.#hasHeardOfLog || responses.some(({ isBlank }) => !isBlank);
    return this.#condition === 'blank' && hasPeerData;
  }

  /** Returns whether there is a new target, which must be stored. */
  #setTarget(): boolean {
    const last = this.#bestReported();
    const isBehind = compareLogPositions(this.#state.log.last, last) < 0;
    if (this.#condition !== 'doubted' || !isBehind || this.#isTargetCurrent) return false;

    this.#target = { last, seats: this.#witnesses().seats };
    this.#isTargetCurrent = true;
    this.#isBeingNoted = true;
    return true;
  }

  /**
   * Whether the peers began a new log while this replica was down, as when two of three disks were wiped.
   * Normally each vote and entry of this replica is known to some peer, but in this case no peer knows of
   * any. A log with an id needs no such guess.
   */
  get #isStranger(): boolean {
    if (this.#state.identity.isBound) return false;

    const others = this.#others();
    if (others.length === 0 || this.#state.mark < limits.promisesHeardMin) return false;
    return others.every(({ address }) => {
      const response = this.#responses.get(address);
      return response?.isBlank === false && response.mark === 0;
    });
  }

  get #enoughAtMs(): number {
    const isIntact = this.#condition === 'whole';
    return this.#roundSinceMs + (isIntact ? this.#timeoutMs : limits.listedPatienceMs);
  }

  #isRoundOver(nowMs: number): boolean {
    if (this.blockingNeighbour !== undefined) return false;
    if (this.awaited.length === 0) return true;
    if (this.#condition === 'blank' || nowMs < this.#enoughAtMs) return false;
    return this.#condition === 'whole' || this.#mayOmitListedReplicas();
  }

  /**
   * Whether the silent replicas can be taken for removed ones that are still listed. Had these voters added
   * one of them, an intact half of the voters would know.
   */
  #mayOmitListedReplicas(): boolean {
    const { seats, members } = this.#witnesses();
    if (members.some(({ address }) => !this.#responded.has(address))) return false;

    const voters = seats.filter(({ isVoter }) => isVoter);
    const intactVoters = voters.filter(({ address }) => isFromIntactVoter(this.#responses.get(address)));
    if (2 * intactVoters.length < voters.length) return false;

    // The disk does not say who else there is, so a majority of the configured replicas must have responded.
    const { membership, id } = this.#state;
    const heard = membership.configured.filter(
      (each) => each.id === id || this.#responses.has(each.address),
    );
    return 2 * heard.length > membership.configured.length;
  }

  /** Gives up the vote in every term in which this replica may have cast one that its disk lacks. */
  #abstain(responses: readonly RecoveryResponse[]): void {
    const { term, vote } = this.#state.ballot;
    const highest = Math.max(term, ...responses.map((response) => response.term));
    const isVoteKnown = highest === term && (vote !== undefined || term === 0);
    if (this.#condition === 'doubted' || !isVoteKnown) this.#state.vote({ term: highest, vote: 'nobody' });
  }

  #reviseFloor(nowMs: number): void {
    const isExpired = nowMs - this.#sinceMs > this.#timeoutMs + limits.intactFloorMs;
    if (isExpired && this.#condition !== 'doubted') {
      this.#floor = undefined;
      this.#hasTimedOut = true;
    } else if (this.#isRoundOver(nowMs)) {
      this.#endRound(nowMs);
    }
  }

  /** Sets or lowers the floor to the best log of this round, and begins the next round. */
  #endRound(nowMs: number): void {
    const best = this.#bestReported();
    if (this.#floor === undefined || compareLogPositions(best, this.#floor) < 0) this.#floor = best;

    this.#hasTimedOut ||= this.awaited.length > 0;
    this.#responded.clear();
    this.#roundSinceMs = nowMs;
  }

  /** The end of the most up-to-date log of this round, including this replica's own. */
  #bestReported(): LogPosition {
    let best = this.#state.log.last;
    for (const { address } of this.#others()) {
      const response = this.#responded.has(address) ? this.#responses.get(address) : undefined;
      if (response !== undefined && compareLogPositions(response.last, best) > 0) best = response.last;
    }
    return best;
  }

  #others(): readonly Member[] {
    const { members, listed } = this.#witnesses();
    return [...members, ...listed];
  }

  #witnesses(): Witnesses {
    const hasLostData = this.#condition === 'doubted';
    return findWitnesses({
      state: this.#state,
      responses: this.#responses,
      target: this.#target,
      hasLostData,
    });
  }
}
