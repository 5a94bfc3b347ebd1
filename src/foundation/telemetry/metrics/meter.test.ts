import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { Meter } from './meter.ts';
import { prometheusText } from './prometheus.ts';

const seconds = { name: 'holdfast.wait', unit: 's', description: 'How long\nit took.' };

describe('a meter', () => {
  it('keeps a series for each combination of attributes, and leaves out those without a value', () => {
    const meter = new Meter();
    const requests = meter.counter({ name: 'a', unit: '{request}', description: '' }, ['route', 'error']);
    requests.of('/a', undefined).add();
    requests.of('/a', undefined).add(2);
    requests.of('/a', '500').add();
    expect(meter.collect()).toMatchObject([
      {
        kind: 'counter',
        points: [
          { attributes: { route: '/a' }, value: 3 },
          { attributes: { route: '/a', error: '500' }, value: 1 },
        ],
      },
    ]);
  });

  it('puts values into buckets whose upper bounds are included', () => {
    const meter = new Meter();
    const wait = meter.histogram(seconds, [], [1, 2]).of();
    for (const value of [0.5, 1, 1.5, 2, 3]) wait.record(value);
    expect(meter.collect()).toMatchObject([{ points: [{ buckets: [2, 2, 1], sum: 8 }] }]);
  });

  it('returns the same metric when registered twice, and merges the readings of a gauge', () => {
    const meter = new Meter();
    expect(meter.histogram(seconds)).toBe(meter.histogram(seconds));
    const open = { name: 'open', unit: '1', description: '' };
    meter.gauge(open, ['of'], (tell) => tell(1, 'a'));
    meter.gauge(open, ['of'], (tell) => tell(2, 'b'));
    expect(meter.collect()).toMatchObject([{ points: [{ value: 1 }, { value: 2 }] }]);
  });

  it('limits the number of series, and counts the excess in one overflow series', () => {
    const meter = new Meter();
    const requests = meter.counter({ name: 'a', unit: '1', description: '' }, ['path', 'method']);
    for (let number = 0; number < limits.seriesMax + 10; number++) requests.of(`/${number}`, 'GET').add();
    const [metric] = meter.collect();
    expect(metric?.points).toHaveLength(limits.seriesMax + 1);
    expect(metric?.points.at(-1)).toEqual({ attributes: { 'otel.metric.overflow': true }, value: 10 });
  });
});

it('writes the Prometheus text format, with converted names and escaped labels', () => {
  const meter = new Meter();
  meter.histogram(seconds, ['http.route'], [1, 2]).of('a "b"\\\n').record(1.5);
  meter.counter({ name: 'holdfast.shed', unit: '{request}', description: 'Shed.' }).of().add(2);
  meter.gauge({ name: 'heap.used', unit: 'By', description: 'Heap.' }, [], (tell) => tell(5));
  meter.gauge({ name: 'busy', unit: '1', description: 'Busy.' }, [], (tell) => tell(Number.NaN));
  const text = prometheusText(meter.collect(), { 'service.name': 'echo-a' });
  const label = 'http_route="a \\"b\\"\\\\\\n"';
  expect(text.split('\n')).toEqual([
    '# HELP target_info Who these metrics are of.',
    '# TYPE target_info gauge',
    'target_info{service_name="echo-a"} 1',
    '# HELP holdfast_wait_seconds How long\\nit took.',
    '# TYPE holdfast_wait_seconds histogram',
    `holdfast_wait_seconds_bucket{${label},le="1"} 0`,
    `holdfast_wait_seconds_bucket{${label},le="2"} 1`,
    `holdfast_wait_seconds_bucket{${label},le="+Inf"} 1`,
    `holdfast_wait_seconds_sum{${label}} 1.5`,
    `holdfast_wait_seconds_count{${label}} 1`,
    '# HELP holdfast_shed_total Shed.',
    '# TYPE holdfast_shed_total counter',
    'holdfast_shed_total 2',
    '# HELP heap_used_bytes Heap.',
    '# TYPE heap_used_bytes gauge',
    'heap_used_bytes 5',
    '',
  ]);
});

it.each([
  ['total', '2fa.codes', '{code}', '_2fa_codes_total'],
  ['gauge', '5xx', '1', '_5xx_ratio'],
  ['total', 'orders_total', '{order}', 'orders_total'],
  ['total', 'orders.total', '{order}', 'orders_total'],
  ['total', 'sent_total', 'By', 'sent_bytes_total'],
  ['total', 'sent_bytes_total', 'By', 'sent_bytes_total'],
  ['total', 'subtotal', '{order}', 'subtotal_total'],
  ['gauge', 'disk.total', 'By', 'disk_total_bytes'],
])('names the %s %s in %s as %s', (kind, name, unit, expected) => {
  const meter = new Meter();
  meter[kind]({ name, unit, description: '' }, [], (report) => report(1));
  expect(prometheusText(meter.collect(), {})).toContain(`\n${expected} 1\n`);
});

it('prefixes a label that begins with a digit', () => {
  const meter = new Meter();
  meter.counter({ name: 'logins', unit: '1', description: '' }, ['2fa']).of('sms').add();
  const text = prometheusText(meter.collect(), { '3rd.party': 'no' });
  expect(text).toContain('logins_total{key_2fa="sms"} 1');
  expect(text).toContain('target_info{key_3rd_party="no"} 1');
});
