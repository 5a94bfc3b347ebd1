import type { DrillEvent, ProcessStatusRow } from '../../operations/control/index.ts';

/**
 * The data that the console server sends to the browser: first all rows, then only the rows that change.
 * Times are milliseconds since the Unix epoch, and metrics have three significant digits.
 */
export interface ConsoleTables {
  /** The instance rows, by instance name. */
  readonly instances: RowsByKey<InstanceRow>;
  /** The service rows, by service name. `*` is all services together. */
  readonly services: RowsByKey<ServiceMetricsRow>;
  /** The rows of calls between services, by `caller>service`. */
  readonly edges: RowsByKey<ServiceCallTrafficRow>;
  /** The chart annotations, by their time and text. */
  readonly marks: RowsByKey<ChartAnnotation>;
}

export type RowsByKey<Row> = Readonly<Record<string, Row>>;
export type ConsoleTableName = keyof ConsoleTables;

export interface ConsoleTablesDelta {
  readonly atMs: number;
  /** The complete content of new and changed rows. */
  readonly set: { readonly [Name in ConsoleTableName]?: ConsoleTables[Name] };
  /** Keys of rows that are gone. */
  readonly gone: { readonly [Name in ConsoleTableName]?: readonly string[] };
}

/** Events of the stream, by their names. */
export interface ConsoleStreamEvents {
  /** The full state, which is sent first. */
  readonly tables: { readonly atMs: number; readonly tables: ConsoleTables };
  readonly delta: ConsoleTablesDelta;
  /** Events of the current or last drill. With `isAll` they replace all earlier ones. */
  readonly drill: { readonly isAll: boolean; readonly events: readonly DrillEvent[] };
  /** Whether `holdfast up` responds. If it does not, all of the console's data is stale. */
  readonly platform: { readonly isThere: boolean };
  /** The limit of connected browser clients is reached. No other event follows, and the stream ends. */
  readonly full: Readonly<Record<string, never>>;
}

/** The last 15 minutes, as an initial state and its deltas. */
export interface RecentConsoleHistory {
  readonly atMs: number;
  readonly tables: ConsoleTables;
  readonly deltas: readonly ConsoleTablesDelta[];
}

/** The requests completed in the last period. */
export interface TrafficStats {
  readonly perS: number;
  readonly errorsPerS: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

export interface InstanceRow extends ProcessStatusRow {
  /** The instance has not responded for several seconds, or not yet. */
  readonly isSilent: boolean;
  /** Null until the instance has reported metrics. */
  readonly traffic: TrafficStats | null;
  /** Requests shed for lack of capacity. */
  readonly shedPerS: number;
  /** Calls in flight from all callers, and the sum of their concurrency limits. */
  readonly inFlight: number;
  readonly inFlightMax: number;
  /** The highest latency estimate among its callers. */
  readonly latencyMs: number | null;
  /** Callers that have ejected or skipped the instance. */
  readonly doubts: readonly UpstreamInstanceWarning[];
  /** CPU as a share of a core, memory in bytes, and event loop delay. */
  readonly cpu: number | null;
  readonly memoryBytes: number | null;
  readonly loopDelayMs: number | null;
  /** The metrics of its causal store, replicated log or database: `log.term`, `log.lag 2`. */
  readonly protocol: Readonly<Record<string, number>>;
}

export interface UpstreamInstanceWarning {
  /** The instance that calls. */
  readonly caller: string;
  readonly use: 'ejected' | 'avoided' | 'full' | 'not-ready';
  readonly breaker: 'closed' | 'open' | 'half-open';
  readonly why: string;
  /**
   * When the caller's circuit breaker for the instance next allows a probe, or null if it allows calls now.
   */
  readonly probeAtMs: number | null;
  /**
   * The ejection has run out, and the caller has had no call to probe with. That says nothing about the
   * instance's health now.
   */
  readonly isExpired: boolean;
}

export interface ServiceMetricsRow extends Omit<TrafficStats, 'perS'> {
  readonly service: string;
  /** Null if neither the service nor any of its callers reports metrics. */
  readonly perS: number | null;
  readonly shedPerS: number;
}

/** The traffic from one service to another, counted in attempts, including retries. */
export interface ServiceCallTrafficRow extends TrafficStats {
  readonly caller: string;
  readonly service: string;
  readonly queued: number;
  /** The smallest remaining retry budget of any caller. Null while no caller responds. */
  readonly retriesLeft: number | null;
  readonly retriesPerS: number;
}

/** An action or incident, shown as an annotation on every chart. */
export interface ChartAnnotation {
  readonly atMs: number;
  readonly kind: 'broken' | 'healed' | 'action' | 'died';
  readonly text: string;
}
