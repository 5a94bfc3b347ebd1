import type { Done, Faults } from '../../../foundation/host/index.ts';
import type { Prng } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { DiskProfile } from '../profile.ts';
import type { Post } from '../stream/wire.ts';
import type { Lifetime, Timeline } from '../timeline.ts';
import type { Recorder } from '../trace.ts';
import type { Holder } from './inode.ts';
import type { Medium, Outcome } from './medium.ts';

export interface DiskOptions {
  readonly medium: Medium;
  readonly timeline: Timeline;
  /** The machine's lifetime: an operation continues after the process that began it has ended. */
  readonly system: Lifetime;
  readonly process: Lifetime;
  readonly post: Post;
  readonly faults: Faults;
  readonly prng: Prng;
  readonly profile: () => DiskProfile;
  readonly host: string;
  readonly recorder: Recorder;
}

/**
 * The kind of an operation, which determines the faults that apply. `room` is a change that needs disk space.
 */
export type OperationKind = 'read' | 'change' | 'room' | 'sync';

/** Simulates the latency, effect, failure and completion of operations, for both files and the disk. */
export class DiskActions implements Holder {
  readonly medium: Medium;
  readonly prng: Prng;
  readonly #options: DiskOptions;
  #inFlight = 0;

  constructor(options: DiskOptions) {
    this.medium = options.medium;
    this.prng = options.prng;
    this.#options = options;
  }

  get copiesOnWrite(): boolean {
    return this.#options.profile().copiesOnWrite;
  }

  /** The number of free blocks that files can grow into. */
  get freeBlocks(): number {
    if (this.medium.full) return 0;
    const { roomBytes } = this.#options.profile();
    if (roomBytes === 0) return Number.POSITIVE_INFINITY;
    return Math.max(0, Math.floor(roomBytes / limits.blockBytes) - this.medium.usedBlocks);
  }

  /**
   * The state as a lock holder. An operation continues after its process has ended, unless the power failed
   * too.
   */
  get state(): Holder['state'] {
    if (this.#options.process.alive) return 'alive';
    return this.#inFlight > 0 && this.#options.system.alive ? 'dying' : 'gone';
  }

  /**
   * Runs `effect` after the disk's latency, unless the power is cut first. If the operation fails, `spoil`
   * runs instead and applies part of the effect, or none.
   */
  act<T>(
    what: string,
    nature: OperationKind,
    effect: () => Outcome<T>,
    done: Done<T>,
    spoil: () => void = () => {},
  ): void {
    const { timeline, system, process, medium, post, recorder, host } = this.#options;
    if (!process.alive) return;
    const drill = this.#options.faults.disk();
    const full = nature === 'room' && drill?.full === true;
    let outcome: Outcome<T> | undefined;
    const takeEffect = (): void => {
      if (full) outcome = { ok: false, failure: { kind: 'full', message: 'The disk is full (fault).' } };
      else if (this.#fails(nature)) {
        spoil();
        medium.failedUs = timeline.nowUs;
        outcome = { ok: false, failure: { kind: 'io', message: 'Input/output error (simulated).' } };
      } else outcome = effect();
    };
    medium.inFlight.add(takeEffect);
    this.#inFlight++;
    timeline.at(system, this.#latencyUs(drill?.delayMs ?? 0), () => {
      medium.inFlight.delete(takeEffect);
      this.#inFlight--;
      takeEffect();
      const settled = outcome as Outcome<T>;
      recorder.record(host, 'disk', settled.ok ? what : `${what} ${settled.failure.kind}`);
      post(() => done(settled));
    });
  }

  /** Reports an outcome without accessing the disk. */
  report<T>(done: Done<T>, outcome: Outcome<T>): void {
    this.#options.post(() => done(outcome));
  }

  #latencyUs(delayMs: number): number {
    const { latencyMsMin, latencyMsMax } = this.#options.profile();
    const latencyMs = latencyMsMin + (latencyMsMax - latencyMsMin) * this.prng.fraction();
    return 1 + Math.round((latencyMs + delayMs) * 1000);
  }

  #fails(nature: OperationKind): boolean {
    const { readFailureChance, writeFailureChance, syncFailureChance } = this.#options.profile();
    const chances = {
      read: readFailureChance,
      change: writeFailureChance,
      room: writeFailureChance,
      sync: syncFailureChance,
    };
    return chances[nature] > 0 && this.prng.chance(chances[nature]);
  }
}
