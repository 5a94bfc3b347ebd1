import type { WorkerThreadClient } from '../thread.ts';
import type { TelemetryArchive } from './archive.ts';
import { findInstances, findMetrics } from './known.ts';
import { countLogs } from './log-counts.ts';
import { findLogs } from './logs.ts';
import { findSeries } from './series.ts';
import { findTrace, findTraces } from './traces.ts';
import { findUnshippedLogs } from './unshipped.ts';

/** The queries that the reader thread runs. */
export const queryHandlers = {
  logs: findLogs,
  logCounts: countLogs,
  traces: findTraces,
  trace: findTrace,
  series: findSeries,
  metrics: findMetrics,
  instances: findInstances,
  unshipped: findUnshippedLogs,
  /** Closes the telemetry files that have been removed. */
  refresh: (archive: TelemetryArchive) => void archive.refresh(),
} as const;

export type QueryHandlers = typeof queryHandlers;
export type QueryName = keyof QueryHandlers;

export interface QueryRequest {
  readonly name: QueryName;
  readonly query?: unknown;
}

/** Reports that a telemetry file cannot be read. */
export interface UnreadableTelemetryFileNotice {
  readonly startMs: number;
  readonly error: string;
}

export type QueryThread = WorkerThreadClient<QueryRequest, UnreadableTelemetryFileNotice>;
