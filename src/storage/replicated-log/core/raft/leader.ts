import { limits } from '../../limits.ts';
import type { FollowerResponse } from '../../messages.ts';
import { PendingCommands } from './commands.ts';
import type { Change, RaftProposal, RequestCorrelationHandle } from './effects.ts';
import type { Member } from './entry.ts';
import type { RaftContext } from './hooks.ts';
import { LeadershipTransfer } from './leadership-transfer.ts';
import { PendingReads } from './reads.ts';
import { MembershipChanger } from './reconfiguration.ts';
import { LogReplication } from './replication.ts';

/**
 * One term as leader, with the rules for leaders (figure 2): it sends heartbeats, appends the commands of
 * clients, replicates them, and commits them.
 *
 * Invariant: a leader never overwrites or deletes an entry of its own log (Leader Append-Only).
 */
export class RaftLeader {
  readonly replication: LogReplication;
  readonly #context: RaftContext;
  readonly #commands: PendingCommands;
  readonly #reads: PendingReads;
  readonly #transfer: LeadershipTransfer;
  readonly #reconfiguration: MembershipChanger;
  #heartbeatAtMs: number;
  #quorumCheckAtMs: number;

  constructor(context: RaftContext) {
    const { state, outbox, hooks } = context;
    this.#context = context;

    // Only an entry of its own term tells a leader which earlier entries are committed (5.4.2, section 8).
    state.add(hooks.firstEntry());
    this.replication = new LogReplication(context);
    this.#commands = new PendingCommands(context);
    this.#reads = new PendingReads(context, this.replication);
    this.#transfer = new LeadershipTransfer(context, this.replication, this.#commands);
    this.#reconfiguration = new MembershipChanger(context, this.replication);

    this.#heartbeatAtMs = outbox.nowMs;
    this.#quorumCheckAtMs = outbox.nowMs + limits.electionMs;
  }

  get wakeAtMs(): number {
    return Math.min(this.#heartbeatAtMs, this.#quorumCheckAtMs, this.#transfer.wakeAtMs);
  }

  /** Whether a committed configuration no longer has this server as a voter. */
  get isRemoved(): boolean {
    const { state, applied } = this.#context;
    return !state.membership.isVoter(state.id) && applied.index >= state.membership.index;
  }

  /** Whether a check is due, and no majority has responded for an election timeout (thesis, 6.2). */
  hasLostMajority(): boolean {
    const { nowMs } = this.#context.outbox;
    return nowMs >= this.#quorumCheckAtMs && !this.replication.hasHeardMajority(nowMs - limits.electionMs);
  }

  wake(): void {
    const { state, outbox } = this.#context;
    const { nowMs } = outbox;
    if (nowMs >= this.#quorumCheckAtMs) this.#quorumCheckAtMs = nowMs + limits.electionMs / 2;

    // Send heartbeats upon election, and repeat them, so that no follower's election timeout elapses (5.2).
    if (nowMs >= this.#heartbeatAtMs) {
      this.#heartbeatAtMs = nowMs + limits.heartbeatMs;
      this.#sendHeartbeats();
    }

    // A leadership transfer that times out appends the commands that it has held back.
    this.#transfer.wake();
    if (state.hasUnwritten) this.flush();
  }

  /** Appends a client's command to the log. `commit` responds once it is applied (5.3). */
  propose(proposal: RaftProposal): void {
    const { outbox, disk } = this.#context;
    const { requester, command } = proposal;
    const { held, heldBytes } = this.#transfer;
    const hasRoom = this.#commands.hasRoom(held.length + 1, heldBytes + command.byteLength);
    if (disk.refusing !== undefined || !hasRoom) {
      outbox.push({ type: 'answer', requester, answer: { kind: 'refused', why: disk.refusing ?? 'busy' } });
      return;
    }

    if (this.#transfer.isInProgress) this.#transfer.hold(proposal);
    else this.#commands.append(proposal);
  }

  read(requester: RequestCorrelationHandle): void {
    this.#reads.add(requester);
  }

  changeMembers(requester: RequestCorrelationHandle, change: Change): void {
    this.#reconfiguration.begin(requester, change);
  }

  /** Writes and sends the entries that were appended since the last call, as one batch. */
  flush(): void {
    this.replication.flush();
    if (this.#reads.needsHeartbeat) this.#sendHeartbeats();
  }

  onResponse(follower: Member, response: FollowerResponse): void {
    this.replication.onResponse(follower, response);
  }

  /** Applies the entries that are committed, responds to their clients, and does what has waited for them. */
  commit(): void {
    const { state, applied } = this.#context;
    const commitIndex = this.replication.findCommitIndex();
    applied.advance(state.log, commitIndex, (index, result) => this.#commands.respond(index, result));
    this.#reads.respondToConfirmed();

    const lastIndex = state.log.lastIndex;
    this.#reconfiguration.settle();
    this.#appendDueEntry();
    if (state.log.lastIndex > lastIndex) this.flush();

    this.#transfer.settle();
  }

  onLinkUp(address: string): void {
    const follower = this.#context.state.membership.at(address);
    if (follower === undefined) return;

    this.replication.progressOf(follower.id)?.linked();
    this.replication.sendTo(follower);
  }

  onLinkDown(address: string): void {
    const follower = this.#context.state.membership.at(address);
    if (follower !== undefined) this.replication.progressOf(follower.id)?.linked();
  }

  onSnapshotSent(address: string): void {
    const follower = this.#context.state.membership.at(address);
    if (follower !== undefined) this.replication.progressOf(follower.id)?.snapshotEnded();
  }

  /** Responds to every request that still waits. The next leader may or may not commit their entries. */
  stepDown(): void {
    this.#commands.abandon();
    this.#transfer.abandon();
    this.#reads.abandon();
    this.#reconfiguration.abandon();
  }

  #sendHeartbeats(): void {
    const { state, applied, outbox } = this.#context;
    const round = this.#reads.beginRound();
    const heartbeat = { kind: 'heartbeat', term: state.term, commit: applied.index, round } as const;
    for (const { address } of this.replication.followers()) outbox.send(address, heartbeat);
  }

  #appendDueEntry(): void {
    const { state, hooks } = this.#context;
    const entry = hooks.dueEntry();
    if (entry !== undefined) state.add(entry);
  }
}
