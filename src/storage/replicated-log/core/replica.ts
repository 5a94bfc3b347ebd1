import { type Core, MalformedBytes, Prng } from '../../../foundation/std/index.ts';
import type { DiskHealth } from '../../journal/index.ts';
import { type LogBuffers, limits } from '../limits.ts';
import type { StateMachine } from '../machine.ts';
import { decodeRaftMessage, identityAnnouncedBy } from '../messages.ts';
import { AppliedStateMachine, type WatchApplied } from './applied-state.ts';
import { type RaftRole, RaftRoleMachine } from './consensus.ts';
import { RaftElection } from './election.ts';
import type { Member, Seat } from './entry.ts';
import type { ReplicaEffect, ReplicaEvent } from './events.ts';
import { type AnnouncedIdentity, PeerIdentities } from './identity.ts';
import { MembershipInquiry } from './membership-inquiry.ts';
import { ReplicaEffectBuffer } from './outbox.ts';
import { PeerAddresses } from './peer-addresses.ts';
import { RaftPersistentState } from './persistent-state.ts';
import { describeReplicaProblem } from './problem.ts';
import { ReplicaRecovery } from './recovery.ts';
import { StatusChanges } from './status-changes.ts';
import { reportedSeats } from './witnesses.ts';

export interface ReplicaOptions {
  readonly id: number;
  /** All members at the first start. */
  readonly seats: readonly Seat[];
  readonly seed: number;
  readonly machine: StateMachine;
  readonly buffers: LogBuffers;
  readonly disk: DiskHealth;
  /**
   * How long a replica with an intact disk waits for its peers to report whether it has lost votes or
   * entries.
   */
  readonly recallPatienceMs: number;
  /** How long a majority of empty disks waits for the other members before it starts a new log. */
  readonly firstStartPatienceMs?: number | undefined;
  /** Returns a random number from 1 to `limits.logIdMax`. */
  readonly newLogId: () => number;
  readonly watch?: WatchApplied | undefined;
}

/**
 * One Raft replica (Ongaro and Ousterhout, USENIX ATC 2014; Ongaro's thesis, 2014). `consensus.ts` has roles
 * and terms, `persistent-state.ts` the durable state, and `recovery.ts` what follows the loss of it.
 *
 * Invariant: a vote or the acknowledgement of an entry is sent only once it is durable.
 * @internal
 */
export class Replica implements Core<ReplicaEvent, ReplicaEffect> {
  readonly state: RaftPersistentState;
  readonly applied: AppliedStateMachine;
  readonly #options: ReplicaOptions;
  readonly #outbox = new ReplicaEffectBuffer();
  readonly #disk: DiskHealth;
  readonly #election: RaftElection;
  readonly #consensus: RaftRoleMachine;
  readonly #peers: PeerIdentities;
  readonly #addresses: PeerAddresses;
  readonly #inquiry: MembershipInquiry;
  readonly #statusChanges = new StatusChanges();
  #recovery: ReplicaRecovery | undefined;
  #isStranger = false;
  #marksAtMs = Number.POSITIVE_INFINITY;

  constructor(options: ReplicaOptions) {
    const { id, seats, machine, buffers } = options;
    this.#options = options;
    this.#disk = options.disk;
    const outbox = this.#outbox;
    this.state = new RaftPersistentState({
      id,
      seats,
      batchBytesMax: buffers.batchBytesMax,
      append: (record) => {
        this.#disk.appended();
        outbox.push({ type: 'append', record });
      },
    });
    outbox.belongTo(this.state);
    this.applied = new AppliedStateMachine(machine, buffers.requestsMax, options.watch);
    this.#election = new RaftElection(this.state, new Prng(options.seed));
    this.#peers = new PeerIdentities(this.state.identity);
    this.#addresses = new PeerAddresses(this.state.membership);
    this.#inquiry = new MembershipInquiry(this.state);
    this.#consensus = new RaftRoleMachine({
      state: this.state,
      applied: this.applied,
      outbox,
      buffers,
      disk: this.#disk,
      election: this.#election,
      peers: this.#peers,
      newLogId: options.newLogId,
      floor: () => this.#recovery?.floor,
      inquiry: this.#inquiry,
    });
  }

  get role(): RaftRole {
    return this.#consensus.role;
  }

  get leader(): Member | undefined {
    return this.#consensus.leader;
  }

  get hasLeader(): boolean {
    return this.#consensus.hasLeader;
  }

  /** Whether this replica is the leader and has applied every committed entry. */
  get isLeading(): boolean {
    const { lead } = this.#consensus;
    return lead !== undefined && this.applied.index >= lead.first;
  }

  /** False once this replica knows that it was removed, or never added. A leader contacts only members. */
  get isMember(): boolean {
    return this.#consensus.hasLeader || this.#inquiry.isMember;
  }

  /** Whether this replica should be sent requests, and a rollout may go on to the next one. */
  get isReady(): boolean {
    const hasCopy = this.#recovery?.isReady !== false;
    return hasCopy && this.isMember && this.#inquiry.isVoter && !this.#disk.isOverdue;
  }

  /** The replicas to which this one needs links. */
  get peers(): readonly Member[] {
    const { id, membership } = this.state;
    return [...membership.seats, ...(this.#recovery?.queried ?? [])].filter((peer) => peer.id !== id);
  }

  /** Whether this replica would store a vote or an entry now. */
  get canWrite(): boolean {
    return this.#recovery?.isInProgress === false && !this.#disk.isStuck;
  }

  /** See `ReplicaRecovery.hasTimedOut`. */
  get hasRecoveryTimedOut(): boolean {
    return this.#recovery?.hasTimedOut === true;
  }

  /** Why this replica has no leader or takes no part, and what to do. Undefined if all is well. */
  get problem(): string | undefined {
    return describeReplicaProblem({
      state: this.state,
      recovery: this.#recovery,
      linked: this.#outbox.linked,
      foreign: this.#peers.foreign,
      misplaced: this.#addresses.misplaced,
      isMember: this.isMember,
      isStranger: this.#isStranger,
      isVoter: this.#inquiry.isVoter,
      disk: this.#disk,
      hasLeader: this.#consensus.hasLeader,
    });
  }

  /** The number of entries that a follower lacks, as far as the leader knows. */
  lagOf(id: number): number | undefined {
    const match = this.#consensus.lead?.matchOf(id);
    return match === undefined ? undefined : this.state.log.lastIndex - match;
  }

  /** The time of the next wake-up. */
  get wakeAtMs(): number {
    const recallAtMs = this.#recovery?.wakeAtMs ?? Number.POSITIVE_INFINITY;
    return Math.min(this.#consensus.wakeAtMs, recallAtMs, this.#marksAtMs);
  }

  step(event: ReplicaEvent): readonly ReplicaEffect[] {
    this.#outbox.begin(event.nowMs);
    this.#take(event);
    // A new proposal or read has not been written or sent yet, so it cannot have enabled any progress.
    if (event.type === 'propose' || event.type === 'read') return this.#outbox.effects;
    this.#consensus.settle();

    // While a snapshot is being saved, the journal still has the entries that it replaces.
    if (!this.#consensus.isSaving) this.state.noteApplied(this.applied.index);
    for (const address of this.#outbox.linked) this.#outbox.announceIdentity(address);
    if (this.#consensus.hasLeader) this.#inquiry.end();

    this.#disk.check(event.nowMs);
    this.#persistMarks();
    this.#reportStatus();
    return this.#outbox.effects;
  }

  #take(event: ReplicaEvent): void {
    const consensus = this.#consensus;
    switch (event.type) {
      case 'start':
        this.#start(event);
        break;
      case 'wake':
        this.#wake();
        break;
      case 'flush':
        consensus.lead?.flush();
        break;
      case 'link-up':
        this.#outbox.link(event.address);
        consensus.lead?.linkUp(event.address);
        this.#recovery?.requestAgain();
        this.#recover();
        break;
      case 'link-down':
        this.#outbox.unlink(event.address);
        this.#peers.unlink(event.address);
        this.#addresses.unlink(event.address);
        consensus.linkDown(event.address);
        break;
      case 'message':
        this.#receive(event.from, event.kind, event.payload);
        break;
      case 'paused':
        if (this.#recovery?.isInProgress === false) consensus.paused(event.pausedMs);
        break;
      case 'durable':
        this.#disk.flushed(event.records);
        this.state.durable(event.records);
        this.#endRecovery();
        break;
      case 'disk':
        this.#disk.refusing = event.refusing;
        break;
      case 'propose':
        consensus.propose(event.proposal);
        break;
      case 'read':
        consensus.read(event.requester);
        break;
      case 'change':
        consensus.change(event.requester, event.change);
        break;
      case 'snapshot-sent':
        consensus.lead?.snapshotSent(event.to);
        break;
      case 'snapshot-received':
        this.#install(event);
        break;
      case 'snapshot-saved':
        consensus.saved();
        this.#endRecovery();
        break;
      case 'doubt-noted':
        this.#recovery?.noted();
        this.#recover();
        break;
      case 'doubt-cleared':
        this.#recovery?.cleared();
        break;
      case 'shortened':
        this.#compact(event.index);
        break;
    }
  }

  #start({ condition, target }: Extract<ReplicaEvent, { type: 'start' }>): void {
    const { recallPatienceMs, firstStartPatienceMs } = this.#options;
    this.#recovery = new ReplicaRecovery(this.state, condition, recallPatienceMs, firstStartPatienceMs);
    this.#recovery.start(this.#outbox.nowMs, target);
    if (condition === 'doubted') this.#outbox.report({ type: 'doubt', why: 'damaged' });
    this.#recover();
  }

  #wake(): void {
    if (this.#outbox.nowMs >= this.#marksAtMs) {
      this.#marksAtMs = Number.POSITIVE_INFINITY;
      // On a full disk, the peers' counts of votes and entries are not persisted, because those records would
      // only pile up.
      if (this.state.marks.isChanged && this.#disk.refusing === undefined) this.state.writeMarks();
      if (this.#recovery?.isInProgress === false) this.#outbox.announceMark();
    }
    this.#recover();
    if (this.#recovery?.isInProgress !== true) this.#consensus.wake();

    if (this.#consensus.hasLeader || this.#recovery?.isQuerying === true) return;
    for (const { address } of this.#inquiry.due(this.#outbox.nowMs)) {
      this.#outbox.send(address, { kind: 'recall' });
    }
  }

  /** Queries the peers, and rejoins once enough of them have responded. */
  #recover(): void {
    const recovery = this.#recovery;
    const outbox = this.#outbox;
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
      this.state.begin();
      this.#election.postpone(outbox.nowMs);
    }
    this.#endRecovery();
  }

  /** Ends recovery once the disk again has everything that it may have lost. */
  #endRecovery(): void {
    const recovery = this.#recovery;
    if (recovery === undefined || this.#consensus.isSaving) return;
    if (recovery.catchUp() && recovery.condition === 'doubted') this.#outbox.push({ type: 'clear-doubt' });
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
      this.#onIdentity(from, identity);
      return;
    }
    const peer = { id: sender.id, address: from };
    if (!this.#peers.accepts(from, message.kind) || !this.#addresses.admit(peer)) return;

    if (message.kind === 'recall') {
      this.#sendRecoveryResponse(from, sender.id);
      return;
    }
    this.state.marks.hear(sender.id, sender.mark);
    if (message.kind === 'recalled') {
      const response = { ...message, id: sender.id };
      this.#inquiry.answered(response);
      this.#recovery?.answered(from, response);
      this.#recover();
    } else if (this.#recovery?.isInProgress === false) {
      this.#consensus.hear(peer, message);
    }
  }

  #onIdentity(from: string, identity: AnnouncedIdentity): void {
    this.#peers.hear(from, identity);
    const isFromMember = this.state.membership.at(from) !== undefined;
    if (isFromMember && identity.logId !== undefined) this.#recovery?.heardOfLog();

    const { foreign } = this.#peers;
    const isOutnumbered = this.state.membership.isMajority(({ address }) => foreign.includes(address));
    if (isOutnumbered) this.#outbox.report({ type: 'stranger' });
  }

  #sendRecoveryResponse(to: string, id: number): void {
    const { term, log, isBlank, marks } = this.state;
    const seats = reportedSeats(this.state, this.#recovery?.lacksCopy === true);
    this.#outbox.send(to, { kind: 'recalled', term, last: log.last, isBlank, mark: marks.of(id), seats });
  }

  #install({ from, received }: Extract<ReplicaEvent, { type: 'snapshot-received' }>): void {
    if (this.#recovery?.isInProgress !== false || !this.#peers.accepts(from, 'append')) return;
    const leader = { id: received.head.id, address: from };
    if (this.#addresses.admit(leader)) this.#consensus.install(leader, received);
  }

  /** Entries covered by a snapshot are kept in memory only for followers that lag slightly. */
  #compact(index: number): void {
    const { log, membership } = this.state;
    const { trailingEntriesMax, trailingBytesMax } = this.#options.buffers;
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
