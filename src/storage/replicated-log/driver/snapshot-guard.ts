import { limits } from '../limits.ts';
import type { ReplicatedLogDependencies } from './replicated-log.ts';

/**
 * Asks the state machine whether a snapshot would keep its state. While it would not, the replica writes and
 * sends none, and so keeps all later entries in its journal and in memory.
 */
export class SnapshotGuard {
  readonly #parts: ReplicatedLogDependencies;
  #problem: string | undefined;
  #checkedIndex: number | undefined;
  #checkAtMs = 0;

  constructor(parts: ReplicatedLogDependencies) {
    this.#parts = parts;
  }

  /** Why there can be no snapshot, as of the latest check. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Why a new command is refused, once the entries that wait for a snapshot have reached their limit. */
  get refusal(): string | undefined {
    const { replica, buffers } = this.#parts;
    const isFull = replica.state.log.bytes >= buffers.uncompactedBytesMax;
    return isFull ? this.#problem : undefined;
  }

  /** Returns whether the current state may go into a snapshot. */
  check(): boolean {
    const { host, replica, observe } = this.#parts;
    if (replica.applied.index === this.#checkedIndex) return this.#problem === undefined;

    const startedMs = host.clock.nowMs();
    const problem = replica.applied.snapshotProblem();
    const tookMs = host.clock.nowMs() - startedMs;
    this.#checkedIndex = replica.applied.index;
    this.#checkAtMs = startedMs + Math.max(limits.stateCheckMsMin, tookMs * limits.stateCheckSpacing);

    const isNew = problem !== undefined && problem !== this.#problem;
    this.#problem = problem;
    if (isNew) observe({ type: 'snapshot-refused', problem });
    return problem === undefined;
  }

  /** Checks between snapshots too, so that a problem shows before the journal has grown, and ends again. */
  checkWhenDue(): void {
    if (this.#parts.host.clock.nowMs() >= this.#checkAtMs) this.check();
  }
}
