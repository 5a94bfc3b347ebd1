import { replicatedLogLimits } from 'holdfast/replicated-log';
import type { Simulation } from 'holdfast/simulator';

/**
 * Recognizes the log's limit on slow disks, which stay slow when the other faults are healed. A follower may
 * need two flushes before it answers a new leader, which steps down if that outlasts the election timeout.
 */
export class SlowDiskLimit {
  readonly #simulation: Simulation;
  readonly #convergenceMs: number;
  #deadlineMs = Number.POSITIVE_INFINITY;
  #majorityLostMs = Number.NEGATIVE_INFINITY;

  constructor(simulation: Simulation, convergenceMs: number) {
    this.#simulation = simulation;
    this.#convergenceMs = convergenceMs;
  }

  noteHealed(): void {
    this.#deadlineMs = this.#simulation.nowMs + this.#convergenceMs;
  }

  noteMajorityLost(): void {
    this.#majorityLostMs = this.#simulation.nowMs;
  }

  /** Whether the wait for convergence is over, and such disks have deposed a leader in its second half. */
  get isReached(): boolean {
    const { nowMs, profile } = this.#simulation;
    const areDisksTooSlow = 2 * profile.disk.latencyMsMax > replicatedLogLimits.electionMs;
    const isStillUnstable = this.#majorityLostMs > this.#deadlineMs - this.#convergenceMs / 2;

    return nowMs >= this.#deadlineMs && areDisksTooSlow && isStillUnstable;
  }
}
