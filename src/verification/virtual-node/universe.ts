import { setImmediate } from 'node:timers/promises';
import { limits, virtualEpochMs } from './limits.ts';
import { type PacketDeliveryPolicy, VirtualNetwork } from './network.ts';
import { type ProcessOptions, VirtualProcess } from './process.ts';
import { VirtualTimeScheduler } from './scheduler.ts';

/** A timeout or an interval of a simulated process. */
export interface VirtualTimeout {
  readonly process: VirtualProcess;
  readonly delayMs: number;
  readonly isRepeating: boolean;
  /** The wall clock of its process at which it is first due. */
  readonly dueMs: number;
  readonly callback: object;
  /** May be replaced. When the timeout is due, it waits for this much longer, and then asks again. */
  postponementMs: () => number;
  isPending(): boolean;
  /** Runs the callback now, instead of when it is next due. */
  expire(): void;
}

/** The processes of one run, and the time and the network that they share. */
export class VirtualCluster {
  readonly seed: number;
  readonly scheduler = new VirtualTimeScheduler();
  readonly network: VirtualNetwork;
  /** The wall clock at virtual time 0. */
  epochMs: number = virtualEpochMs;
  /** Callbacks that release real resources when the run has ended. */
  readonly cleanUps: (() => void)[] = [];
  /** How many modules the processes have evaluated, which is a measure of the cost of their starts. */
  moduleCount = 0;
  isOver = false;
  /** Whether the run has ended. Its sockets are closed, so none of its code may run again. */
  isClosed = false;
  /**
   * Returns the application's call site from the current stack trace, or undefined if call sites are not
   * being recorded. `known` is the site that was last found in the same event.
   */
  siteOnStack: (known: string | undefined) => string | undefined = () => undefined;
  /** A hook that may replace a service definition before the current process starts the service. */
  adaptService: <Definition>(definition: Definition) => Definition = (definition) => definition;
  /** Called for each timeout and interval as it is created. */
  onTimeout: ((timeout: VirtualTimeout) => void) | undefined;
  readonly #processes: VirtualProcess[] = [];

  constructor(seed: number, carry: PacketDeliveryPolicy) {
    this.seed = seed;
    this.network = new VirtualNetwork(this.scheduler, carry);

    // These are restored after the run, because a package that replaces them would keep its simulated process
    // in memory.
    const { prepareStackTrace, stackTraceLimit } = Error;
    this.cleanUps.push(() => Object.assign(Error, { prepareStackTrace, stackTraceLimit }));
  }

  spawn(options: ProcessOptions): VirtualProcess {
    const incarnation = this.#processes.filter(({ name }) => name === options.name).length;
    const process = new VirtualProcess(this, options, incarnation);
    this.#processes.push(process);
    return process;
  }

  /** Ends all processes. Closing a socket can make its owner open another, so this takes several rounds. */
  async close(): Promise<void> {
    // Node reports unhandled rejections when a turn of the event loop ends.
    await setImmediate();
    this.isOver = true;
    for (const process of this.#processes) process.isAlive = false;
    for (let round = 0; round < limits.closeRoundsMax && this.cleanUps.length > 0; round++) {
      for (const cleanUp of this.cleanUps.splice(0)) cleanUp();
      await setImmediate();
      await setImmediate();
    }

    this.isClosed = true;
    await setImmediate();
  }
}
