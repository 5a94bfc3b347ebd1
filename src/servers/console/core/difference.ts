import type { ConsoleTableName, ConsoleTables, ConsoleTablesDelta, RowsByKey } from '../wire.ts';

export const emptyConsoleTables: ConsoleTables = { instances: {}, services: {}, edges: {}, marks: {} };
const names = Object.keys(emptyConsoleTables) as readonly ConsoleTableName[];

/** Computes the delta between two states of the tables. */
export function consoleTablesDeltaBetween(
  earlier: ConsoleTables,
  later: ConsoleTables,
  atMs: number,
): ConsoleTablesDelta {
  const set: Partial<Record<ConsoleTableName, RowsByKey<unknown>>> = {};
  const gone: Partial<Record<ConsoleTableName, string[]>> = {};
  for (const name of names) {
    const before: RowsByKey<unknown> = earlier[name];
    const after: RowsByKey<unknown> = later[name];
    const changed = Object.entries(after ?? {}).filter(([key, row]) => !isSame(row, before?.[key]));
    const lost = Object.keys(before ?? {}).filter((key) => after?.[key] === undefined);
    if (changed.length > 0) set[name] = Object.fromEntries(changed);
    if (lost.length > 0) gone[name] = lost;
  }
  return { atMs, set, gone } as ConsoleTablesDelta;
}

/** Applies a delta. Unchanged rows keep their identity. */
export function applyConsoleTablesDelta(
  tables: ConsoleTables,
  { set, gone }: ConsoleTablesDelta,
): ConsoleTables {
  const next: Record<string, RowsByKey<unknown>> = { ...tables };
  for (const name of new Set([...Object.keys(set), ...Object.keys(gone)]) as Set<ConsoleTableName>) {
    const rows: Record<string, unknown> = { ...next[name], ...set[name] };
    for (const key of gone[name] ?? []) delete rows[key];
    next[name] = rows;
  }
  return next as unknown as ConsoleTables;
}

export function isEmptyConsoleTablesDelta({ set, gone }: ConsoleTablesDelta): boolean {
  return Object.keys(set).length === 0 && Object.keys(gone).length === 0;
}

/**
 * Whether an instance was added or removed, changed its state, or was ejected, skipped or readmitted by a
 * caller's load balancer.
 */
export const hasInstanceStateChanged = (earlier: ConsoleTables, later: ConsoleTables): boolean =>
  statesOf(earlier) !== statesOf(later);

const statesOf = ({ instances }: ConsoleTables): string =>
  Object.values(instances)
    .map(({ instance, state, doubts }) => `${instance} ${state} ${doubts.length}`)
    .join();

/**
 * Compares two rows by their JSON, which works because they are small and always serialise in the same order.
 */
function isSame(row: unknown, before: unknown): boolean {
  return row === before || (before !== undefined && JSON.stringify(row) === JSON.stringify(before));
}
