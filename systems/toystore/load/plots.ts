import type { ChartPanel, LineChart, Timeline, TimelineSeries } from 'holdfast/telemetry';
import { spreadOf } from './comparison.ts';
import { limits } from './limits.ts';
import type { ToystoreLoadTestResults } from './results.ts';

const kinds = [
  { title: 'lookups', key: 'lookups' },
  { title: 'orders', key: 'orders' },
  { title: 'order queries', key: 'queries' },
] as const;
type Kind = (typeof kinds)[number];

const statistics = [
  { yLabel: 'average, ms', key: 'averageMs' },
  { yLabel: 'p50, ms', key: 'p50Ms' },
  { yLabel: 'p99, ms', key: 'p99Ms' },
] as const;

/** Plots latency against the order probability, with and without the cache. */
export function plotLatencyByOrderProbability({ parts }: ToystoreLoadTestResults): LineChart {
  const caches = [...new Set(parts.map(({ cache }) => cache))];
  const chances = [...new Set(parts.map(({ chance }) => chance))];
  const panel = (kind: Kind, statistic: (typeof statistics)[number]): ChartPanel => {
    const spreads = caches.map((cache) =>
      chances.map((chance) => {
        const part = parts.find((each) => each.cache === cache && each.chance === chance);
        return spreadOf(part?.rounds.map((round) => round[kind.key][statistic.key]) ?? []);
      }),
    );
    return {
      title: kind.title,
      xLabel: 'p, the chance of an order after a lookup',
      places: chances.map(String),
      values: spreads.map((series) => series.map((spread) => spread?.median ?? Number.NaN)),
      ranges: spreads,
    };
  };
  return {
    title: 'Toy store: latency against p',
    description:
      'Average, median and 99th percentile of the latency of lookups, orders and order queries, against ' +
      'the chance that a client orders after a lookup, with the cache of the front end on and off. ' +
      'Each point is the median of the rounds, and its bar spans their quartiles.',
    rows: statistics.map((statistic) => ({
      yLabel: statistic.yLabel,
      series: caches.map((cache) => `cache ${cache}`),
      hasOneScale: false,
      panels: kinds.map((kind) => panel(kind, statistic)),
    })),
  };
}

/** The first row of that plot by itself. */
export function plotAverageLatency(results: ToystoreLoadTestResults): LineChart {
  const { rows } = plotLatencyByOrderProbability(results);
  return {
    title: 'Toy store: average latency against p',
    description:
      'The average latency of lookups, orders and order queries, against the chance that a client orders ' +
      'after a lookup, with the cache of the front end on and off.',
    rows: rows.slice(0, 1),
  };
}

/** Plots latency over time and marks when replicas were killed. */
export function plotLatencyOverTime({ startMs, parts, kills }: ToystoreLoadTestResults): Timeline {
  const durationS = Math.max(0.001, ((parts.at(-1)?.endMs ?? startMs) - startMs) / 1_000);
  const sinceStartS = (ms: number): number => (ms - startMs) / 1_000;
  const slowest = ({ title: name, key }: Kind): TimelineSeries => {
    const highest = new Map<number, number>();
    for (const part of parts) {
      for (const sample of part[key]) {
        const slot = Math.floor((sinceStartS(sample.startMs) / durationS) * limits.timelinePoints);
        highest.set(slot, Math.max(highest.get(slot) ?? 0, sample.latencyMs));
      }
    }
    const points = [...highest].sort(([one], [other]) => one - other);
    const atS = (slot: number): number => (slot / limits.timelinePoints) * durationS;
    return { name, points: points.map(([slot, value]) => ({ atS: atS(slot), value })) };
  };
  const killsOf = (leaders: boolean): readonly number[] =>
    kills.filter(({ wasLeader }) => wasLeader === leaders).map(({ atMs }) => sinceStartS(atMs));
  const events = [
    { name: 'leader killed', atS: killsOf(true) },
    { name: 'another replica killed', atS: killsOf(false) },
  ];
  return {
    title: 'Toy store: latency over time',
    description: 'The slowest responses of each moment, and when order replicas were killed.',
    yLabel: 'slowest, ms',
    durationS,
    series: kinds.map(slowest),
    events: kills.length === 0 ? [] : events,
    // The phases take turns, so no stretch of time belongs to one of them.
    sections: [],
  };
}
