import { expect, it } from 'vitest';
import type { WriteVisibilityResult } from './probe.ts';
import { formatReplicationLagTarget } from './visibility.ts';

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

it('a fast run without errors meets the visibility target', () => {
  expect(formatReplicationLagTarget([good, good])).toMatch(
    /^- met: .*1\.80 ms of 10,000 seen, 0 lost, 0 errors, 0\.00 % not made or not watched\)$/,
  );
});

it.each<[string, Partial<WriteVisibilityResult>]>([
  ['is slow', { latencyUs: { ...good.latencyUs, p99: 90_000 } }],
  ['loses a write', { lost: 1 }],
  ['has an error', { errors: { 503: 1 } }],
  ['makes too few writes', { late: 1_000 }],
  ['sees nothing', { seen: 0, latencyUs: nothing }],
  ['only fails', { seen: 0, written: 0, latencyUs: nothing, errors: { 503: 20_000 } }],
])('a run that %s misses the visibility target', (_, bad) => {
  expect(formatReplicationLagTarget([{ ...good, ...bad }])).toMatch(/^- \*\*not met\*\*: /);
});

it('a run misses the visibility target when any round saw no writes', () => {
  expect(formatReplicationLagTarget([good, { ...good, seen: 0, latencyUs: nothing }, good])).toContain(
    '**not met**',
  );
  expect(formatReplicationLagTarget([])).toContain('**not met**');
});
