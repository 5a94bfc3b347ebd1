import { InFlightMap } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import { commandRaftEntry } from '../../wire.ts';
import type { ProposalResult, RaftProposal, RequestCorrelationHandle } from './effects.ts';
import type { RaftContext } from './hooks.ts';
import type { AppliedCommand } from './latest-requests.ts';

/** The commands that a leader has appended, and whose clients wait until they are applied (5.3). */
export class PendingCommands {
  readonly #context: RaftContext;
  /** The waiting clients, by the index of their entry. */
  readonly #requesters = new InFlightMap<number, RequestCorrelationHandle>();
  #bytes = 0;

  constructor(context: RaftContext) {
    this.#context = context;
  }

  /** Whether so many more commands, of this total size, fit within the limits. */
  hasRoom(commands: number, bytes: number): boolean {
    const isMany = this.#requesters.size + commands > limits.proposalsMax;
    return !isMany && this.#bytes + bytes <= limits.proposalBytesMax;
  }

  append({ requester, command, request }: RaftProposal): void {
    const { state, outbox, hooks } = this.#context;
    if (!hooks.mayAppend()) {
      outbox.push({ type: 'answer', requester, answer: { kind: 'not-leader', leader: undefined } });
      return;
    }

    state.add(commandRaftEntry(state.term, command, request));
    this.#bytes += command.byteLength;
    this.#requesters.set(state.log.lastIndex, requester);
  }

  /** Gives the result of the entry at `index` to its client, if that waits here. */
  respond(index: number, result: AppliedCommand): void {
    const { state, outbox } = this.#context;
    const requester = this.#requesters.get(index);
    if (requester === undefined) return;

    this.#requesters.delete(index);
    const entry = state.log.entryAt(index);
    if (entry?.kind === 'command') this.#bytes -= entry.commandBytes;
    outbox.push({ type: 'answer', requester, answer: proposalResultOf(result) });
  }

  /** Leadership is lost, so this server does not learn whether the commands will be committed. */
  abandon(): void {
    for (const [, requester] of this.#requesters) {
      this.#context.outbox.push({ type: 'answer', requester, answer: { kind: 'unknown' } });
    }
  }
}

function proposalResultOf({ index, result }: AppliedCommand): ProposalResult {
  return result === undefined ? { kind: 'result-dropped', index } : { kind: 'applied', index, result };
}
