// The clock that all processes share under `up --inspect`. The inspected process keeps moving a limit
// slightly ahead of the current time, and no process reads a time beyond that limit. At a breakpoint the
// limit stops moving, so time stands still everywhere: no deadline passes, no lease expires, and no heartbeat
// is missed.

import { openSync, readSync, writeSync } from 'node:fs';
import { limits } from '../../limits.ts';

/** The environment variable that names the file of the clock. */
export const pausableClockFileEnvVariable = 'HOLDFAST_INSPECT_CLOCK';

/** The machine's monotonic time, which is the same in every process. */
const machineMs = (): number => Number(process.hrtime.bigint()) / 1e6;

export class PausableClock {
  readonly #file: number;
  /**
   * Two values: the monotonic time at which the shared clock stops, and the total duration of all earlier
   * stops.
   */
  readonly #state = new Float64Array([0, 0]);

  /** `w+` creates the file, and `r+` opens it. */
  constructor(path: string, flags: 'w+' | 'r+') {
    this.#file = openSync(path, flags);
  }

  /** Returns how long the clock has stood still in total. */
  stoppedMs(): number {
    const nowMs = machineMs();
    // The file is not read again before the last known limit is reached, because the clock cannot have
    // stopped until then.
    const [knownLimitMs = 0] = this.#state;
    if (nowMs > knownLimitMs || knownLimitMs === Number.POSITIVE_INFINITY) this.#read();
    const [limitMs = 0, earlierMs = 0] = this.#state;
    return earlierMs + (limitMs === 0 ? 0 : Math.max(0, nowMs - limitMs));
  }

  /** Lets the clock run a little longer. */
  advance(): void {
    this.#write(machineMs() + limits.inspectLeadMs);
  }

  /** Lets the clock run freely, while there is no inspected process. */
  release(): void {
    this.#write(Number.POSITIVE_INFINITY);
  }

  #read(): void {
    readSync(this.#file, this.#state, 0, this.#state.byteLength, 0);
  }

  #write(limitMs: number): void {
    this.#state.set([limitMs, this.stoppedMs()]);
    writeSync(this.#file, this.#state, 0, this.#state.byteLength, 0);
  }
}
