import type { Clock } from '../../foundation/host/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { Attributes, Family, Histogram, Meter } from '../../foundation/telemetry/index.ts';
import type { DatabaseEngine, DatabaseServerState, SqlStatement, StatementResult } from './engine.ts';
import { addStatementToError } from './errors.ts';
import { limits } from './limits.ts';
import type { StatementClassification } from './operation.ts';
import { SqlStatementTimer, type SqlStatementTimerOptions } from './statement-times.ts';

/** @internal A finished statement or commit, for a span. */
export interface QueryEnded {
  readonly name: string;
  /** Monotonic, on the host's clock. */
  readonly endedAtMs: number;
  readonly durationMs: number;
  readonly errorType: string | undefined;
  /** The attributes include the text of the statement, never its parameters. */
  attributes(): Attributes;
}

export interface DatabaseStatus {
  readonly system: DatabaseEngine['system'];
  /** Whether the database accepts writes. */
  readonly isReady: boolean;
  readonly servers: readonly ServerStatus[];
}

export interface ServerStatus extends DatabaseServerState {
  /** Reads outside transactions that this instance has sent to the server. */
  readonly reads: number;
  /** The server's share of this instance's reads, from 0 to 1. */
  readonly readShare: number;
}

export interface TelemetryOptions extends SqlStatementTimerOptions {
  readonly meter?: Meter | undefined;
  /** Called in the async context of the query. */
  readonly onQuery?: ((query: QueryEnded) => void) | undefined;
}

/** Records the metrics and spans of one database. */
export class DatabaseTelemetry {
  readonly statements: SqlStatementTimer;
  readonly #engine: DatabaseEngine;
  readonly #clock: Clock;
  readonly #onQuery: TelemetryOptions['onQuery'];
  readonly #durations: Family<Histogram> | undefined;
  readonly #reads = new Map<string, number>();
  #retries = 0;

  constructor(engine: DatabaseEngine, clock: Clock, options: TelemetryOptions) {
    const { meter, onQuery } = options;
    this.statements = new SqlStatementTimer(options);
    this.#engine = engine;
    this.#clock = clock;
    this.#onQuery = onQuery;
    this.#durations = meter?.histogram(
      {
        name: 'db.client.operation.duration',
        unit: 's',
        description: 'Duration of statements and commits.',
      },
      ['db.system.name', 'db.operation.name', 'error.type'],
    );
    if (meter !== undefined) this.#watch(meter);
  }

  readonly countRetry = (): void => {
    this.#retries += 1;
  };

  countRead(server: string): void {
    this.#reads.set(server, (this.#reads.get(server) ?? 0) + 1);
  }

  /** Measures a statement. If it fails, this also prepares its error for logging. */
  async measure<T extends StatementResult | undefined>(
    { name, kind }: StatementClassification,
    statement: SqlStatement,
    run: () => Promise<T>,
  ): Promise<T> {
    const { sql } = statement;
    const startMs = this.#clock.nowMs();
    let result: T | undefined;
    let errorType: string | undefined;
    try {
      result = await run();
      return result;
    } catch (error) {
      errorType = errorTypeOf(error);
      addStatementToError(error, statement);
      throw error;
    } finally {
      const { system } = this.#engine;
      const endedAtMs = this.#clock.nowMs();
      const durationMs = endedAtMs - startMs;
      this.#durations?.of(system, name, errorType).record(durationMs / 1_000);
      // Other kinds of statement, such as migrations and savepoints, are recorded only if slow, so that they
      // do not crowd the application's queries out of the statement statistics.
      if (kind !== 'other' || this.statements.isSlow(durationMs))
        this.statements.record(sql, durationMs, endedAtMs);
      const attributes = (): Attributes => ({
        'db.system.name': system,
        'db.operation.name': name,
        'db.query.text': sql.slice(0, limits.spanStatementLengthMax),
        ...(result === undefined ? {} : { 'holdfast.db.server': result.server }),
      });
      this.#onQuery?.({ name: `${name} ${system}`, endedAtMs, durationMs, errorType, attributes });
    }
  }

  status(): DatabaseStatus {
    const total = [...this.#reads.values()].reduce((sum, reads) => sum + reads, 0);
    const servers = this.#engine.servers().map((server) => {
      const reads = this.#reads.get(server.name) ?? 0;
      return { ...server, reads, readShare: total === 0 ? 0 : reads / total };
    });
    return { system: this.#engine.system, isReady: this.#engine.isReady(), servers };
  }

  #watch(meter: Meter): void {
    const perServer = (
      kind: 'gauge' | 'total',
      [name, unit, description]: readonly [string, string, string],
      value: (server: ServerStatus) => number | undefined,
    ): void =>
      meter[kind]({ name: `holdfast.db.${name}`, unit, description }, ['holdfast.db.server'], (report) => {
        // A missing value is reported as NaN, which the meter omits.
        for (const server of this.status().servers) report(value(server) ?? Number.NaN, server.name);
      });
    perServer('total', ['reads', '{read}', 'Reads outside transactions.'], ({ reads }) => reads);
    perServer('gauge', ['read_share', '1', 'Share of reads since the start.'], (each) => each.readShare);
    perServer('gauge', ['replica.lag', 's', 'Replication lag.'], ({ lagMs }) => lagMs && lagMs / 1_000);
    perServer('gauge', ['replica.backlog', 'By', 'WAL that is not yet replayed.'], (each) => each.lagBytes);
    meter.gauge(
      { name: 'holdfast.db.role', unit: '{server}', description: '1 for the current role of each server.' },
      ['holdfast.db.server', 'holdfast.db.role'],
      (report) => {
        for (const { name, role } of this.#engine.servers()) report(1, name, role);
      },
    );
    const description = 'Operations that were repeated after a conflict or a lost connection.';
    meter.total({ name: 'holdfast.db.retries', unit: '{retry}', description }, [], (report) =>
      report(this.#retries),
    );
  }
}

/** Returns the error's type for telemetry: its SQLSTATE or SQLite error code, if it has one. */
function errorTypeOf(error: unknown): string {
  const source = error instanceof HoldfastError ? (error.cause ?? error) : error;
  const { code, errcode } = source as { code?: unknown; errcode?: unknown };
  return String(errcode ?? code ?? (error instanceof HoldfastError ? error.code : '_OTHER'));
}
