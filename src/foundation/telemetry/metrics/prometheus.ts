import type { Attributes, Metric } from './metric.ts';

/**
 * @internal The content type of the Prometheus text format
 * (https://prometheus.io/docs/instrumenting/exposition_formats/).
 */
export const prometheusType = 'text/plain; version=0.0.4; charset=utf-8';

/**
 * Metrics as Prometheus reads them, named as OpenTelemetry's compatibility specification says:
 * `http.server.request.duration` in `s` is `http_server_request_duration_seconds`. The resource attributes
 * are in `target_info`.
 */
export function prometheusText(metrics: readonly Metric[], resource: Attributes): string {
  const lines = [
    '# HELP target_info Who these metrics are of.',
    '# TYPE target_info gauge',
    `target_info${labels(resource)} 1`,
  ];
  for (const metric of metrics) {
    const name = prometheusName(metric);
    lines.push(`# HELP ${name} ${escaped(metric.description)}`, `# TYPE ${name} ${metric.kind}`);
    if (metric.kind === 'histogram') addDistributions(lines, name, metric);
    else
      for (const { attributes, value } of metric.points)
        lines.push(`${name}${labels(attributes)} ${value}`);
  }
  return `${lines.join('\n')}\n`;
}

const units: Readonly<Record<string, string>> = { s: 'seconds', By: 'bytes' };

function prometheusName({ name, unit, kind }: Metric): string {
  const valid = validName(name, '_');
  // A counter's `_total` comes once, after the unit.
  const plain = kind === 'counter' ? valid.replace(/_total$/, '') : valid;
  const suffix = unit === '1' && kind === 'gauge' ? 'ratio' : units[unit];
  const withUnit = suffix === undefined || plain.endsWith(`_${suffix}`) ? plain : `${plain}_${suffix}`;
  return kind === 'counter' ? `${withUnit}_total` : withUnit;
}

/** Prometheus rejects the whole page if a name has other characters, or begins with a digit. */
function validName(name: string, prefixBeforeDigit: string): string {
  const plain = name.replace(/[^A-Za-z0-9_]/g, '_');
  return /^\d/.test(plain) ? prefixBeforeDigit + plain : plain;
}

function addDistributions(
  lines: string[],
  name: string,
  { bounds, points }: Extract<Metric, { kind: 'histogram' }>,
): void {
  for (const { attributes, buckets, sum } of points) {
    let count = 0;
    for (const [index, inBucket] of buckets.entries()) {
      count += inBucket;
      const le = bounds[index] ?? '+Inf';
      lines.push(`${name}_bucket${labels({ ...attributes, le: String(le) })} ${count}`);
    }
    lines.push(`${name}_sum${labels(attributes)} ${sum}`, `${name}_count${labels(attributes)} ${count}`);
  }
}

function labels(attributes: Attributes): string {
  const texts = Object.entries(attributes).map(
    ([name, value]) => `${validName(name, 'key_')}="${escaped(String(value)).replace(/"/g, '\\"')}"`,
  );
  return texts.length === 0 ? '' : `{${texts.join(',')}}`;
}

const escaped = (text: string): string => text.replace(/\\/g, '\\\\').replace(/\n/g, '\\n');
