import type { LogFields, LogLevel } from '../fields.ts';
import type { Attributes } from '../metrics/metric.ts';
import { flattenLogFields, flattenLogValue, type LogRecord } from '../record.ts';
import { attributeJson, attributesJson, quoteJson, unixNano } from './values.ts';

/** OpenTelemetry's severity numbers, using the lowest of each level's range. */
const severities: Readonly<Record<Exclude<LogLevel, 'silent'>, string>> = {
  debug: '"severityNumber":5,"severityText":"DEBUG"',
  info: '"severityNumber":9,"severityText":"INFO"',
  warn: '"severityNumber":13,"severityText":"WARN"',
  error: '"severityNumber":17,"severityText":"ERROR"',
  fatal: '"severityNumber":21,"severityText":"FATAL"',
};

/** Serialises an OTLP LogRecord as JSON. */
export function logRecordJson({ wallMs, level, text, fields, bound, trace }: LogRecord): string {
  const ids = trace && `"traceId":"${trace.traceId}","spanId":"${trace.spanId}",`;
  return (
    `{"timeUnixNano":"${unixNano(wallMs)}",${ids ?? ''}${severities[level]},` +
    `"body":{"stringValue":${quoteJson(text.slice(1))}},"attributes":${fieldsText(fields, bound)}}`
  );
}

/** Equals `attributesJson(flattenLogFields(fields, bound))`, but allocates less: every request may log. */
function fieldsText(fields: LogFields, bound: Attributes): string {
  let text = '';
  for (const name in fields) {
    // A field of this line overrides a logger field of the same name, so the slow path merges them.
    if (name in bound) return attributesJson(flattenLogFields(fields, bound));
    const value = fields[name];
    if (value !== null) text += attributeJson(name, flattenLogValue(value));
  }
  const before = boundText(bound);
  return before === '' ? `[${text.slice(1)}]` : `[${before}${text}]`;
}

const boundTexts = new WeakMap<Attributes, string>();

/** Serialises a logger's fields once for all its lines. */
function boundText(bound: Attributes): string {
  let text = boundTexts.get(bound);
  if (text === undefined) {
    text = attributesJson(bound).slice(1, -1);
    boundTexts.set(bound, text);
  }
  return text;
}
