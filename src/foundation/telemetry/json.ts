import { createRequire } from 'node:module';
import type { Logger as Pino } from 'pino';
import type { LogFields } from './fields.ts';
import type { LogLineFormat, LogLineFormatOptions } from './record.ts';

/** The keys that every JSON log line already has, which a field must not duplicate. */
const reserved = ['time', 'level', 'event', 'trace_id'];

/**
 * Formats log lines as JSON with pino:
 * `{"level":"INFO","time":"2026-02-03T19:19:40.123Z","service":"B","event":"calling"}`.
 * A field whose name the line already has, such as the `service` that B calls, is written as
 * `<phrase>_<name>`, so that no key occurs twice.
 */
export function jsonLogLineFormat(options: LogLineFormatOptions): LogLineFormat {
  // pino is loaded only by services that log JSON, because it takes 8 MB.
  const { pino } = createRequire(import.meta.url)('pino') as typeof import('pino');
  const to = pino(
    {
      base: null,
      level: 'debug',
      timestamp: () => `,"time":"${new Date(options.wallMs()).toISOString()}"`,
      formatters: { level: (label) => ({ level: label.toUpperCase() }) },
      serializers: {},
    },
    options.destination,
  );
  return linesTo(to, options, new Set(reserved));
}

/** `taken` are the names that every line of this logger already has. */
function linesTo(pino: Pino, options: LogLineFormatOptions, taken: ReadonlySet<string>): LogLineFormat {
  const addTo = (line: Record<string, unknown>, phrase: string, fields: LogFields): void => {
    for (const name in fields) {
      const value = fields[name];
      const free = taken.has(name) ? `${phrase === '' ? 'field' : phrase}_${name}` : name;
      line[free] = typeof value === 'bigint' ? String(value) : value;
    }
  };
  return {
    write(level, phrase, fields): undefined {
      const line: Record<string, unknown> = {};
      if (phrase !== '') line.event = phrase;
      addTo(line, phrase, fields);
      const trace = options.trace();
      if (trace !== undefined) line.trace_id = trace.traceId;
      pino[level](line);
    },
    child(fields) {
      const bound: Record<string, unknown> = {};
      addTo(bound, '', fields);
      return linesTo(pino.child(bound), options, new Set([...taken, ...Object.keys(bound)]));
    },
  };
}
