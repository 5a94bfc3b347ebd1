import {
  type Clock,
  type Disk,
  Faults,
  type Host,
  type Network,
  type Random,
} from '../../foundation/host/index.ts';
import { Prng } from '../../foundation/std/index.ts';
import { type MachineClock, SimulatedClock } from './clock.ts';
import { DiskOperationSimulator } from './disk/actions.ts';
import { SimulatedDisk } from './disk/disk.ts';
import type { SimulatedFileSystem } from './disk/medium.ts';
import { SimulatedNetwork } from './stream/network.ts';
import type { TcpStack } from './stream/stack.ts';
import { ScheduledEventOwner } from './timeline.ts';
import type { ProcessContext, SimulationState } from './world.ts';

/** A message from another host, as it was sent: the receiver must not change it. */
export type HostMessageHandler = (message: unknown, from: string) => void;

/** One incarnation of a process on a simulated machine. When it ends, all its resources become inert. */
export class SimulatedProcess implements Host {
  readonly isSimulated = true;
  readonly life = new ScheduledEventOwner();
  readonly clock: Clock;
  readonly random: Random;
  readonly network: Network;
  readonly disk: Disk;
  readonly faults = new Faults({ allowed: true });
  receiveMessage: HostMessageHandler | undefined;
  readonly #world: SimulationState;

  constructor(options: {
    readonly world: SimulationState;
    readonly host: string;
    readonly randomSeed: number;
    readonly machineClock: MachineClock;
    readonly stack: TcpStack;
    readonly medium: SimulatedFileSystem;
    readonly system: ScheduledEventOwner;
  }) {
    const { world, host, stack, medium, system } = options;
    const { life, faults } = this;
    this.#world = world;
    const context: ProcessContext = { world, host, life, faults, post: (run) => this.post(run) };
    this.clock = new SimulatedClock(context, options.machineClock);
    this.random = new Prng(options.randomSeed);
    this.network = new SimulatedNetwork(context, stack);
    this.disk = new SimulatedDisk(new DiskOperationSimulator(context, medium, system));
  }

  /** Runs a callback as its own event: now or, if the process is paused, when it resumes. */
  post(run: () => void): void {
    this.#world.timeline.at(this.life, 0, run);
  }

  /** Runs a callback at once, unless the process is paused. */
  run(run: () => void): void {
    if (this.life.paused) this.post(run);
    else if (this.life.alive) run();
  }
}
