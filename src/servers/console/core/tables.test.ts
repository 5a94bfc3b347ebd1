import { expect, it } from 'vitest';
import type { EndpointState, UpstreamState } from '../../../network/calls/index.ts';
import type { ProcessStatusRow } from '../../../operations/control/index.ts';
import type { InstanceMetricsDelta } from './metrics-snapshot.ts';
import { buildConsoleTables, type MetricsScrape } from './tables.ts';

const row = (instance: string, more: Partial<ProcessStatusRow> = {}): ProcessStatusRow => ({
  role: 'service',
  service: instance.replace(/-\d+$/, ''),
  instance,
  pid: 1,
  port: 80,
  zone: null,
  weight: null,
  state: 'ready',
  restarts: 0,
  since: new Date(0).toISOString(),
  problem: null,
  ...more,
});

const endpoint = (id: string, more: Partial<EndpointState> = {}): EndpointState => ({
  id,
  address: `${id}:1`,
  state: 'ready',
  weight: 1,
  use: 'preferred',
  why: 'healthy',
  inFlight: 1,
  streams: 0,
  latencyMs: 5,
  score: 5,
  good: 9,
  bad: 0,
  picks: 10,
  breaker: 'closed',
  appetite: 1,
  ...more,
});

const upstream = (service: string, instances: EndpointState[]): UpstreamState => ({
  service,
  balance: 'p2c',
  lookup: 'known',
  retriesLeft: 12,
  queued: 0,
  p99Ms: 900,
  inFlightMax: 64,
  instances,
  choices: [],
});

/** Two seconds of activity: each service was called 40 times, took up to 50 ms, and failed four times. */
function doneBy(services: readonly string[]): InstanceMetricsDelta {
  const none = { durations: { count: 0, sum: 0, buckets: [] }, errors: 0 };
  const buckets = [{ lower: 0, upper: 0.05, count: 40 }];
  const calls = { durations: { count: 40, sum: 1, buckets }, errors: 4 };
  return {
    ...{ ...none, forMs: 2_000, shed: 0, cpuS: 0, retries: new Map() },
    calls: new Map(services.map((service) => [service, calls])),
  };
}

const look = (upstreams: UpstreamState[], more: Partial<MetricsScrape> = {}): MetricsScrape => ({
  pid: 1,
  atMs: 1_000,
  snapshot: undefined,
  done: doneBy(upstreams.map(({ service }) => service)),
  upstreams,
  ...more,
});

it('shows why callers have ejected an instance, and when they probe it next', () => {
  const ejected = endpoint('b-2', {
    ...{ use: 'ejected', breaker: 'open', nextProbeInMs: 4_210, good: 0, bad: 1 },
    why: '5 failures in a row; the next probe goes in 4.2 s',
  });
  const looks = new Map([['a-1', look([upstream('b', [endpoint('b-1'), ejected])])]]);
  const { instances, edges, services } = buildConsoleTables([row('a-1'), row('b-1'), row('b-2')], looks, 0);
  expect(instances['b-1']).toMatchObject({ doubts: [], inFlight: 1, inFlightMax: 64, latencyMs: 5 });
  expect(instances['b-2']?.doubts).toEqual([
    {
      caller: 'a-1',
      use: 'ejected',
      breaker: 'open',
      why: '5 failures in a row',
      probeAtMs: 5_000,
      isExpired: false,
    },
  ]);
  // The metrics of calls between services cover the same interval as service metrics, regardless of the load
  // balancers' own statistics.
  expect(edges['a>b']).toMatchObject({ perS: 20, errorsPerS: 2, p99Ms: 49.5, retriesLeft: 12 });
  // A service without metrics shows the traffic that its callers observe.
  expect(services.b).toMatchObject({ perS: 20, errorsPerS: 2, p99Ms: 49.5, p50Ms: null });
  expect(services.a?.perS).toBe(0);
});

it.each([
  { breaker: 'open', inFlight: 0, isExpired: true },
  { breaker: 'half-open', inFlight: 0, isExpired: true },
  { breaker: 'half-open', inFlight: 1, isExpired: false },
])('an ejection that has run out is expired unless a call is in flight: %j', ({ isExpired, ...state }) => {
  const ejected = endpoint('b-1', { use: 'ejected', nextProbeInMs: 0, ...state });
  const looks = new Map([['a-1', look([upstream('b', [ejected])])]]);
  const { instances } = buildConsoleTables([row('a-1'), row('b-1')], looks, 0);
  expect(instances['b-1']?.doubts).toMatchObject([{ isExpired }]);
});

it('attributes calls to named instances to their service', () => {
  const looks = new Map([
    ['a-1', look([upstream('b-1', [endpoint('b-1')]), upstream('b-2', [endpoint('b-2')])])],
  ]);
  const { edges } = buildConsoleTables([row('a-1'), row('b-1'), row('b-2')], looks, 0);
  expect(Object.keys(edges)).toEqual(['a>b']);
  expect(edges['a>b']?.perS).toBe(40);
});

it.each([
  ['old', look([], { atMs: 999 }), row('a-1')],
  ['from its former process', look([], { pid: 2 }), row('a-1')],
  ['from before it was paused', look([]), row('a-1', { state: 'paused' })],
])('ignores a scrape that is %s', (_, seen, process) => {
  expect(buildConsoleTables([process], new Map([['a-1', seen]]), 1_000).instances['a-1']?.isSilent).toBe(
    true,
  );
});

it('keeps the edges of a caller that is restarting', () => {
  const looks = new Map([['a-1', look([upstream('b', [endpoint('b-1')])])]]);
  const { edges } = buildConsoleTables(
    [row('a-1', { pid: null, state: 'starting' }), row('b-1')],
    looks,
    0,
  );
  expect(edges['a>b']).toMatchObject({ perS: 0, retriesLeft: null });
});

it('excludes requests to platform servers from the total', () => {
  const registry = row('registry', { role: 'registry' });
  const looks = new Map([['a-1', look([upstream('b', [endpoint('b-1')])])]]);
  for (const name of ['registry', 'b-1']) {
    const durations = { count: 20, sum: 1, buckets: [{ lower: 0, upper: 0.05, count: 20 }] };
    looks.set(name, look([], { done: { ...doneBy([]), durations } }));
  }
  const { services } = buildConsoleTables([row('a-1'), row('b-1'), registry], looks, 0);
  expect([services['*']?.perS, services.registry?.perS]).toEqual([10, 10]);
});
