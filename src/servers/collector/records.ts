import type { Refusals } from './refusals.ts';

/** Telemetry on its way from OTLP into the store: rows, with their times checked. */

/** The sender, which OpenTelemetry calls a resource. All records of a resource share one object. */
export interface Source {
  readonly service: string;
  readonly instance: string;
  /** Its other attributes, as JSON. */
  readonly resource: string;
}

export interface LogRecord {
  readonly source: Source;
  readonly timeMs: number;
  /** Index into `levels`. */
  readonly level: number;
  readonly traceId: Uint8Array | null;
  readonly spanId: Uint8Array | null;
  readonly body: string;
  /** As JSON. */
  readonly fields: string;
  /** What a search finds it by, beside its body. */
  readonly words: string;
}

export interface SpanRecord {
  readonly source: Source;
  readonly startMs: number;
  /** Since the Unix epoch. */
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
  /** As JSON. */
  readonly fields: string;
  /** Events and links, as JSON. */
  readonly events: string;
}

export type SeriesKind = 'counter' | 'gauge' | 'total' | 'histogram';

/** The identity of a series. */
export interface Series {
  readonly source: Source;
  readonly name: string;
  readonly unit: string;
  /** counter: only grows. total: a sum that may fall. */
  readonly kind: SeriesKind;
  /** Each point says what was added since the one before, not since the start. */
  readonly isDelta: boolean;
  /** Attributes as JSON, in the order of their names. */
  readonly fields: string;
}

export interface PointRecord {
  readonly series: Series;
  readonly timeMs: number;
  /** The start time of the count, or 0 if it is not given. */
  readonly startMs: number;
  /** The value; of a histogram the sum. */
  readonly value: number;
  /** Of a histogram: measurements. */
  readonly count: number;
  /** Of a histogram: `[[lower, upper, count], ...]` as JSON, without empty ones; null is no bound. */
  readonly buckets: string | null;
}

/** The records of one request. */
export interface Batch {
  /** The same for a request that is sent again, if it has an Idempotency-Key. */
  readonly key?: string | undefined;
  readonly logs: readonly LogRecord[];
  readonly spans: readonly SpanRecord[];
  readonly points: readonly PointRecord[];
  readonly refused: Refusals;
}

export function recordsIn({ logs, spans, points }: Batch): number {
  return logs.length + spans.length + points.length;
}

export const levels = ['unset', 'trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const;
export type Level = (typeof levels)[number];

export const spanKinds = ['unset', 'internal', 'server', 'client', 'producer', 'consumer'] as const;
