import type { WorkerThreadClient } from '../thread.ts';
import type { TelemetryFileSetReader } from './archive.ts';
import { findTelemetrySenders, listStoredMetrics } from './known.ts';
import { countLogs } from './log-counts.ts';
import { findLogs } from './logs.ts';
import { findMetricSeries } from './series.ts';
import { findTrace, findTraces } from './traces.ts';
import { findUnshippedLogs } from './unshipped.ts';

/** The queries that the reader thread runs. */
export const telemetryQueryHandlers = {
  logs: findLogs,
  logCounts: countLogs,
  traces: findTraces,
  trace: findTrace,
  series: findMetricSeries,
  metrics: listStoredMetrics,
  instances: findTelemetrySenders,
  unshipped: findUnshippedLogs,
  /** Closes the telemetry files that have been removed. */
  refresh: (archive: TelemetryFileSetReader) => void archive.refresh(),
} as const;

export type TelemetryQueryHandlers = typeof telemetryQueryHandlers;
export type TelemetryQueryName = keyof TelemetryQueryHandlers;

export interface TelemetryQueryRequest {
  readonly name: TelemetryQueryName;
  readonly query?: unknown;
}

/** Reports that a telemetry file cannot be read. */
export interface UnreadableTelemetryFileNotice {
  readonly startMs: number;
  readonly error: string;
}

export type TelemetryQueryThread = WorkerThreadClient<TelemetryQueryRequest, UnreadableTelemetryFileNotice>;
