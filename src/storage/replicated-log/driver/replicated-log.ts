import type { Connection, ConnectionHandlers, Host, Timer } from '../../../foundation/host/index.ts';
import { drive, HoldfastError, type Observe } from '../../../foundation/std/index.ts';
import type { LinkEvent, MessageTraces } from '../../../network/link/index.ts';
import { AppendQueue, type Journal } from '../../journal/index.ts';
import type {
  DiskIntegrityState,
  RecoveryTarget,
  ReplicaEffect,
  ReplicaEvent,
  Report,
} from '../core/events.ts';
import type { Change, ChangeResult, ProposalResult, ReadResult } from '../core/raft/effects.ts';
import type { Member, Seat } from '../core/raft/entry.ts';
import type { Replica } from '../core/replica.ts';
import { type CommandLabels, describeLogChange, notedStateOf } from '../describe-state.ts';
import { type LogBuffers, limits } from '../limits.ts';
import { createSnapshotSource } from '../snapshot.ts';
import { PeerLinks, type UntimestampedReplicaEvent } from './peers.ts';
import type { PendingRecoveryMarkerFile } from './recovery-marker.ts';
import { SnapshotScheduler } from './snapshots.ts';

/** The events that the log reports to its observer. */
export type LogEvent =
  | Report
  /** Reported once a second, if something has changed. */
  | { readonly type: 'progress'; readonly status: LogStatus; readonly lags: readonly FollowerLag[] }
  /** The status has had this `problem` for some seconds. Repeated once a minute. */
  | { readonly type: 'stalled'; readonly problem: string }
  | { readonly type: 'link'; readonly event: LinkEvent }
  | { readonly type: 'snapshot-failed'; readonly message: string }
  | { readonly type: 'doubt-note-failed'; readonly message: string };

/** The number of the leader's entries that a follower is not known to have. Only the leader reports it. */
export interface FollowerLag {
  readonly id: number;
  readonly entries: number;
}

export interface LogStatus {
  readonly id: number;
  readonly role: 'follower' | 'candidate' | 'leader';
  /** True for a leader whose state machine has everything that was ever committed. */
  readonly isLeading: boolean;
  readonly term: number;
  readonly leader: Member | undefined;
  /** False if `leader` has fallen silent. A replica that cannot campaign still names its last one. */
  readonly hasLeader?: boolean;
  /** The last entry that is committed and has taken effect. */
  readonly applied: number;
  /** The index of the last entry in this replica's log. */
  readonly last: number;
  readonly members: readonly Seat[];
  /** False if this replica knows that it was removed, or never added. */
  readonly isMember?: boolean;
  /**
   * False while this replica is not a voter, an empty or damaged disk lacks its copy of the log, or a flush
   * is overdue. `problem` says which.
   */
  readonly isReady?: boolean;
  /** False while this replica can store no vote or entry: its disk is full or hangs, or it is recovering. */
  readonly canWrite?: boolean;
  /** The id of the log, once this replica is bound to it. */
  readonly logId?: string;
  /** Why this replica has no leader or takes no part, and what to do. Absent if all is well. */
  readonly problem?: string;
}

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
}

/** A running replica of the log: its Raft state machine, journal, peer connections and clock. */
export class ReplicatedLog {
  readonly #parts: ReplicatedLogDependencies;
  readonly #replica: Replica;
  readonly #appends: AppendQueue;
  readonly #peers: PeerLinks;
  readonly #snapshots: SnapshotScheduler | undefined;
  readonly #step: (event: ReplicaEvent) => void;
  #timer: Timer | undefined;
  #timerMs = Number.POSITIVE_INFINITY;
  #progressTimer: Timer | undefined;
  #progress = '';
  /** The current problem, and when to report it next. */
  #stall: { readonly problem: string; reportAtMs: number } | undefined;
  #isFlushDue = false;
  #isClosed = false;
  #hasDiverged = false;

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
    if (journal !== undefined) this.#snapshots = new SnapshotScheduler(parts, journal, dispatch);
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
    const { state, applied, role, isLeading, leader, hasLeader, isMember, problem } = this.#replica;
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

  #dispatch(event: UntimestampedReplicaEvent): void {
    if (this.#isClosed) return;
    this.#step({ ...event, nowMs: this.#parts.host.clock.nowMs() } as ReplicaEvent);
    this.#arm();
  }

  #run(effect: ReplicaEffect): void {
    if (this.#hasDiverged) return;
    switch (effect.type) {
      case 'append':
        this.#appends.append(effect.record);
        break;
      case 'send':
        this.#peers.send(effect.to, effect.kind, effect.payload);
        break;
      case 'send-snapshot':
        this.#sendSnapshot(effect.to, effect.term);
        break;
      case 'save-snapshot':
        if (this.#snapshots === undefined) this.#later({ type: 'snapshot-saved' });
        else this.#snapshots.save();
        break;
      case 'note-doubt':
        this.#changeMarker('doubt-noted', (marker, done) => marker.write(effect.target, done));
        break;
      case 'diverged':
        this.#hasDiverged = true;
        this.close(() => this.#parts.onDiverged?.(effect.index));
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
    const send = (next: () => Uint8Array | undefined): void => {
      // A replica that has stepped down during the read has nothing to send.
      const isStillLeader = this.#replica.role === 'leader' && this.#replica.state.term === term;
      if (isStillLeader && !this.#isClosed) this.#peers.sendSnapshot(to, term, next);
    };

    if (this.#snapshots === undefined)
      send(createSnapshotSource(this.#replica, this.#parts.buffers, false));
    else this.#snapshots.readForFollower(send);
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

  #later(event: UntimestampedReplicaEvent): void {
    this.#parts.host.clock.setTimer(0, () => this.#dispatch(event));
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
      if (this.#snapshots !== undefined) this.#snapshots.whenDue();
      // Without a journal, entries can be dropped without taking a snapshot.
      else this.#dispatch({ type: 'shortened', index: this.#replica.applied.index });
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
    const { problem } = this.#replica;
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
