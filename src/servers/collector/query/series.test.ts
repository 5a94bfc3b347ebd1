import type { MessageInitShape } from '@bufbuild/protobuf';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { AggregationTemporality, type MetricSchema } from '../gen/otlp_pb.js';
import {
  encodeOtlpMetricsRequest,
  msToNanoseconds,
  otlpAttributes,
  type TestOtlpAttributes,
  testResourceAttributes,
} from '../testing/messages.ts';
import { TelemetryStoreUnderTest } from '../testing/store.ts';
import { findMetricSeries, type MetricSeriesResult } from './series.ts';
import type { MetricSeriesQuery } from './series-query.ts';

type Metric = MessageInitShape<typeof MetricSchema>;

const nowMs = Date.UTC(2026, 1, 3, 12);
const { CUMULATIVE, DELTA } = AggregationTemporality;
let store: TelemetryStoreUnderTest;

beforeEach(() => {
  store = new TelemetryStoreUnderTest();
});
afterEach(() => store.remove());

/** Returns the OTLP timestamp that is this many seconds after `nowMs`. */
const at = (seconds: number): bigint => msToNanoseconds(nowMs + seconds * 1_000);

function counter(
  seconds: number,
  value: number,
  options: { since?: number; fields?: TestOtlpAttributes; delta?: boolean } = {},
) {
  const { since = 0, fields = {}, delta = false } = options;
  const point = {
    timeUnixNano: at(seconds),
    startTimeUnixNano: at(since),
    attributes: otlpAttributes(fields),
    value: { case: 'asInt' as const, value: BigInt(value) },
  };
  const aggregationTemporality = delta ? DELTA : CUMULATIVE;
  const sum = { isMonotonic: true, aggregationTemporality, dataPoints: [point] };
  return { name: 'requests', unit: '1', data: { case: 'sum' as const, value: sum } } satisfies Metric;
}

function ask(query: Partial<MetricSeriesQuery> = {}): MetricSeriesResult {
  return findMetricSeries(store.archive, {
    name: 'requests',
    fromMs: nowMs,
    toMs: nowMs + 40_000,
    stepMs: 10_000,
    services: [],
    instances: [],
    fields: [],
    by: [],
    quantiles: [0.5],
    combine: 'sum',
    ...query,
  });
}

function take(...some: readonly Metric[]): void {
  expect(store.take('metrics', encodeOtlpMetricsRequest(some), nowMs)).toBe('');
}

it('computes the rate of a counter across a process restart', () => {
  take(counter(10, 100), counter(20, 300), counter(30, 50, { since: 25 }), counter(40, 60, { since: 25 }));
  expect(ask()).toEqual({
    name: 'requests',
    unit: '1',
    kind: 'counter',
    stepMs: 10_000,
    timesMs: [0, 10, 20, 30].map((seconds) => nowMs + seconds * 1_000),
    groups: [{ by: {}, measures: { rate: [10, 20, 5, 1] } }],
    isCut: false,
  });
});

it('shows a step once all live series have reported it, and ignores ended series', () => {
  const from = (instance: string, ...seconds: readonly number[]): void => {
    const who = { ...testResourceAttributes, 'service.instance.id': instance };
    const points = seconds.map((second) => counter(second, second * 10));
    store.take('metrics', encodeOtlpMetricsRequest(points, who), nowMs);
  };
  from('a', 10, 20, 30, 40);
  from('b', 9, 19, 29);
  const rate = () => ask().groups[0]?.measures.rate;
  expect(rate()).toEqual([20, 20, null, null]);
  from('b', 39);
  expect(rate()).toEqual([20, 20, 20, null]);
  from('killed', 9, 19);
  expect(rate()).toEqual([30, expect.closeTo(29), 20, null]);
});

it('preserves the rate of a counter when long steps thin out its points', () => {
  const points = Array.from({ length: 40 }, (_, second) =>
    // The process restarted at 17 s, in the middle of a time bucket.
    second < 17 ? counter(second, second * 10) : counter(second, (second - 17) * 10, { since: 17 }),
  );
  take(...points);
  const [group] = ask({ stepMs: 20_000 }).groups;
  expect(group?.measures.rate).toEqual([expect.closeTo(9.5, 0), null]);
});

it('computes per-second rates from delta points', () => {
  const delta = (seconds: number, value: number) =>
    counter(seconds, value, { since: seconds - 10, delta: true });
  take(delta(10, 100), delta(20, 200), delta(30, 50), delta(40, 10));
  expect(ask().groups[0]?.measures.rate).toEqual([10, 20, 5, 1]);
});

it('groups and filters series by attribute across files', () => {
  const route = (name: string) => ({ fields: { 'http.route': name } });
  const second = { ...testResourceAttributes, 'service.instance.id': 'shop-2' };
  for (const [hour, seconds] of [10, 20, 30].entries()) {
    const laterMs = nowMs + hour * 3_600_000;
    const some = [counter(seconds, seconds * 10, route('/a')), counter(seconds, seconds * 20, route('/b'))];
    store.take('metrics', encodeOtlpMetricsRequest(some), laterMs);
    store.take('metrics', encodeOtlpMetricsRequest(some, second), laterMs);
  }
  const rates = (query: Partial<MetricSeriesQuery>) =>
    ask(query).groups.map(({ by, measures }) => [Object.values(by).join(), measures.rate?.[1]]);
  expect(rates({})).toEqual([['', 60]]);
  expect(rates({ by: ['http.route'] })).toEqual([
    ['/a', 20],
    ['/b', 40],
  ]);
  expect(rates({ by: ['instance'], fields: [['http.route', '/a']] })).toEqual([
    ['shop-1', 10],
    ['shop-2', 10],
  ]);
  expect(rates({ instances: ['shop-2'] })).toEqual([['', 30]]);
  expect(rates({ services: ['nobody'] })).toEqual([]);
});

it('computes rate, mean and quantiles for explicit and exponential histograms', () => {
  const common = { startTimeUnixNano: at(0), sum: 300, count: 100n };
  const explicit = { ...common, explicitBounds: [2, 4], bucketCounts: [0n, 100n, 0n] };
  // Scale 0: the bucket at offset 1 holds what is above 2 and up to 4.
  const exponential = { ...common, scale: 0, positive: { offset: 1, bucketCounts: [100n] } };
  const times = [{ timeUnixNano: at(10) }, { timeUnixNano: at(20) }];
  const aggregationTemporality = CUMULATIVE;
  take(
    {
      name: 'explicit',
      data: {
        case: 'histogram',
        value: { aggregationTemporality, dataPoints: times.map((time) => ({ ...explicit, ...time })) },
      },
    },
    {
      name: 'exponential',
      data: {
        case: 'exponentialHistogram',
        value: { aggregationTemporality, dataPoints: times.map((time) => ({ ...exponential, ...time })) },
      },
    },
  );
  for (const name of ['explicit', 'exponential']) {
    const [group] = ask({ name, quantiles: [0.5, 0.99] }).groups;
    const none = [null, null, null];
    expect(group?.measures, name).toEqual({
      rate: [10, 0, null, null],
      mean: [3, ...none],
      p50: [3, ...none],
      p99: [expect.closeTo(3.98), ...none],
    });
  }
});

it('accepts a histogram count above the safe integer range', () => {
  const count = 2n ** 60n;
  const point = { timeUnixNano: at(10), startTimeUnixNano: at(0), count, bucketCounts: [count] };
  const value = { aggregationTemporality: CUMULATIVE, dataPoints: [point] };
  take({ name: 'endless', data: { case: 'histogram', value } });
  expect(ask({ name: 'endless' }).groups[0]?.measures.rate?.[0]).toBe(2 ** 60 / 10);
});

it('a gauge holds its value until the next one is overdue', () => {
  const gauge = (seconds: number, value: number): Metric => ({
    name: 'memory',
    data: {
      case: 'gauge',
      value: { dataPoints: [{ timeUnixNano: at(seconds), value: { case: 'asDouble', value } }] },
    },
  });
  take(gauge(1, 5), gauge(11, 7));
  store.take(
    'metrics',
    encodeOtlpMetricsRequest([gauge(1, 1), gauge(11, 1)], {
      ...testResourceAttributes,
      'service.instance.id': 'b',
    }),
    nowMs,
  );
  const value = (combine: MetricSeriesQuery['combine']) =>
    ask({ name: 'memory', combine, toMs: nowMs + 50_000 }).groups[0]?.measures.value;
  expect(value('sum')).toEqual([6, 8, 8, null, null]);
  expect(value('mean')).toEqual([3, 4, 4, null, null]);
  expect(value('max')).toEqual([5, 7, 7, null, null]);
  expect(value('min')).toEqual([1, 1, 1, null, null]);
});

it('returns no kind and no groups for an unknown metric', () => {
  expect(ask({ name: 'nothing' })).toMatchObject({ kind: undefined, groups: [] });
});
