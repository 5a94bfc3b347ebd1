import { applyConsoleTablesDelta, hasInstanceStateChanged } from '../../core/difference.ts';
import type { ConsoleTables, InstanceRow, RecentConsoleHistory, ServiceMetricsRow } from '../../wire.ts';
import { limits } from '../limits.ts';
import { observableValue, useObservable } from './cell.ts';
import { fetchConsoleApi } from './request.ts';

export interface ConsoleSnapshot {
  readonly atMs: number;
  readonly tables: ConsoleTables;
}

/** The metrics of one service at one time. */
export interface ServiceMetricsPoint {
  readonly atMs: number;
  readonly row: ServiceMetricsRow | undefined;
}

/** The live snapshot. Undefined until the first event arrives. */
export const liveSnapshot = observableValue<ConsoleSnapshot | undefined>(undefined);

/** Full snapshots, some seconds apart. They share the rows that did not change. */
let moments: ConsoleSnapshot[] = [];
/** Service metrics for charts, one entry per update. */
let metrics: { readonly atMs: number; readonly services: ConsoleTables['services'] }[] = [];

/** The selected time, or undefined for the live view. */
export const displayedTimeMs = observableValue<number | undefined>(undefined);

export function recordConsoleSnapshot({ atMs, tables }: ConsoleSnapshot): void {
  metrics.push({ atMs, services: tables.services });
  const last = moments.at(-1);
  if (
    last === undefined ||
    atMs - last.atMs >= limits.momentStepMs ||
    hasInstanceStateChanged(last.tables, tables)
  )
    moments.push({ atMs, tables });
  const oldestMs = atMs - limits.pastMs;
  while ((metrics[0]?.atMs ?? atMs) < oldestMs) metrics.shift();
  while ((moments[1]?.atMs ?? atMs) < oldestMs) moments.shift();
}

/** Selects the live snapshot and stores it, because the last stored one may be seconds older. */
export function freezeLiveSnapshot(live: ConsoleSnapshot): void {
  moments.push(live);
  displayedTimeMs.set(live.atMs);
}

/** Loads the history from before the page was opened, or from while it was hidden. */
export async function fetchConsoleHistory(): Promise<void> {
  backfillConsoleHistory(
    await fetchConsoleApi<Partial<RecentConsoleHistory>>('/api/past').catch(() => ({})),
  );
}

/** Replaces the browser's history with the console server's, for the period that the server's covers. */
export function backfillConsoleHistory({
  atMs: firstMs,
  tables,
  deltas,
}: Partial<RecentConsoleHistory>): void {
  if (firstMs === undefined || tables === undefined || deltas === undefined) return;
  const since = moments;
  const sinceMetrics = metrics;
  // The browser keeps its older snapshots, because a restarted console server has less history than the
  // browser.
  moments = moments.filter(({ atMs }) => atMs < firstMs);
  metrics = metrics.filter(({ atMs }) => atMs < firstMs);
  let moment: ConsoleSnapshot = { atMs: firstMs, tables };
  recordConsoleSnapshot(moment);
  for (const delta of deltas) {
    moment = { atMs: delta.atMs, tables: applyConsoleTablesDelta(moment.tables, delta) };
    recordConsoleSnapshot(moment);
  }
  const lastMs = moment.atMs;
  moments = [...moments, ...since.filter(({ atMs }) => atMs > lastMs)];
  metrics = [...metrics, ...sinceMetrics.filter(({ atMs }) => atMs > lastMs)];
}

/** Returns the snapshot to show: the live one, or that of the selected time. Undefined until data arrives. */
export function useDisplayedSnapshot(): ConsoleSnapshot | undefined {
  const live = useObservable(liveSnapshot);
  const atMs = useObservable(displayedTimeMs);
  if (atMs === undefined) return live;
  return moments.findLast((each) => each.atMs <= atMs) ?? moments[0] ?? live;
}

export const useDisplayedInstances = (): InstanceRow[] =>
  Object.values(useDisplayedSnapshot()?.tables.instances ?? {});

/** Returns the start of a chart: `longestMs` ago, or the first data point if the system is younger. */
export function chartStartTimeMs(toMs: number, longestMs: number): number {
  const knownMs = metrics[0]?.atMs ?? toMs;
  return Math.max(toMs - longestMs, Math.min(knownMs, toMs - limits.chartMinMs));
}

/** Returns the full snapshots of a time range. Call it when `useDisplayedSnapshot` changes. */
export function consoleSnapshotsBetween(fromMs: number, toMs: number): readonly ConsoleSnapshot[] {
  return moments.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs);
}

/** Returns a service's metrics over a time range. Call it when `useDisplayedSnapshot` changes. */
export function serviceMetricsBetween(
  service: string,
  fromMs: number,
  toMs: number,
): ServiceMetricsPoint[] {
  return metrics
    .filter(({ atMs }) => atMs >= fromMs && atMs <= toMs)
    .map(({ atMs, services }) => ({ atMs, row: services[service] }));
}
