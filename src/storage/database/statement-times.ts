import type { Logger } from '../../foundation/telemetry/index.ts';
import { limits } from './limits.ts';
import { normalizedSqlOf, truncateSqlSafely, usesPlatformTables } from './sql-text.ts';

/** The durations of one statement in one instance, including retries and waits for locks and connections. */
export interface StatementTimes {
  /** The text without parameters and strings. A list of values is shortened to its first. */
  readonly statement: string;
  readonly count: number;
  readonly totalMs: number;
  readonly maxMs: number;
}

export interface SqlStatementTimerOptions {
  readonly log?: Logger | undefined;
  readonly slowQueryMs?: number | undefined;
}

interface Entry {
  readonly statement: string;
  count: number;
  totalMs: number;
  maxMs: number;
  /** Slow executions since the last log line. */
  slowCount: number;
  quietUntilMs: number;
}

const historyOrCatalog = /\b(schema_versions|sqlite_master|pg_advisory_\w+|to_regclass|to_regtype)\b/;

const slowestFirst = (left: Entry, right: Entry): number =>
  right.totalMs / right.count - left.totalMs / left.count;

/** Adds up the durations of each statement, and logs slow executions. */
export class SqlStatementTimer {
  readonly #log: Logger | undefined;
  readonly #slowMs: number;
  #byShape = new Map<string, Entry>();
  /** Caches each statement's entry by its full text, so that it is normalized only once. */
  readonly #byText = new Map<string, Entry>();
  #textLength = 0;

  constructor({ log, slowQueryMs = limits.slowQueryMs }: SqlStatementTimerOptions) {
    this.#log = log;
    this.#slowMs = slowQueryMs;
  }

  isSlow(durationMs: number): boolean {
    return durationMs >= this.#slowMs;
  }

  record(sql: string, durationMs: number, nowMs: number): void {
    const entry = this.#byText.get(sql) ?? this.#entryOf(sql);
    entry.count += 1;
    entry.totalMs += durationMs;
    if (durationMs > entry.maxMs) entry.maxMs = durationMs;
    if (!this.isSlow(durationMs)) return;
    entry.slowCount += 1;
    if (nowMs < entry.quietUntilMs) return;
    const { statement, slowCount: count } = entry;
    this.#log?.warn('slow query', { duration_ms: Math.round(durationMs), count, statement });
    entry.slowCount = 0;
    entry.quietUntilMs = nowMs + limits.slowQueryQuietMs;
  }

  /**
   * Returns the slowest statements. The platform's own statements are omitted, because they would crowd out
   * the application's statements, which are the ones a developer can change.
   */
  slowest(): StatementTimes[] {
    const entries = [...this.#byShape.values()]
      .filter(({ statement }) => !usesPlatformTables(statement) && !historyOrCatalog.test(statement))
      .sort(slowestFirst)
      .slice(0, limits.slowestStatementsMax);
    return entries.map(({ statement, count, totalMs, maxMs }) => ({ statement, count, totalMs, maxMs }));
  }

  #entryOf(sql: string): Entry {
    const isFull = this.#byShape.size >= limits.timedStatementsMax;
    if (isFull) {
      const kept = [...this.#byShape.values()].sort(slowestFirst).slice(0, limits.timedStatementsMax / 2);
      this.#byShape = new Map(kept.map((entry) => [entry.statement, entry]));
    }
    this.#textLength += sql.length;
    if (isFull || this.#textLength > limits.preparedLengthMax) {
      this.#byText.clear();
      this.#textLength = sql.length;
    }
    const shape = normalizedSqlOf(truncateSqlSafely(sql, limits.timedStatementLengthMax));
    const statement = shape.slice(0, limits.spanStatementLengthMax);
    const entry = this.#byShape.get(statement) ?? { statement, ...unused };
    this.#byShape.set(statement, entry);
    this.#byText.set(sql, entry);
    return entry;
  }
}

const unused = { count: 0, totalMs: 0, maxMs: 0, slowCount: 0, quietUntilMs: 0 };
