import type { TelemetryRejectionCounts } from './refusals.ts';

/** The row types into which OTLP telemetry is converted, with validated timestamps, before it is stored. */

/** The sender, which OpenTelemetry calls a resource. All records of a resource share one object. */
export interface TelemetrySource {
  readonly service: string;
  readonly instance: string;
  /** The resource's attributes other than the service and instance names, as JSON. */
  readonly resource: string;
}

export interface LogRecord {
  readonly source: TelemetrySource;
  readonly timeMs: number;
  /** The index of the record's level in `logLevels`. */
  readonly level: number;
  readonly traceId: Uint8Array | null;
  readonly spanId: Uint8Array | null;
  readonly body: string;
  /** The log record's attributes, as JSON. */
  readonly fields: string;
  /** The record's search terms besides its body. */
  readonly words: string;
}

export interface SpanRecord {
  readonly source: TelemetrySource;
  readonly startMs: number;
  /** The start time in microseconds since the Unix epoch. */
  readonly startUs: number;
  readonly durationUs: number;
  readonly isError: boolean;
  readonly traceId: Uint8Array;
  readonly spanId: Uint8Array;
  readonly parentId: Uint8Array | null;
  readonly name: string;
  /** Index into `spanKinds`. */
  readonly kind: number;
  readonly statusText: string;
  /** The span's attributes, as JSON. */
  readonly fields: string;
  /** Events and links, as JSON. */
  readonly events: string;
}

export type MetricSeriesKind = 'counter' | 'gauge' | 'total' | 'histogram';

/** The identity of a series. */
export interface MetricSeries {
  readonly source: TelemetrySource;
  readonly name: string;
  readonly unit: string;
  /** A `counter` is monotonic. A `total` is a sum that may decrease. */
  readonly kind: MetricSeriesKind;
  /** Whether each point is the increase since the previous one, rather than since the start. */
  readonly isDelta: boolean;
  /** Attributes as JSON, in the order of their names. */
  readonly fields: string;
}

export interface MetricPointRecord {
  readonly series: MetricSeries;
  readonly timeMs: number;
  /** The start time of the count, or 0 if it is not given. */
  readonly startMs: number;
  /** The point's value, or the sum of a histogram. */
  readonly value: number;
  /** The number of measurements in a histogram. */
  readonly count: number;
  /** A histogram's non-empty buckets as JSON: `[[lower, upper, count], ...]`. A null bound is infinite. */
  readonly buckets: string | null;
}

/** The records of one request. */
export interface TelemetryBatch {
  /** The deduplication key, if the request has an Idempotency-Key. A retry has the same one. */
  readonly key?: string | undefined;
  readonly logs: readonly LogRecord[];
  readonly spans: readonly SpanRecord[];
  readonly points: readonly MetricPointRecord[];
  readonly refused: TelemetryRejectionCounts;
}

export function countTelemetryRecords({ logs, spans, points }: TelemetryBatch): number {
  return logs.length + spans.length + points.length;
}

export const logLevels = ['unset', 'trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const;
export type LogLevelName = (typeof logLevels)[number];

export const spanKinds = ['unset', 'internal', 'server', 'client', 'producer', 'consumer'] as const;
