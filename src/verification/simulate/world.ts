import { Prng } from '../../foundation/std/index.ts';
import { createSimulation, type Simulation } from '../simulator/index.ts';
import { limits } from './limits.ts';

export const faultKinds = [
  'crash',
  'pause',
  'loss',
  'duplicate',
  'delay',
  'partition',
  'clock',
  'commit',
] as const;
export type FaultKind = (typeof faultKinds)[number];

export interface StoryLine {
  readonly atMs: number;
  readonly who: string;
  readonly text: string;
  readonly isFault: boolean;
}

/** The time, the faults and the story of one run. */
export class World {
  readonly simulation: Simulation;
  readonly prng: Prng;
  readonly story: StoryLine[] = [];
  readonly faults = new Map<FaultKind, number>();
  faultCount = 0;
  faultsUntilMs = 0;
  /** When the last write happened, or the last injected fault ends, whichever is later. */
  busyUntilMs = 0;
  readonly #chances: ReadonlyMap<FaultKind, number>;
  readonly #faultsMax: number;
  #failure: { readonly error: unknown } | undefined;

  /** A run with fewer `faultsMax` is the same as the full one up to that fault. */
  constructor(seed: number, kinds: readonly FaultKind[], faultsMax: number) {
    this.simulation = createSimulation({ seed });
    this.prng = new Prng(this.simulation.prng.u32());
    this.#faultsMax = faultsMax;
    // Swarm testing: a run that leaves some kinds out reaches states that one with all of them does not.
    const drawn = faultKinds.map((kind) => {
      const chance = this.prng.chance(0.5) ? 0.005 * 20 ** this.prng.fraction() : 0;
      return [kind, kinds.includes(kind) ? chance : 0] as const;
    });
    this.#chances = new Map(drawn);
  }

  get nowMs(): number {
    return this.simulation.nowMs;
  }

  /** Decides whether a fault of this kind happens at this point. */
  strikes(kind: FaultKind, who: string, describe: () => string): boolean {
    if (this.nowMs >= this.faultsUntilMs || this.faultCount >= this.#faultsMax) return false;
    if (!this.prng.chance(this.#chances.get(kind) ?? 0)) return false;
    this.faultCount += 1;
    this.faults.set(kind, (this.faults.get(kind) ?? 0) + 1);
    this.tell(who, describe(), true);
    return true;
  }

  /** Calls `end` when a fault is over. Short and long faults are equally likely. */
  lasting(end: () => void): void {
    const durationMs = (this.prng.chance(0.5) ? 300 : limits.disturbanceMsMax) * this.prng.fraction();
    this.busy(durationMs);
    this.simulation.after(durationMs, end);
  }

  busy(forMs = 0): void {
    this.busyUntilMs = Math.max(this.busyUntilMs, this.nowMs + forMs);
  }

  latencyMs(): number {
    return 0.1 + 2 * this.prng.fraction();
  }

  tell(who: string, text: string, isFault = false): void {
    this.story.push({ atMs: this.nowMs, who, text, isFault });
  }

  /** Ends the run before its next event. */
  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** Runs events until `promise` settles. After each event, all promise continuations run to their end. */
  async until<T>(promise: Promise<T>, what: string): Promise<T> {
    let isSettled = false;
    const settled = (): void => {
      isSettled = true;
    };
    promise.then(settled, settled);
    for (const endMs = this.nowMs + limits.waitMsMax; ; ) {
      await new Promise((resolve) => process.nextTick(resolve));
      this.throwIfFailed();
      if (isSettled) return promise;
      if (!this.simulation.step(endMs))
        throw new Error(`${what} did not finish within an hour of virtual time.`);
    }
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(delayMs, resolve));
  }
}
