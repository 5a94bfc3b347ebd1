import type { Attributes } from './metrics/metric.ts';
import { flattenLogFields, type LogLineFormat, type LogLineFormatOptions } from './record.ts';
import { formatLogText } from './text.ts';

/** The Elastic Common Schema that lines follow (https://www.elastic.co/guide/en/ecs/current). */
const ecsVersion = '8.17.0';

/** The service that logs, in the attribute names that Elastic and OpenTelemetry share. */
export interface LogServiceAttributes {
  readonly name: string;
  readonly instance?: string | undefined;
  readonly version?: string | undefined;
}

/**
 * Formats log lines in the Elastic Common Schema, which Filebeat forwards unchanged:
 * `{"@timestamp":"2026-02-03T19:19:40.123Z","log.level":"info","message":"calling endpoint=/echo",...}`. The
 * fields of a line become its `labels`.
 */
export function ecsLogLineFormat(
  options: LogLineFormatOptions,
  about: LogServiceAttributes | undefined,
  bound: Attributes = {},
): LogLineFormat {
  const { destination, wallMs, trace } = options;
  const write: LogLineFormat['write'] = (level, phrase, fields) => {
    const place = trace();
    const text = formatLogText(phrase, fields);
    const { error, stack, ...others } = flattenLogFields(fields, bound);
    const line = {
      '@timestamp': new Date(wallMs()).toISOString(),
      'log.level': level,
      message: text.slice(1),
      'ecs.version': ecsVersion,
      'service.name': about?.name,
      'service.version': about?.version,
      'service.node.name': about?.instance,
      'trace.id': place?.traceId,
      'span.id': place?.spanId,
      'error.message': error,
      'error.stack_trace': stack,
      labels: Object.fromEntries(
        // Dots are replaced and values become strings: in Elasticsearch a dot would create a nested object,
        // and a number a different field type.
        Object.entries(others).map(([name, value]) => [name.replaceAll('.', '_'), String(value)]),
      ),
    };
    destination.write(`${JSON.stringify(line)}\n`);
    return text;
  };
  return { write, child: (fields) => ecsLogLineFormat(options, about, flattenLogFields(fields, bound)) };
}
