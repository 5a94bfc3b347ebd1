import type { LogDestination } from './destination.ts';
import type { LogFields, LogLevel } from './fields.ts';
import type { Attributes } from './metrics/metric.ts';

/** The trace of a log line. Its ids may be generated lazily. */
export interface LogTraceIds {
  /** The trace id, as 32 lower-case hex digits. The span id has 16. */
  readonly traceId: string;
  /** The id of the request's span. */
  readonly spanId: string;
}

/** A line format. It receives fields that are already redacted and bounded. */
export interface LogLineFormat {
  /** Writes a line. Returns its text form (see `formatLogText`) if the format has built one. */
  write(level: Exclude<LogLevel, 'silent'>, phrase: string, fields: LogFields): string | undefined;
  child(fields: LogFields): LogLineFormat;
}

export interface LogLineFormatOptions {
  readonly destination: LogDestination;
  readonly wallMs: () => number;
  readonly trace: () => LogTraceIds | undefined;
}

/** @internal A structured log record, for exporters. */
export interface LogRecord {
  /** Milliseconds since the Unix epoch. */
  readonly wallMs: number;
  readonly level: Exclude<LogLevel, 'silent'>;
  /** The line in text format, without its time and level. It begins with a space. */
  readonly text: string;
  /** The line's own fields, redacted and bounded. */
  readonly fields: LogFields;
  /** The fields that every line of its logger carries. */
  readonly bound: Attributes;
  readonly trace: LogTraceIds | undefined;
}

/** Returns `bound` followed by the fields, with nested values serialised as JSON. */
export function flattenLogFields(fields: LogFields, bound: Attributes): Attributes {
  const plain: Record<string, string | number | boolean> = { ...bound };
  for (const name in fields) {
    const value = fields[name];
    if (value !== null) plain[name] = flattenLogValue(value);
  }
  return plain;
}

export function flattenLogValue(value: unknown): string | number | boolean {
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean') return value;
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}
