import { type Core, MalformedBytes, Prng } from '../../../foundation/std/index.ts';
import type { DiskHealth } from '../../journal/index.ts';
import { type LogBuffers, limits } from '../limits.ts';
import type { StateMachine } from '../machine.ts';
import { decodeRaftMessage, identityAnnouncedBy } from '../messages.ts';
import { AnnouncingOutbox } from './additions/announcing-outbox.ts';
import type { AdditionsContext } from './additions/context.ts';
import { RankedElectionTimer } from './additions/election-timer.ts';
import { hastenElectionIfLeaderIsLost, resumeAfterPause } from './additions/failure-detection.ts';
import { createRaftHooks } from './additions/hooks.ts';
import { type AnnouncedIdentity, PeerIdentities } from './additions/identity.ts';
import { MembershipInquiry } from './additions/membership-inquiry.ts';
import { NonVoterRules } from './additions/non-voter.ts';
import { PeerAddresses } from './additions/peer-addresses.ts';
import { RecoveryProcedure, type RecoveryTimeouts } from './additions/recovery-procedure.ts';
import { StoredState } from './additions/stored-state.ts';
import type { ReplicaEffect, ReplicaEvent } from './events.ts';
import { describeReplicaProblem } from './problem.ts';
import { AppliedStateMachine, type WatchApplied } from './raft/applied-state.ts';
import type { RaftRole } from './raft/election.ts';
import type { Member, Seat } from './raft/entry.ts';
import { RaftServer } from './raft/server.ts';
import { StatusChanges } from './status-changes.ts';

export interface ReplicaOptions extends RecoveryTimeouts {
  readonly id: number;
  /** All members at the first start. */
  readonly seats: readonly Seat[];
  readonly seed: number;
  readonly machine: StateMachine;
  readonly buffers: LogBuffers;
  readonly disk: DiskHealth;
  /** Returns a random number from 1 to `limits.logIdMax`. */
  readonly newLogId: () => number;
  readonly watch?: WatchApplied | undefined;
}

/**
 * One replica of the log: a Raft server (`raft/`), and what Holdfast adds to it (`additions/`). This class
 * passes each event to the part that handles it. README.md maps the paper to the files.
 *
 * Invariants, besides those of the paper's figure 3:
 * - A vote or the acknowledgement of an entry is sent only once it is durable.
 * - Raft gets a message only from a peer of the same log at its own address, and only after this replica has
 *   asked its peers whether it has lost data.
 * @internal
 */
export class Replica implements Core<ReplicaEvent, ReplicaEffect> {
  readonly state: StoredState;
  readonly applied: AppliedStateMachine;
  readonly #context: AdditionsContext;
  readonly #outbox: AnnouncingOutbox;
  readonly #disk: DiskHealth;
  readonly #raft: RaftServer;
  readonly #recovery: RecoveryProcedure;
  readonly #nonVoter: NonVoterRules;
  readonly #peers: PeerIdentities;
  readonly #addresses: PeerAddresses;
  readonly #inquiry: MembershipInquiry;
  readonly #statusChanges = new StatusChanges();
  #marksAtMs = Number.POSITIVE_INFINITY;

  constructor(options: ReplicaOptions) {
    const { id, seats, machine, buffers, disk, newLogId } = options;
    const append = (record: Uint8Array): void => {
      disk.appended();
      this.#outbox.push({ type: 'append', record });
    };
    const state = new StoredState({ id, seats, batchBytesMax: buffers.batchBytesMax, append });
    this.state = state;
    this.applied = new AppliedStateMachine(
      machine,
      buffers.requestsMax,
      options.watch,
      buffers.requestBytesMax,
    );
    this.#disk = disk;
    this.#outbox = new AnnouncingOutbox(state);
    this.#peers = new PeerIdentities(state.identity);
    this.#addresses = new PeerAddresses(state.membership);
    this.#inquiry = new MembershipInquiry(state);

    const context: AdditionsContext = {
      state,
      applied: this.applied,
      outbox: this.#outbox,
      buffers,
      disk,
      timer: new RankedElectionTimer(state, new Prng(options.seed)),
      peers: this.#peers,
      inquiry: this.#inquiry,
      newLogId,
    };
    this.#context = context;
    this.#recovery = new RecoveryProcedure(context, options, () => this.#raft.isSavingSnapshot);
    this.#nonVoter = new NonVoterRules(context);

    const hooks = createRaftHooks(context, {
      nonVoter: this.#nonVoter,
      recovery: this.#recovery,
      follower: () => this.#raft.follower,
    });
    this.#raft = new RaftServer({ ...context, hooks });
  }

  get role(): RaftRole {
    return this.#raft.role;
  }

  get leader(): Member | undefined {
    return this.#raft.knownLeader;
  }

  get hasLeader(): boolean {
    return this.#raft.hasLeader;
  }

  /** Whether this replica is the leader and has applied every committed entry. */
  get isLeading(): boolean {
    return this.#raft.asLeader?.replication.hasCommittedInTerm === true;
  }

  /** False once this replica knows that it was removed, or never added. A leader contacts only members. */
  get isMember(): boolean {
    return this.#raft.hasLeader || this.#inquiry.isMember;
  }

  /** Whether this replica should be sent requests, and a rollout may go on to the next one. */
  get isReady(): boolean {
    const hasCopy = this.#recovery.current?.isReady !== false;
    return hasCopy && this.isMember && this.#inquiry.isVoter && !this.#disk.isOverdue;
  }

  /** The replicas to which this one needs links. */
  get peers(): readonly Member[] {
    const { id, membership } = this.state;
    return [...membership.seats, ...(this.#recovery.current?.queried ?? [])].filter(
      (peer) => peer.id !== id,
    );
  }

  /** Whether this replica would store a vote or an entry now. */
  get canWrite(): boolean {
    return this.#recovery.hasRejoined && !this.#disk.isStuck;
  }

  /** See `ReplicaRecovery.hasTimedOut`. */
  get hasRecoveryTimedOut(): boolean {
    return this.#recovery.current?.hasTimedOut === true;
  }

  /** Why this replica has no leader or takes no part, and what to do. Undefined if all is well. */
  get problem(): string | undefined {
    return describeReplicaProblem({
      state: this.state,
      recovery: this.#recovery.current,
      linked: this.#outbox.linked,
      foreign: this.#peers.foreign,
      misplaced: this.#addresses.misplaced,
      isMember: this.isMember,
      isStranger: this.#recovery.isStranger,
      isVoter: this.#inquiry.isVoter,
      disk: this.#disk,
      hasLeader: this.#raft.hasLeader,
    });
  }

  /** The number of entries that a follower lacks, as far as the leader knows. */
  lagOf(id: number): number | undefined {
    const match = this.#raft.asLeader?.replication.progressOf(id)?.matchIndex;
    return match === undefined ? undefined : this.state.log.lastIndex - match;
  }

  /** The time of the next wake-up. */
  get wakeAtMs(): number {
    const recallAtMs = this.#recovery.current?.wakeAtMs ?? Number.POSITIVE_INFINITY;
    return Math.min(this.#raft.wakeAtMs, recallAtMs, this.#marksAtMs);
  }

  step(event: ReplicaEvent): readonly ReplicaEffect[] {
    this.#outbox.begin(event.nowMs);
    this.#take(event);
    // A new proposal or read has not been written or sent yet, so it cannot have enabled any progress.
    if (event.type === 'propose' || event.type === 'read') return this.#outbox.effects;
    this.#raft.settle();
    this.#nonVoter.stepDownIfHandedBack(this.#raft);

    // While a snapshot is being saved, the journal still has the entries that it replaces.
    if (!this.#raft.isSavingSnapshot) this.state.noteApplied(this.applied.index);
    for (const address of this.#outbox.linked) this.#outbox.announceIdentity(address);
    if (this.#raft.hasLeader) this.#inquiry.end();

    this.#disk.check(event.nowMs);
    this.#persistMarks();
    this.#reportStatus();
    return this.#outbox.effects;
  }

  #take(event: ReplicaEvent): void {
    const raft = this.#raft;
    switch (event.type) {
      case 'start':
        this.#recovery.start(event.condition, event.target, event.neighbour);
        break;
      case 'wake':
        this.#wake();
        break;
      case 'flush':
        raft.asLeader?.flush();
        break;
      case 'link-up':
        this.#outbox.link(event.address);
        raft.asLeader?.onLinkUp(event.address);
        this.#recovery.current?.requestAgain();
        this.#recovery.advance();
        break;
      case 'link-down':
        this.#outbox.unlink(event.address);
        this.#peers.unlink(event.address);
        this.#addresses.unlink(event.address);
        raft.onLinkDown(event.address);
        hastenElectionIfLeaderIsLost(raft, this.#context, event.address);
        break;
      case 'message':
        this.#receive(event.from, event.kind, event.payload);
        break;
      case 'paused':
        if (this.#recovery.hasRejoined) resumeAfterPause(raft, this.#context, event.pausedMs);
        break;
      case 'durable':
        this.#disk.flushed(event.records);
        this.state.durable(event.records);
        this.#recovery.endIfCaughtUp();
        break;
      case 'disk':
        this.#disk.refusing = event.refusing;
        break;
      case 'propose':
        raft.propose(event.proposal);
        break;
      case 'read':
        raft.read(event.requester);
        break;
      case 'change':
        raft.changeMembers(event.requester, event.change);
        break;
      case 'snapshot-sent':
        raft.asLeader?.onSnapshotSent(event.to);
        break;
      case 'snapshot-received':
        this.#install(event);
        break;
      case 'snapshot-saved':
        raft.onSnapshotSaved();
        this.#recovery.endIfCaughtUp();
        break;
      case 'doubt-noted':
        this.#recovery.current?.noted();
        this.#recovery.advance();
        break;
      case 'doubt-cleared':
        this.#recovery.current?.cleared();
        break;
      case 'shortened':
        this.#compact(event.index);
        break;
    }
  }

  #wake(): void {
    if (this.#outbox.nowMs >= this.#marksAtMs) {
      this.#marksAtMs = Number.POSITIVE_INFINITY;
      // On a full disk, the peers' counts of votes and entries are not persisted, because those records would
      // only pile up.
      if (this.state.marks.isChanged && this.#disk.refusing === undefined) this.state.writeMarks();
      if (this.#recovery.hasRejoined) this.#outbox.announceMark();
    }
    this.#recovery.advance();
    if (this.#recovery.hasRejoined) this.#raft.wake();

    if (this.#raft.hasLeader || this.#recovery.current?.isQuerying === true) return;
    for (const { address } of this.#inquiry.due(this.#outbox.nowMs)) {
      this.#outbox.send(address, { kind: 'recall' });
    }
  }

  #receive(from: string, kind: number, payload: Uint8Array): void {
    let decoded: ReturnType<typeof decodeRaftMessage>;
    try {
      decoded = decodeRaftMessage(kind, payload);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.#outbox.report({ type: 'malformed', from, what: error.message });
      return;
    }
    const { sender, message } = decoded;
    const identity = identityAnnouncedBy(message);
    if (identity !== undefined) {
      this.#onIdentity(from, identity, sender.mark);
      return;
    }
    const peer = { id: sender.id, address: from };
    if (!this.#peers.accepts(from, message.kind) || !this.#addresses.admit(peer)) return;

    if (message.kind === 'recall') {
      this.#recovery.respondTo(peer);
      return;
    }
    this.state.marks.hear(sender.id, sender.mark);
    if (message.kind === 'recalled') {
      const response = { ...message, id: sender.id };
      this.#inquiry.answered(response);
      this.#recovery.current?.answered(from, response);
      this.#recovery.advance();
    } else if (this.#recovery.hasRejoined) {
      this.#raft.receive(peer, message);
    }
  }

  #onIdentity(from: string, identity: AnnouncedIdentity, version: number): void {
    this.#peers.hear(from, identity, version);
    const isFromMember = this.state.membership.at(from) !== undefined;
    if (isFromMember && identity.logId !== undefined) this.#recovery.current?.heardOfLog();

    const { foreign } = this.#peers;
    const isOutnumbered = this.state.membership.isMajority(({ address }) => foreign.includes(address));
    if (isOutnumbered) this.#outbox.report({ type: 'stranger' });
  }

  #install({ from, received }: Extract<ReplicaEvent, { type: 'snapshot-received' }>): void {
    if (!this.#recovery.hasRejoined || !this.#peers.accepts(from, 'append')) return;
    const leader = { id: received.head.id, address: from };
    if (!this.#addresses.admit(leader)) return;

    try {
      this.#raft.receiveSnapshot(leader, received);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.#outbox.push({ type: 'unreadable-snapshot', why: error.message });
    }
  }

  /** Entries covered by a snapshot are kept in memory only for followers that lag slightly. */
  #compact(index: number): void {
    const { log, membership } = this.state;
    const { trailingEntriesMax, trailingBytesMax } = this.#context.buffers;
    log.dropUntil(Math.min(index, log.beyond(trailingEntriesMax, trailingBytesMax)));
    membership.dropUntil(log.base.index);
  }

  #persistMarks(): void {
    if (this.#marksAtMs !== Number.POSITIVE_INFINITY || !this.state.marks.isChanged) return;
    this.#marksAtMs = this.#outbox.nowMs + limits.marksDelayMs;
  }

  /** Called after every step. Reports the status only if it has changed. */
  #reportStatus(): void {
    const isNew = this.#statusChanges.note({
      role: this.role,
      term: this.state.term,
      leader: this.leader?.id,
      isLeading: this.isLeading,
      seatsAt: this.state.membership.index,
      isMember: this.isMember,
      notReadyReason: this.isReady ? undefined : this.problem,
    });
    if (isNew) this.#outbox.push({ type: 'status' });
  }
}
