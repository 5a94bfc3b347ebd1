import { after, type Host } from '../../foundation/host/index.ts';
import type { SimulatedHost } from '../simulator/index.ts';
import { limits } from './limits.ts';
import type { World } from './world.ts';

/** Code of a crashed process stops at its next database operation or call, which never returns. */
export const never = (): Promise<never> => new Promise(() => {});

/** One incarnation of an instance, or the workload, which has no machine and suffers no faults. */
export class Process {
  readonly name: string;
  readonly host: Host;
  readonly world: World;
  isAlive = true;
  readonly onCrash = new Set<() => void>();
  readonly #machine: SimulatedHost | undefined;

  constructor(world: World, name: string, host: Host, machine?: SimulatedHost) {
    this.world = world;
    this.name = name;
    this.host = host;
    this.#machine = machine;
  }

  /** A point at which the process may crash or stall, or its clock may jump. */
  async point(where: string): Promise<void> {
    const { world, name } = this;
    const machine = this.#machine;
    if (machine !== undefined && this.isAlive) {
      if (world.strikes('crash', name, () => `crashes ${where}`)) {
        this.crash();
      } else if (world.strikes('pause', name, () => `stalls ${where}`)) {
        machine.pause();
        world.lasting(() => machine.resume());
      } else if (world.strikes('clock', name, () => 'has its wall clock jump')) {
        const byMs = Math.round(limits.disturbanceMsMax * (2 * world.prng.fraction() - 1));
        machine.jumpClock(byMs);
        world.lasting(() => machine.jumpClock(-byMs));
      }
    }
    if (!this.isAlive || machine?.paused === true) await this.wait(0);
  }

  crash(): void {
    const machine = this.#machine;
    if (machine === undefined || !this.isAlive) return;
    this.isAlive = false;
    machine.crash('process');
    for (const listener of this.onCrash) listener();
    this.world.lasting(() => machine.restart());
  }

  /** Resolves later, and only while the process is running. */
  wait(delayMs = this.world.latencyMs()): Promise<void> {
    return after(this.host.clock, delayMs);
  }
}
