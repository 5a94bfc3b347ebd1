import { expect, it } from 'vitest';
import { must } from '../../../foundation/std/index.ts';
import { HistogramAccumulator } from '../../collector/core/distribution.ts';
import { diffMetricsSnapshots, type MetricsSnapshot, parseMetricsSnapshot } from './metrics-snapshot.ts';

/** The metrics text of a service with `quick` responses below 10 ms and `slow` ones above. */
const text = (quick: number, slow: number, more = ''): string => `
# HELP http_server_request_duration_seconds Requests.
http_server_request_duration_seconds_bucket{http_route="/a\\"b",le="0.01"} ${quick}
http_server_request_duration_seconds_bucket{http_route="/a\\"b",le="0.1"} ${quick + slow}
http_server_request_duration_seconds_bucket{http_route="/a\\"b",le="+Inf"} ${quick + slow}
http_server_request_duration_seconds_count{http_route="/a\\"b"} ${quick + slow}
http_server_request_duration_seconds_bucket{error_type="500",le="0.01"} 0
http_server_request_duration_seconds_bucket{error_type="500",le="0.1"} 0
http_server_request_duration_seconds_bucket{error_type="500",le="+Inf"} ${slow}
http_server_request_duration_seconds_count{error_type="500"} ${slow}
http_server_request_duration_seconds_count{error_type="cancelled"} 7
http_client_request_duration_seconds_bucket{server_address="b",le="0.1"} ${quick}
http_client_request_duration_seconds_bucket{server_address="b",le="+Inf"} ${quick}
http_client_request_duration_seconds_count{server_address="b",error_type="timed-out"} ${slow}
http_client_request_duration_seconds_count{server_address="b",error_type="abandoned"} 3
rpc_client_call_duration_seconds_bucket{server_address="b",le="+Inf"} 1
holdfast_call_retries_total{holdfast_upstream="b"} ${slow}
process_cpu_time_seconds_total{cpu_mode="user"} 1
process_cpu_time_seconds_total{cpu_mode="system"} 0.5
holdfast_log_term 3
holdfast_log_lag{holdfast_peer="2"} 4
holdfast_log_leading_ratio 1
holdfast_store_applied{holdfast_peer="127.0.0.1:1",holdfast_life="a1"} 9
holdfast_db_role{holdfast_db_server="h:5432",holdfast_db_role="replica"} 1
no metric at all
${more}`;

const toldBy = (quick: number, slow: number, atMs: number): MetricsSnapshot =>
  must(parseMetricsSnapshot(text(quick, slow), atMs), 'metrics');

it('sums counters across their series, and parses the protocol metrics', () => {
  const told = toldBy(90, 5, 1_000);
  expect(told).toMatchObject({
    errors: 5,
    cpuS: 1.5,
    durations: { count: 100 },
    protocol: { 'log.term': 3, 'log.lag 2': 4, 'log.leading': 1, 'store.applied 127.0.0.1:1 a1': 9 },
  });
  expect(told.protocol['db.role h:5432 replica']).toBe(1);
  expect(told.retries.get('b')).toBe(5);
  expect(told.calls.get('b')).toMatchObject({ errors: 5, durations: { count: 91 } });
});

it('computes the activity and quantiles of the interval between two snapshots', () => {
  const done = diffMetricsSnapshots(toldBy(90, 5, 1_000), toldBy(100, 5, 3_000));
  expect(done).toMatchObject({ forMs: 2_000, errors: 0, cpuS: 0, durations: { count: 10 } });
  expect(done?.calls.get('b')).toMatchObject({ errors: 0, durations: { count: 10 } });
  const durations = new HistogramAccumulator();
  if (done !== undefined) durations.add(done.durations, 1);
  expect(durations.quantile(0.99)).toBeLessThan(0.01);
});

it('returns no activity for an interval in which the process restarted', () => {
  expect(diffMetricsSnapshots(toldBy(90, 5, 1_000), toldBy(3, 0, 2_000))).toBeUndefined();
});
