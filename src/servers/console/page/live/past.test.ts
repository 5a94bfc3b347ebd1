import { expect, it } from 'vitest';
import { emptyConsoleTables } from '../../core/difference.ts';
import type { ConsoleTables, ServiceMetricsRow } from '../../wire.ts';
import {
  backfillConsoleHistory,
  consoleSnapshotsBetween,
  freezeLiveSnapshot,
  recordConsoleSnapshot,
  serviceMetricsBetween,
} from './past.ts';

const tablesAt = (perS: number): ConsoleTables => ({
  ...emptyConsoleTables,
  services: { shop: { service: 'shop', perS } as ServiceMetricsRow },
});
const known = (): (number | null | undefined)[] =>
  serviceMetricsBetween('shop', 0, 60_000).map(({ row }) => row?.perS);

it("merges the console's history into the gaps of the page's history", () => {
  for (const atMs of [1_000, 2_000, 9_000]) recordConsoleSnapshot({ atMs, tables: tablesAt(atMs) });
  expect(known()).toEqual([1_000, 2_000, 9_000]);
  // The console server restarted after the first second, and has snapshots that the browser has not seen.
  const deltas = [3_000, 8_000].map((atMs) => {
    const { services } = tablesAt(atMs);
    return { atMs, set: { services }, gone: {} };
  });
  backfillConsoleHistory({ atMs: 2_000, tables: tablesAt(2_000), deltas });
  expect(known()).toEqual([1_000, 2_000, 3_000, 8_000, 9_000]);
  // An empty history from the console removes nothing.
  backfillConsoleHistory({});
  expect(known()).toHaveLength(5);
});

it('stores the exact snapshot at which the view was frozen', () => {
  const live = { atMs: 101_000, tables: tablesAt(2) };
  for (const moment of [{ atMs: 100_000, tables: tablesAt(1) }, live]) recordConsoleSnapshot(moment);
  freezeLiveSnapshot(live);
  expect(consoleSnapshotsBetween(0, live.atMs).at(-1)).toEqual(live);
});
