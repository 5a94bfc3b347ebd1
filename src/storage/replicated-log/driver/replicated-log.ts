import type { Connection, ConnectionHandlers, Host, Timer } from '../../../foundation/host/index.ts';
import { drive, HoldfastError, type Observe } from '../../../foundation/std/index.ts';
import type { MessageTraces } from '../../../network/link/index.ts';
import { AppendQueue, type Journal } from '../../journal/index.ts';
import type { DiskIntegrityState, RecoveryTarget, ReplicaEffect, ReplicaEvent } from '../core/events.ts';
import type { Change, ChangeResult, ProposalResult, ReadResult } from '../core/raft/effects.ts';
import type { Replica } from '../core/replica.ts';
import { type CommandLabels, describeLogChange, notedStateOf } from '../describe-state.ts';
import { type LogBuffers, limits } from '../limits.ts';
import { PeerLinks, type UntimestampedReplicaEvent } from './peers.ts';
import type { PendingRecoveryMarkerFile } from './recovery-marker.ts';
import { MemorySnapshotStore, type SnapshotStore } from './snapshot-store.ts';
import { SnapshotScheduler } from './snapshots.ts';
import type { LogEvent, LogStatus } from './status.ts';

export type Proposed = ProposalResult;

export interface ReplicatedLogDependencies {
  readonly host: Host;
  readonly replica: Replica;
  readonly labels?: CommandLabels | undefined;
  readonly condition: DiskIntegrityState;
  readonly recoveryTarget?: RecoveryTarget | undefined;
  /** See `findNeighbouringLog`. */
  readonly neighbour?: string | undefined;
  readonly journal: Journal | undefined;
  readonly note: PendingRecoveryMarkerFile | undefined;
  readonly snapshotBytes: number;
  readonly buffers: LogBuffers;
  readonly address: string;
  readonly session: string;
  readonly clusterKey: string | undefined;
  readonly traces: MessageTraces;
  readonly onStatus: (status: LogStatus) => void;
  readonly observe: Observe<LogEvent>;
  /** Called once the log has closed itself, because its leader contradicts the applied entry at `index`. */
  readonly onDiverged?: (index: number) => void;
  /** Called once the log has closed itself, because it cannot catch up with its leader. */
  readonly onUnreadableSnapshot?: (why: string) => void;
}

/** A running replica of the log: its Raft state machine, journal, peer connections and clock. */
export class ReplicatedLog {
  readonly #parts: ReplicatedLogDependencies;
  readonly #replica: Replica;
  readonly #appends: AppendQueue;
  readonly #peers: PeerLinks;
  readonly #snapshotStore: SnapshotStore;
  readonly #snapshots: SnapshotScheduler;
  readonly #step: (event: ReplicaEvent) => void;
  #timer: Timer | undefined;
  #timerMs = Number.POSITIVE_INFINITY;
  #progressTimer: Timer | undefined;
  #progress = '';
  /** The current problem, and when to report it next. */
  #stall: { readonly problem: string; reportAtMs: number } | undefined;
  #isFlushDue = false;
  #isClosed = false;
  #hasFailed = false;

  constructor(parts: ReplicatedLogDependencies) {
    this.#parts = parts;
    const { host, replica, journal, observe } = parts;
    const dispatch = (event: UntimestampedReplicaEvent): void => this.#dispatch(event);
    this.#replica = replica;
    this.#step = drive(replica, (effect) => this.#run(effect));
    this.#appends = new AppendQueue({
      clock: host.clock,
      journal,
      onDurable: (records) => dispatch({ type: 'durable', records }),
      onRefusing: (refusing) => dispatch({ type: 'disk', refusing }),
    });
    this.#snapshotStore = journal ?? new MemorySnapshotStore(host.clock);
    this.#snapshots = new SnapshotScheduler(parts, this.#snapshotStore, dispatch);
    this.#peers = new PeerLinks({
      ...parts,
      dispatch,
      observe: (event) => observe({ type: 'link', event }),
    });
  }

  /** Starts the replica. Call it once, right after construction. */
  start(): void {
    this.#keepLinks();
    const { condition, recoveryTarget, neighbour, host, labels = {} } = this.#parts;
    host.messages?.track('log', () => notedStateOf(this.#replica, labels), describeLogChange);
    this.#dispatch({ type: 'start', condition, target: recoveryTarget, neighbour });
    this.#reportProgress();
  }

  /** The Raft state machine, exposed for checkers and metrics. Callers must not modify it. */
  get replica(): Replica {
    return this.#replica;
  }

  status(): LogStatus {
    const { state, applied, role, isLeading, leader, hasLeader, isMember } = this.#replica;
    const problem = this.#problem;
    const { boundId } = state.identity;
    return {
      id: state.id,
      role,
      isLeading,
      term: state.term,
      leader,
      hasLeader,
      applied: applied.index,
      last: state.log.lastIndex,
      members: state.membership.seats,
      isMember,
      isReady: this.#replica.isReady,
      canWrite: this.#replica.canWrite,
      ...(boundId !== undefined && { logId: boundId.toString(16) }),
      ...(problem !== undefined && { problem }),
    };
  }

  /**
   * Proposes a command at the leader. `done` is called when it is durable on a majority and applied here.
   * `request` is an idempotency key of 1 to 64 characters: a repeat at any replica gets the first result, or
   * `result-dropped`. The command is copied. `traceparent` links the replication to a trace. Throws
   * `invalid_argument` for a command over 1 MiB, or a longer key.
   */
  propose(command: Uint8Array, done: (result: Proposed) => void, request = '', traceparent?: string): void {
    const { commandBytesMax, requestCharactersMax } = limits;
    if (command.byteLength > commandBytesMax || request.length > requestCharactersMax) {
      const text =
        `A command has at most ${commandBytesMax} bytes, ` +
        `and a request ${requestCharactersMax} characters.`;
      throw new HoldfastError('invalid_argument', text);
    }

    const problem = this.#snapshots.guard.refusal;
    if (problem !== undefined && this.#replica.role === 'leader') {
      done({ kind: 'refused', why: 'full', problem });
      return;
    }

    this.#parts.traces.begin(traceparent);
    this.#dispatch({ type: 'propose', proposal: { command, request, requester: done } });
    this.#flushSoon();
  }

  /**
   * Calls `done` with `ready` once the local state machine includes every command that was acknowledged
   * before this call (a linearizable read). Only the leader can serve it.
   */
  read(done: (result: ReadResult) => void): void {
    this.#dispatch({ type: 'read', requester: done });
    this.#flushSoon();
  }

  /** Adds or removes a replica: at the leader, one at a time. */
  changeMembers(change: Change, done: (result: ChangeResult) => void): void {
    this.#dispatch({ type: 'change', requester: done, change });
    this.#flushSoon();
  }

  /** Takes a connection that a peer has opened. */
  accept(connection: Connection): ConnectionHandlers {
    return this.#peers.accept(connection);
  }

  /** Call it when the journal has made records durable, or has free space again. */
  journalMoved(): void {
    this.#appends.retrySoon();
  }

  /** @internal The only copy of the journal was deleted. */
  journalDeleted(): void {
    this.#appends.refuseAll();
  }

  /** Flushes pending writes and closes. Requests in flight get no result. */
  close(done: () => void): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#progressTimer?.cancel();
    const { journal } = this.#parts;
    this.#peers.close(() => (journal === undefined ? done() : journal.close(done)));
  }

  get #problem(): string | undefined {
    return this.#replica.problem ?? this.#snapshots.guard.problem;
  }

  #dispatch(event: UntimestampedReplicaEvent): void {
    if (this.#isClosed) return;
    this.#step({ ...event, nowMs: this.#parts.host.clock.nowMs() } as ReplicaEvent);
    this.#arm();
  }

  #run(effect: ReplicaEffect): void {
    if (this.#hasFailed) return;
    switch (effect.type) {
      case 'append':
        this.#appends.append(effect.record);
        if (this.#snapshotStore instanceof MemorySnapshotStore)
          this.#snapshotStore.bytesSinceSnapshot += effect.record.byteLength;
        break;
      case 'send':
        this.#peers.send(effect.to, effect.kind, effect.payload);
        break;
      case 'send-snapshot':
        this.#sendSnapshot(effect.to, effect.term);
        break;
      case 'save-snapshot':
        this.#snapshots.save();
        break;
      case 'note-doubt':
        this.#changeMarker('doubt-noted', (marker, done) => marker.write(effect.target, done));
        break;
      case 'diverged':
        this.#hasFailed = true;
        this.close(() => this.#parts.onDiverged?.(effect.index));
        break;
      case 'unreadable-snapshot':
        this.#hasFailed = true;
        this.close(() => this.#parts.onUnreadableSnapshot?.(effect.why));
        break;
      case 'clear-doubt':
        this.#changeMarker('doubt-cleared', (marker, done) => marker.clear(done));
        break;
      case 'answer':
      case 'read-answer':
      case 'change-answer':
        // A replay must show the commit before the acknowledgement, also if no message has caused it.
        this.#parts.host.messages?.readStates();
        // The Raft replica treats `requester` as opaque. It is the callback that was passed in with the
        // request.
        (effect.requester as (result: unknown) => void)(effect.answer);
        break;
      case 'status':
        this.#keepLinks();
        this.#parts.onStatus(this.status());
        break;
      case 'report':
        this.#parts.observe(effect.report);
        break;
    }
  }

  #sendSnapshot(to: string, term: number): void {
    this.#snapshots.readForFollower((next) => {
      // A replica that has stepped down during the read has nothing to send.
      const isStillLeader = this.#replica.role === 'leader' && this.#replica.state.term === term;
      if (!isStillLeader || this.#isClosed) return;

      if (next === undefined) this.#later({ type: 'snapshot-sent', to }, limits.shortenRetryMs);
      else this.#peers.sendSnapshot(to, term, next);
    });
  }

  /**
   * Defers the flush, so that all proposals of one event loop turn share one journal record and one message.
   */
  #flushSoon(): void {
    if (this.#isFlushDue || this.#isClosed) return;
    this.#isFlushDue = true;
    this.#parts.host.clock.setTimer(0, () => {
      this.#isFlushDue = false;
      this.#dispatch({ type: 'flush' });
      this.#peers.flush();
    });
  }

  #later(event: UntimestampedReplicaEvent, delayMs = 0): void {
    this.#parts.host.clock.setTimer(delayMs, () => this.#dispatch(event));
  }

  #arm(): void {
    const { clock } = this.#parts.host;
    const { wakeAtMs } = this.#replica;
    if (wakeAtMs >= this.#timerMs || this.#isClosed) return;
    this.#timer?.cancel();
    this.#timerMs = wakeAtMs;
    this.#timer = clock.setTimer(wakeAtMs - clock.nowMs(), () => {
      this.#timerMs = Number.POSITIVE_INFINITY;
      this.#dispatch({ type: 'wake' });
      // A recovery queries other replicas as it learns of them.
      if (!this.#isClosed) this.#keepLinks();
      this.#snapshots.whenDue();
    });
  }

  #reportProgress(): void {
    const { host, observe } = this.#parts;
    this.#progressTimer = host.clock.setTimer(limits.progressEveryMs, () => this.#reportProgress());
    this.#reportStall();

    const { state, applied, role } = this.#replica;
    const lags = state.membership.seats.flatMap(({ id }) => {
      const entries = id === state.id ? undefined : this.#replica.lagOf(id);
      return entries === undefined ? [] : [{ id, entries }];
    });
    const behind = lags.map((lag) => lag.entries);
    const progress = [role, state.term, applied.index, state.log.lastIndex, ...behind].join();
    if (progress === this.#progress) return;
    this.#progress = progress;
    observe({ type: 'progress', status: this.status(), lags });
  }

  #reportStall(): void {
    const problem = this.#problem;
    if (problem === undefined) {
      this.#stall = undefined;
      return;
    }

    const nowMs = this.#parts.host.clock.nowMs();
    if (this.#stall?.problem !== problem) this.#stall = { problem, reportAtMs: nowMs + limits.stalledMs };
    if (nowMs < this.#stall.reportAtMs) return;
    this.#stall.reportAtMs = nowMs + limits.stalledEveryMs;
    this.#parts.observe({ type: 'stalled', problem });
  }

  #keepLinks(): void {
    this.#peers.keep(this.#replica.peers.map(({ address }) => address));
  }

  /** Writes or removes the recovery marker, and retries until that succeeds. The replica waits for `type`. */
  #changeMarker(
    type: 'doubt-noted' | 'doubt-cleared',
    change: (marker: PendingRecoveryMarkerFile, done: (failure: string | undefined) => void) => void,
  ): void {
    const { note, host, observe } = this.#parts;
    if (this.#isClosed) return;
    if (note === undefined) {
      this.#later({ type });
      return;
    }

    change(note, (failure) => {
      if (failure === undefined) {
        this.#dispatch({ type });
        return;
      }

      observe({ type: 'doubt-note-failed', message: failure });
      if (!this.#isClosed)
        host.clock.setTimer(limits.shortenRetryMs, () => this.#changeMarker(type, change));
    });
  }
}
