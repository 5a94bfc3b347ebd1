import type { DiskOutcome, Done } from '../../../foundation/host/index.ts';
import type { Prng } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { ScheduledEventOwner } from '../timeline.ts';
import type { ProcessContext } from '../world.ts';
import type { LockHolder } from './inode.ts';
import type { SimulatedFileSystem } from './medium.ts';

/**
 * The kind of an operation, which determines the faults that apply. `room` is a change that needs disk space.
 */
export type DiskOperationKind = 'read' | 'change' | 'room' | 'sync';

/** Simulates the latency, effect, failure and completion of operations, for both files and the disk. */
export class DiskOperationSimulator implements LockHolder {
  readonly medium: SimulatedFileSystem;
  readonly prng: Prng;
  readonly #process: ProcessContext;
  /** The machine's lifetime: an operation continues after the process that began it has ended. */
  readonly #system: ScheduledEventOwner;
  #inFlight = 0;

  constructor(process: ProcessContext, medium: SimulatedFileSystem, system: ScheduledEventOwner) {
    this.medium = medium;
    this.prng = process.world.diskPrng;
    this.#process = process;
    this.#system = system;
  }

  get copiesOnWrite(): boolean {
    return this.#process.world.diskProfile().copiesOnWrite;
  }

  /** The number of free blocks that files can grow into. */
  get freeBlocks(): number {
    if (this.medium.full) return 0;
    const { roomBytes } = this.#process.world.diskProfile();
    if (roomBytes === 0) return Number.POSITIVE_INFINITY;
    return Math.max(0, Math.floor(roomBytes / limits.blockBytes) - this.medium.usedBlocks);
  }

  /**
   * The process's state as the holder of a file lock. It is `dying` if the process has ended but its disk
   * operations are still in flight, which happens unless the power failed too.
   */
  get state(): LockHolder['state'] {
    if (this.#process.life.alive) return 'alive';
    return this.#inFlight > 0 && this.#system.alive ? 'dying' : 'gone';
  }

  /**
   * Runs `effect` after the disk's latency, unless the power is cut first. If the operation fails, `spoil`
   * runs instead and applies part of the effect, or none.
   */
  act<T>(
    what: string,
    nature: DiskOperationKind,
    effect: () => DiskOutcome<T>,
    done: Done<T>,
    spoil: () => void = () => {},
  ): void {
    const { world, host, life, post, faults } = this.#process;
    if (!life.alive) return;

    const drill = faults.disk();
    const full = nature === 'room' && drill?.full === true;
    let outcome: DiskOutcome<T> | undefined;

    const takeEffect = (): void => {
      if (full) outcome = { ok: false, failure: { kind: 'full', message: 'The disk is full (fault).' } };
      else if (this.#fails(nature)) {
        spoil();
        this.medium.failedUs = world.timeline.nowUs;
        outcome = { ok: false, failure: { kind: 'io', message: 'Input/output error (simulated).' } };
      } else outcome = effect();
    };

    this.medium.inFlight.add(takeEffect);
    this.#inFlight++;
    world.timeline.at(this.#system, this.#latencyUs(drill?.delayMs ?? 0), () => {
      this.medium.inFlight.delete(takeEffect);
      this.#inFlight--;
      takeEffect();

      const settled = outcome as DiskOutcome<T>;
      world.recorder.record(host, 'disk', settled.ok ? what : `${what} ${settled.failure.kind}`);
      post(() => done(settled));
    });
  }

  /** Reports an outcome without accessing the disk. */
  report<T>(done: Done<T>, outcome: DiskOutcome<T>): void {
    this.#process.post(() => done(outcome));
  }

  #latencyUs(delayMs: number): number {
    const { latencyMsMin, latencyMsMax } = this.#process.world.diskProfile();
    const latencyMs = latencyMsMin + (latencyMsMax - latencyMsMin) * this.prng.fraction();
    return 1 + Math.round((latencyMs + delayMs) * 1000);
  }

  #fails(nature: DiskOperationKind): boolean {
    const { readFailureChance, writeFailureChance, syncFailureChance } = this.#process.world.diskProfile();
    const chances = {
      read: readFailureChance,
      change: writeFailureChance,
      room: writeFailureChance,
      sync: syncFailureChance,
    };
    return chances[nature] > 0 && this.prng.chance(chances[nature]);
  }
}
