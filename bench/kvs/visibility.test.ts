import { expect, it } from 'vitest';
import type { WriteVisibilityResult } from './probe.ts';
import { formatReplicationLagSummary } from './visibility.ts';

const good: WriteVisibilityResult = {
  written: 20_000,
  late: 0,
  unwatched: 0,
  lost: 0,
  reads: 6_000,
  seen: 5_000,
  errors: {},
  latencyUs: { p50: 800, p99: 1_800, p999: 9_000, max: 17_000 },
};
const nothing = { p50: 0, p99: 0, p999: 0, max: 0 };

it('sums up the rounds', () => {
  expect(formatReplicationLagSummary([good, good])).toMatch(
    /: 1\.80 ms of 10,000 seen, 0 lost, 0 errors, 0\.00 % not made or not watched$/,
  );
});

it.each([
  ['is slow', { latencyUs: { ...good.latencyUs, p99: 90_000 } }, '90.00 ms'],
  ['loses a write', { lost: 1 }, '1 lost'],
  ['has errors', { errors: { 503: 2 } }, '2 errors'],
  ['makes too few writes', { late: 1_000 }, '5.00 % not made'],
])('reports that a run %s', (_, bad, text) => {
  expect(formatReplicationLagSummary([{ ...good, ...bad }])).toContain(text);
});

it('reports no latency when any round saw no writes', () => {
  const blind = { ...good, seen: 0, latencyUs: nothing };

  expect(formatReplicationLagSummary([good, blind, good])).toContain('not measured');
  expect(formatReplicationLagSummary([])).toContain('not measured');
});
