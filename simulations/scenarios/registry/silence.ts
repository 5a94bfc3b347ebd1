import type { SimulatedHost, Simulation } from 'holdfast/simulator';

/** A registry may expire an instance after this long without a heartbeat. */
const quietMs = 5_400;

/** An instance's removal may still be in flight to a watcher this long after the removal was justified. */
const reasonLastsMs = 60_000;

/** A registry that was paused for longer than this extends every lease by the length of the pause. */
const pauseMsMin = 1_250;

/**
 * The ground truth of when one registry received each instance's heartbeats. Only time in which the registry
 * was running counts.
 */
export class HeartbeatTracker {
  readonly #simulation: Simulation;
  readonly #host: SimulatedHost;
  #startedMs = 0;
  #pausedMs = 0;
  #pausedSinceMs: number | undefined;
  /**
   * For each incarnation: the time of its last heartbeat, counting only time in which this registry ran, and
   * its last sequence number.
   */
  #heard = new Map<string, { readonly atMs: number; readonly sequence: number }>();
  /** For each incarnation: the last time at which the registry was entitled to remove it. */
  readonly #reasons = new Map<string, number>();

  constructor(simulation: Simulation, host: SimulatedHost) {
    this.#simulation = simulation;
    this.#host = host;
  }

  /** The registry starts or restarts with an empty list. */
  started(): void {
    for (const incarnation of this.#heard.keys()) this.#note(incarnation);
    this.#startedMs = this.#simulation.nowMs;
    this.#pausedMs = 0;
    this.#pausedSinceMs = undefined;
    this.#heard = new Map();
  }

  /** Updates the tracker. Call it after every simulation event. */
  look(): void {
    const { paused } = this.#host;
    if (paused === (this.#pausedSinceMs !== undefined)) return;
    if (this.#pausedSinceMs === undefined) {
      this.#pausedSinceMs = this.#simulation.nowMs;
      return;
    }
    const lengthMs = this.#simulation.nowMs - this.#pausedSinceMs;
    if (lengthMs > pauseMsMin) this.#pausedMs += lengthMs;
    this.#pausedSinceMs = undefined;
  }

  /** Records a registration. One that arrives out of order does not renew the lease. */
  heard(incarnation: string, sequence: number): void {
    const before = this.#heard.get(incarnation);
    if (before !== undefined && sequence <= before.sequence) return;
    this.#note(incarnation);
    this.#heard.set(incarnation, { atMs: this.#ranMs, sequence });
  }

  /** Whether the registry may recently have expired this incarnation's lease. */
  mayHaveDropped(incarnation: string): boolean {
    this.#note(incarnation);
    const atMs = this.#reasons.get(incarnation);
    return atMs !== undefined && this.#simulation.nowMs - atMs <= reasonLastsMs;
  }

  #note(incarnation: string): void {
    const silentMs = this.#ranMs - (this.#heard.get(incarnation)?.atMs ?? 0);
    if (silentMs >= quietMs) this.#reasons.set(incarnation, this.#simulation.nowMs);
  }

  get #ranMs(): number {
    return (this.#pausedSinceMs ?? this.#simulation.nowMs) - this.#startedMs - this.#pausedMs;
  }
}
