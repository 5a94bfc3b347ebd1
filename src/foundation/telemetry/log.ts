import { withCommandOptions, withHoldfastCommand } from '../std/index.ts';
import {
  callbackLogDestination,
  FileLogDestination,
  type LogDestination,
  standardOutputLogDestination,
} from './destination.ts';
import { ecsLogLineFormat, type LogServiceAttributes } from './ecs.ts';
import { type LogFields, type LogLevel, sanitizeLogFields, withErrorStackField } from './fields.ts';
import { jsonLogLineFormat } from './json.ts';
import { isRepeatedConsequence } from './lasting-error.ts';
import type { Attributes } from './metrics/metric.ts';
import {
  flattenLogFields,
  type LogLineFormat,
  type LogLineFormatOptions,
  type LogRecord,
  type LogTraceIds,
} from './record.ts';
import { formatLogText, formatTextLogFields, formatTextLogLine } from './text.ts';

/** ecs: JSON by the Elastic Common Schema. */
export type LogFormat = 'text' | 'json' | 'ecs';

/**
 * A structured logger. A line has an optional phrase and then its fields in order: `log.info('calling', {
 * service: 'A', endpoint: '/echo' })` writes `service=B calling service=A endpoint=/echo`. The phrase is a
 * few fixed words; user input belongs in fields. An Error is shown with its causes, and fields named like
 * secrets are redacted. At the levels `error` and `fatal`, and for a TypeError or ReferenceError, the field
 * `error` also yields `stack`.
 */
export interface Logger {
  /** Whether lines of this level are written. Check it before work that only the line needs. */
  enables(level: LogLevel): boolean;
  debug(fields: LogFields): void;
  debug(phrase: string, fields?: LogFields): void;
  info(fields: LogFields): void;
  info(phrase: string, fields?: LogFields): void;
  warn(fields: LogFields): void;
  warn(phrase: string, fields?: LogFields): void;
  error(fields: LogFields): void;
  error(phrase: string, fields?: LogFields): void;
  /** Logs the reason why the process is about to exit. */
  fatal(fields: LogFields): void;
  fatal(phrase: string, fields?: LogFields): void;
  /** A logger whose lines all carry these fields too, after those of this one. */
  child(fields: LogFields): Logger;
  /** Also passes each written line to `take`, including those of child loggers. */
  copyTo(take: (record: LogRecord) => void): void;
  /** Resolves when all lines so far are written, or after a timeout. */
  flush(): Promise<void>;
}

export interface LoggerOptions {
  readonly format: LogFormat;
  /** The lowest level that is written. */
  readonly level: LogLevel;
  /** The service name, which begins each line as `service=...`. */
  readonly service?: string | undefined;
  /** Further details of the service, for log formats that include them. */
  readonly about?: LogServiceAttributes | undefined;
  /** Takes each line with its line feed; by default they go to standard output, in the background. */
  readonly write?: ((line: string) => void) | undefined;
  /** Returns the current trace, which JSON lines include. */
  readonly trace?: (() => LogTraceIds | undefined) | undefined;
  /** Milliseconds since the Unix epoch. */
  readonly wallMs?: (() => number) | undefined;
  /** @internal The words that start Holdfast, for a command that the text of `error` advises. */
  readonly command?: string | undefined;
  /** @internal The `--config` and `--data` of such a command. */
  readonly commandOptions?: string | undefined;
}

export function createLogger(options: LoggerOptions): Logger {
  const { wallMs = Date.now, trace = nothing } = options;
  const destination =
    options.write === undefined ? standardOutputLogDestination() : callbackLogDestination(options.write);
  const lines = linesOf(options, { destination, wallMs, trace });
  const { command, commandOptions = '' } = options;
  const withCommand = (text: string): string =>
    withHoldfastCommand(withCommandOptions(text, commandOptions), command);
  const copies: Copies = { take: undefined, wallMs, trace, withCommand };
  const root = new LevelLogger(lines, weights[options.level], destination, copies, {});
  const log = options.service === undefined ? root : root.child({ service: options.service });
  if (destination instanceof FileLogDestination) {
    destination.onDropped = (count) =>
      log.warn({ error: 'Log lines were dropped: the output is not being read.', count });
  }
  return log;
}

function linesOf({ format, about }: LoggerOptions, to: LogLineFormatOptions): LogLineFormat {
  if (format === 'json') return jsonLogLineFormat(to);
  if (format === 'ecs') return ecsLogLineFormat(to, about);
  return textLines(to);
}

const nothing = (): undefined => undefined;

const weights: Readonly<Record<LogLevel, number>> = {
  debug: 20,
  info: 30,
  warn: 40,
  error: 50,
  fatal: 60,
  silent: Number.POSITIVE_INFINITY,
};

/** Whether the runtime itself threw the error, in which case its message says little without a stack. */
const isBug = (error: unknown): boolean =>
  error instanceof ReferenceError || (error instanceof TypeError && error.cause === undefined);

const noFields: LogFields = {};

function textLines(options: LogLineFormatOptions, bound = ''): LogLineFormat {
  return {
    write(level, phrase, fields) {
      const text = formatLogText(phrase, fields);
      options.destination.write(formatTextLogLine(options.wallMs(), level, bound, text));
      return text;
    },
    child: (fields) => textLines(options, bound + formatTextLogFields(fields)),
  };
}

/** Receives copies of all lines with their context. A logger and its children share one object. */
interface Copies {
  take: ((record: LogRecord) => void) | undefined;
  readonly wallMs: () => number;
  readonly trace: () => LogTraceIds | undefined;
  readonly withCommand: (text: string) => string;
}

type Phrase = string | LogFields;

class LevelLogger implements Logger {
  readonly #lines: LogLineFormat;
  readonly #weightMin: number;
  readonly #destination: LogDestination;
  readonly #copies: Copies;
  /** The fields that every line of this logger carries. */
  readonly #attributes: Attributes;

  constructor(
    lines: LogLineFormat,
    weightMin: number,
    destination: LogDestination,
    copies: Copies,
    attributes: Attributes,
  ) {
    this.#lines = lines;
    this.#weightMin = weightMin;
    this.#destination = destination;
    this.#copies = copies;
    this.#attributes = attributes;
  }

  enables(level: LogLevel): boolean {
    return weights[level] >= this.#weightMin && level !== 'silent';
  }

  debug(phrase: Phrase, fields?: LogFields): void {
    if (this.#weightMin <= weights.debug) this.#write('debug', phrase, fields);
  }

  info(phrase: Phrase, fields?: LogFields): void {
    if (this.#weightMin <= weights.info) this.#write('info', phrase, fields);
  }

  warn(phrase: Phrase, fields?: LogFields): void {
    if (this.#weightMin <= weights.warn) this.#write('warn', phrase, fields);
  }

  error(phrase: Phrase, fields?: LogFields): void {
    if (this.#weightMin <= weights.error) this.#write('error', phrase, fields);
  }

  fatal(phrase: Phrase, fields?: LogFields): void {
    if (this.#weightMin <= weights.fatal) this.#write('fatal', phrase, fields);
  }

  child(fields: LogFields): Logger {
    const own = sanitizeLogFields(fields);
    return new LevelLogger(
      this.#lines.child(own),
      this.#weightMin,
      this.#destination,
      this.#copies,
      flattenLogFields(own, this.#attributes),
    );
  }

  copyTo(take: (record: LogRecord) => void): void {
    this.#copies.take = take;
  }

  flush(): Promise<void> {
    return this.#destination.flush();
  }

  #write(level: Exclude<LogLevel, 'silent'>, phrase: Phrase, fields: LogFields | undefined): void {
    const lead = typeof phrase === 'string' ? phrase : '';
    const given = typeof phrase === 'string' ? (fields ?? noFields) : phrase;
    if (isRepeatedConsequence(given.error, this.#copies.wallMs)) return;

    let own = sanitizeLogFields(
      weights[level] >= weights.error || isBug(given.error) ? withErrorStackField(given) : given,
    );
    if (typeof own.error === 'string') own = { ...own, error: this.#copies.withCommand(own.error) };

    const text = this.#lines.write(level, lead, own);
    const { take, wallMs, trace } = this.#copies;
    take?.({
      wallMs: wallMs(),
      level,
      text: text ?? formatLogText(lead, own),
      fields: own,
      bound: this.#attributes,
      trace: trace(),
    });
  }
}
