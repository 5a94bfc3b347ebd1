import { limits } from '../../limits.ts';
import type { PendingCommands } from './commands.ts';
import type { RaftProposal } from './effects.ts';
import type { Seat } from './entry.ts';
import type { RaftContext, TransferPolicy } from './hooks.ts';
import type { LogReplication } from './replication.ts';

interface Transfer {
  readonly successor: Seat;
  readonly endsAtMs: number;
  hasSentTimeoutNow: boolean;
}

/**
 * Leadership transfer (thesis, 3.10). The leader appends no more commands, waits until the successor has its
 * whole log, and tells it to begin an election. After an election timeout, the leader gives up and goes on.
 */
export class LeadershipTransfer {
  readonly #context: RaftContext;
  readonly #replication: LogReplication;
  readonly #commands: PendingCommands;
  readonly #policy: TransferPolicy;
  #transfer: Transfer | undefined;
  #held: RaftProposal[] = [];
  #heldBytes = 0;

  constructor(context: RaftContext, replication: LogReplication, commands: PendingCommands) {
    this.#context = context;
    this.#replication = replication;
    this.#commands = commands;
    this.#policy = context.hooks.newTransferPolicy();
  }

  get wakeAtMs(): number {
    return Math.min(this.#policy.wakeAtMs, this.#transfer?.endsAtMs ?? Number.POSITIVE_INFINITY);
  }

  get isInProgress(): boolean {
    return this.#transfer !== undefined;
  }

  /** The proposals held back during the transfer, which are not in the log yet. */
  get held(): readonly RaftProposal[] {
    return this.#held;
  }

  get heldBytes(): number {
    return this.#heldBytes;
  }

  hold(proposal: RaftProposal): void {
    this.#held.push(proposal);
    this.#heldBytes += proposal.command.byteLength;
  }

  /** Gives up a transfer that has timed out, or begins one if the policy names a successor. */
  wake(): void {
    const { outbox } = this.#context;
    if (this.#transfer !== undefined && outbox.nowMs >= this.#transfer.endsAtMs)
      this.#giveUp(this.#transfer);
    if (outbox.nowMs < this.#policy.wakeAtMs) return;

    const successor = this.#policy.chooseSuccessor((id) => this.#replication.progressOf(id));
    if (successor === undefined || this.isInProgress) return;

    this.#transfer = { successor, endsAtMs: outbox.nowMs + limits.electionMs, hasSentTimeoutNow: false };
    outbox.report({ type: 'handover', to: successor.id });
  }

  /** Sends TimeoutNow once the successor has all entries. */
  settle(): void {
    const { state, outbox } = this.#context;
    const transfer = this.#transfer;
    if (transfer === undefined || transfer.hasSentTimeoutNow) return;

    const { id, address } = transfer.successor;
    if (this.#replication.progressOf(id)?.matchIndex !== state.log.lastIndex) return;

    transfer.hasSentTimeoutNow = true;
    outbox.send(address, { kind: 'timeout-now', term: state.term });
  }

  /** Leadership is lost. The held commands are in no log, so their clients may send them elsewhere. */
  abandon(): void {
    const answer = { kind: 'not-leader', leader: undefined } as const;
    for (const { requester } of this.#held)
      this.#context.outbox.push({ type: 'answer', requester, answer });
  }

  #giveUp({ successor }: Transfer): void {
    this.#transfer = undefined;
    this.#policy.onFailure(successor);

    const held = this.#held;
    this.#held = [];
    this.#heldBytes = 0;
    for (const proposal of held) this.#commands.append(proposal);
  }
}
