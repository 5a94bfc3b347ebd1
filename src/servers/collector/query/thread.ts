import type { Archive } from './archive.ts';
import { findInstances, findMetrics } from './known.ts';
import { countLogs, type LogCountQuery } from './log-counts.ts';
import { findLogs, type LogQuery } from './logs.ts';
import { findSeries } from './series.ts';
import type { SeriesQuery } from './series-query.ts';
import { findTrace, findTraces, type TraceQuery } from './traces.ts';
import { findUnshipped, type ShippingCursor } from './unshipped.ts';

/** The queries that the reader thread runs. */
export const queries = {
  logs: (archive: Archive, query: LogQuery) => findLogs(archive, query),
  logCounts: (archive: Archive, query: LogCountQuery) => countLogs(archive, query),
  traces: (archive: Archive, query: TraceQuery) => findTraces(archive, query),
  trace: (archive: Archive, traceId: string) => findTrace(archive, traceId),
  series: (archive: Archive, query: SeriesQuery) => findSeries(archive, query),
  metrics: (archive: Archive, _: undefined) => findMetrics(archive),
  instances: (archive: Archive, sinceMs: number) => findInstances(archive, sinceMs),
  unshipped: (archive: Archive, cursor: ShippingCursor) => findUnshipped(archive, cursor),
  /** Closes removed slices. */
  refresh: (archive: Archive, _: undefined) => void archive.refresh(),
} as const;

export type Queries = typeof queries;
export type QueryName = keyof Queries;

export interface QueryRequest {
  readonly name: QueryName;
  readonly query: unknown;
}

/** A slice cannot be read. */
export interface QueryNotice {
  readonly startMs: number;
  readonly error: string;
}
