/** A command that the benchmark sends to a load generator process over IPC. */
export type LoadGeneratorCommand =
  /** Registers instances, and responds when all are listed. */
  | { readonly type: 'announce'; readonly first: number; readonly count: number }
  /** Brings one instance to its next version. */
  | { readonly type: 'change'; readonly index: number }
  /** Opens watchers, and responds when each knows `instances` instances. */
  | { readonly type: 'watch'; readonly count: number; readonly instances: number }
  | { readonly type: 'traffic' }
  | { readonly type: 'made' }
  /** Requests the time at which each instance last re-registered after losing its registry. */
  | { readonly type: 'listed' }
  | { readonly type: 'seen' };

/** TCP payload bytes, excluding TCP headers. */
export interface TcpTrafficTotals {
  readonly requests: number;
  readonly sentBytes: number;
  readonly receivedBytes: number;
}

/** A version of an instance and when it was made or seen, on the clock that all processes share. */
export interface TimestampedInstanceVersion {
  readonly index: number;
  readonly version: number;
  readonly atUs: number;
}

export interface InstanceReregistrationTime {
  readonly index: number;
  /**
   * When the instance re-registered. It is 0 if the instance never lost its registry, and undefined if it has
   * not re-registered yet.
   */
  readonly atUs: number | undefined;
}

/** A watcher's observations: its initial list, the changes, and its current list. */
export interface WatcherObservations {
  readonly moments: readonly TimestampedInstanceVersion[];
  /** When the watcher's stream was last opened. */
  readonly openedUs: number;
  /** The number of views identical to their predecessor. */
  readonly equalViews: number;
  /** The watcher's current list, as pairs of instance index and version. */
  readonly list: readonly (readonly [number, number])[];
}

/** Revision statistics for the streams of all watchers in a process. */
export interface WatchRevisionCounts {
  readonly changes: number;
  /** Changes whose revision does not directly follow the previous one, across resumed streams. */
  readonly outOfOrder: number;
  /** Leases that ran out: instances that could not renew in time. */
  readonly expired: number;
  /** Keep-alives whose position differs from that of the last change received. */
  readonly unexplained: number;
}

export interface WatcherObservationsResponse {
  readonly watchers: readonly WatcherObservations[];
  /** Undefined if the streams are not inspected. */
  readonly streams: WatchRevisionCounts | undefined;
}

/** CLOCK_MONOTONIC, which is the same in every process of a machine. */
export function nowUs(): number {
  return Number(process.hrtime.bigint() / 1_000n);
}

/** Handles the benchmark's commands until it exits. */
export function handleLoadGeneratorCommands(handle: (order: LoadGeneratorCommand) => unknown): void {
  process.on('message', async ({ number, order }: { number: number; order: LoadGeneratorCommand }) => {
    const answer = await handle(order);
    process.send?.({ number, answer });
  });
  process.on('disconnect', () => process.exit(0));
}
