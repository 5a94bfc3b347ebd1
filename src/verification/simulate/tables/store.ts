export type TableRow = Readonly<Record<string, unknown>>;

/** The application's rows as JSON data, by `<service>.<table>`. */
export type RowsByTable = Readonly<Record<string, readonly TableRow[]>>;

/** Stored state that the explorer compares. Its methods run in the client's simulated process. */
export interface SnapshottableStore {
  snapshot(): Promise<RowsByTable>;
  /**
   * Remembers the state, and returns a function that brings it back. That function resolves to false if it
   * could not, and the explorer then starts the system afresh.
   */
  checkpoint(): Promise<() => Promise<boolean>>;
  /** Advances the auto-increment counters, which reveals the columns whose values depend on them. */
  skipIds?(count: number): Promise<void>;
  /** The columns known to hold generated ids, as `<service>.<table>.<column>`. */
  readonly idColumns?: readonly string[];
}

/** Work that goes on after a response. Its methods run in the client's simulated process. */
export interface BackgroundWorkInspector {
  /**
   * Whether recovery from a crash can appear idle for longer than a run normally waits. If so, the invariant
   * check must wait until the work has finished.
   */
  readonly recoversSlowly?: boolean;
  /** A sentence for each piece of work that is running, due soon or failing. */
  unfinished(): Promise<string[]>;
  /**
   * The names of the background work that is due much later, such as `job expire of orders`. A name appears
   * once for each pending item.
   */
  timers(): Promise<string[]>;
  /** The wall time at which each schedule is due next. */
  scheduleTimes?(): Promise<number[]>;
  /**
   * Makes the delayed work with this name, as returned by `timers`, due now. Does nothing for a name that
   * this inspector does not know.
   */
  fire(timer: string): Promise<void>;
}
