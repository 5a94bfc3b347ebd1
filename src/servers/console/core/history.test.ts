import { expect, it } from 'vitest';
import { limits } from '../limits.ts';
import type { ConsoleTables, InstanceRow, ServiceMetricsRow } from '../wire.ts';
import { applyConsoleTablesDelta, emptyConsoleTables } from './difference.ts';
import { ConsoleTablesHistory } from './history.ts';

const tables = (state: string, cpu: number, perS: number): ConsoleTables => ({
  ...emptyConsoleTables,
  instances: { 'a-1': { instance: 'a-1', state, cpu, doubts: [] } as unknown as InstanceRow },
  services: { a: { service: 'a', perS } as ServiceMetricsRow },
});

/** Returns all states that a replay of the history goes through. */
function replayed(history: ConsoleTablesHistory): (readonly [number, ConsoleTables])[] {
  const past = history.past();
  if (past === undefined) return [];
  const moments: (readonly [number, ConsoleTables])[] = [[past.atMs, past.tables]];
  for (const delta of past.deltas)
    moments.push([delta.atMs, applyConsoleTablesDelta(moments.at(-1)?.[1] ?? emptyConsoleTables, delta)]);
  return moments;
}

it('keeps all service metrics and state changes, but samples instance metrics', () => {
  const history = new ConsoleTablesHistory();
  for (let second = 0; second < 12; second++)
    history.add(second * 1_000, tables(second === 7 ? 'starting' : 'ready', second, second));
  const moments = replayed(history);
  expect(moments.map(([, { services }]) => services.a?.perS)).toEqual([...Array(12).keys()]);
  const cpu = moments.map(([, { instances }]) => instances['a-1']?.cpu);
  expect(new Set(cpu).size).toBeLessThan(6);
  expect(moments[7]?.[1].instances['a-1']?.state).toBe('starting');
  expect(moments[8]?.[1].instances['a-1']?.state).toBe('ready');
});

it('drops history beyond the retention period, and keeps the state at the cutoff', () => {
  const history = new ConsoleTablesHistory();
  const stepMs = 60_000;
  for (let atMs = 0; atMs <= 2 * limits.historyMs; atMs += stepMs)
    history.add(atMs, tables('ready', 0, atMs));
  const [first, second] = replayed(history);
  expect(first?.[0]).toBeGreaterThanOrEqual(limits.historyMs - stepMs);
  expect(first?.[1].services.a?.perS).toBe(first?.[0]);
  expect(second?.[0]).toBe(limits.historyMs);
});

it('replays the removal of a row', () => {
  const history = new ConsoleTablesHistory();
  history.add(0, tables('ready', 0, 1));
  history.add(1_000, emptyConsoleTables);
  expect(replayed(history).at(-1)?.[1]).toEqual(emptyConsoleTables);
});
