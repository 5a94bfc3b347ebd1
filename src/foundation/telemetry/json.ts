import { createRequire } from 'node:module';
import type { Logger as Pino } from 'pino';
import type { LogDestination } from './destination.ts';
import type { LogFields, LogLevel } from './fields.ts';
import type { LoggedTrace } from './record.ts';

export interface JsonLinesOptions {
  readonly destination: LogDestination;
  readonly wallMs: () => number;
  readonly trace: () => LoggedTrace | undefined;
}

/** The names that every line uses itself, which a field must not duplicate. */
const reserved = ['time', 'level', 'event', 'trace_id'];

/**
 * Formats log lines as JSON with pino:
 * `{"level":"INFO","time":"2026-02-03T19:19:40.123Z","service":"B","event":"calling"}`.
 * A field whose name the line already has, such as the `service` that B calls, is written as
 * `<phrase>_<name>`, so that no key occurs twice.
 */
export class JsonLines {
  readonly #pino: Pino;
  readonly #options: JsonLinesOptions;
  readonly #bound: ReadonlySet<string>;

  private constructor(to: Pino, options: JsonLinesOptions, bound: ReadonlySet<string>) {
    this.#pino = to;
    this.#options = options;
    this.#bound = bound;
  }

  static create(options: JsonLinesOptions): JsonLines {
    // Loaded only by services that log JSON: it takes 8 MB.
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
    return new JsonLines(to, options, new Set(reserved));
  }

  write(level: Exclude<LogLevel, 'silent'>, phrase: string, fields: LogFields): undefined {
    const line: Record<string, unknown> = {};
    if (phrase !== '') line.event = phrase;
    this.#addTo(line, phrase, fields);
    const trace = this.#options.trace();
    if (trace !== undefined) line.trace_id = trace.traceId;
    this.#pino[level](line);
  }

  child(fields: LogFields): JsonLines {
    const bound: Record<string, unknown> = {};
    this.#addTo(bound, '', fields);
    return new JsonLines(
      this.#pino.child(bound),
      this.#options,
      new Set([...this.#bound, ...Object.keys(bound)]),
    );
  }

  #addTo(line: Record<string, unknown>, phrase: string, fields: LogFields): void {
    for (const name in fields) {
      const value = fields[name];
      const free = this.#bound.has(name) ? `${phrase === '' ? 'field' : phrase}_${name}` : name;
      line[free] = typeof value === 'bigint' ? String(value) : value;
    }
  }
}
