import type { DiskIntegrityState, RecoveryTarget } from '../events.ts';
import { compareLogPositions, type LogPosition, type Member } from '../raft/entry.ts';
import type { AdditionsContext } from './context.ts';
import { ReplicaRecovery } from './recovery.ts';
import { reportedSeats } from './witnesses.ts';

export interface RecoveryTimeouts {
  /** How long a replica with an intact disk waits for its peers to report whether it has lost data. */
  readonly recallPatienceMs: number;
}

/**
 * Carries out what `recovery.ts` decides: it sends the queries, has the recovery marker written and removed,
 * and lets Raft begin. It also responds to the queries of other replicas.
 */
export class RecoveryProcedure {
  readonly #context: AdditionsContext;
  readonly #timeouts: RecoveryTimeouts;
  readonly #isSavingSnapshot: () => boolean;
  #current: ReplicaRecovery | undefined;
  #isStranger = false;

  constructor(context: AdditionsContext, timeouts: RecoveryTimeouts, isSavingSnapshot: () => boolean) {
    this.#context = context;
    this.#timeouts = timeouts;
    this.#isSavingSnapshot = isSavingSnapshot;
  }

  /** Undefined until the replica has started. */
  get current(): ReplicaRecovery | undefined {
    return this.#current;
  }

  /** Until this is true, Raft gets no message and no timeout. */
  get hasRejoined(): boolean {
    return this.#current?.isInProgress === false;
  }

  /** Whether the peers have started a new log without this replica. */
  get isStranger(): boolean {
    return this.#isStranger;
  }

  /** A log that is behind the floor may lack an entry that this replica has acknowledged and lost. */
  mayVoteFor(last: LogPosition): boolean {
    const floor = this.#current?.floor;
    return floor === undefined || compareLogPositions(last, floor) >= 0;
  }

  start(condition: DiskIntegrityState, target: RecoveryTarget | undefined, neighbour?: string): void {
    const { state, outbox } = this.#context;
    this.#current = new ReplicaRecovery(state, condition, this.#timeouts.recallPatienceMs, neighbour);
    this.#current.start(outbox.nowMs, target);

    if (condition === 'doubted') outbox.report({ type: 'doubt', why: 'damaged' });
    this.advance();
  }

  /** Queries the peers, and rejoins once enough of them have responded. */
  advance(): void {
    const { state, outbox, timer } = this.#context;
    const recovery = this.#current;
    if (recovery?.isQuerying !== true) return;
    for (const { address } of recovery.due(outbox.nowMs)) outbox.send(address, { kind: 'recall' });

    const wasBlank = recovery.condition === 'blank';
    const wasInProgress = recovery.isInProgress;
    const verdict = recovery.judge(outbox.nowMs);
    if (verdict === 'forgotten') {
      outbox.report({ type: 'doubt', why: wasBlank ? 'blank' : 'old-copy' });
      outbox.push({ type: 'note-doubt' });
    }
    if (verdict === 'targeted') outbox.push({ type: 'note-doubt', target: recovery.target });
    if (verdict === 'stranger' && !this.#isStranger) outbox.report({ type: 'stranger' });
    this.#isStranger = verdict === 'stranger';
    if (verdict !== 'done') return;

    if (wasInProgress) {
      outbox.report({ type: 'recollected', tookMs: outbox.nowMs - recovery.sinceMs });
      state.begin();
      timer.reset(outbox.nowMs);
    }
    this.endIfCaughtUp();
  }

  /** Ends the recovery once the disk again has everything that it may have lost. */
  endIfCaughtUp(): void {
    const recovery = this.#current;
    if (recovery === undefined || this.#isSavingSnapshot()) return;

    const hasEnded = recovery.catchUp();
    if (hasEnded && recovery.condition === 'doubted') this.#context.outbox.push({ type: 'clear-doubt' });
  }

  /** Tells a peer how far this replica is, and which mark of that peer it remembers. */
  respondTo(peer: Member): void {
    // The peers would begin a new log if this replica told them that it is blank.
    if (this.#current?.blockingNeighbour !== undefined) return;

    const { state, outbox } = this.#context;
    outbox.send(peer.address, {
      kind: 'recalled',
      term: state.term,
      last: state.log.last,
      isBlank: state.isBlank,
      mark: state.marks.of(peer.id),
      seats: reportedSeats(state, this.#current?.lacksCopy === true),
    });
  }
}
