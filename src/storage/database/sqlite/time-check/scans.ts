import type { DatabaseSync } from 'node:sqlite';
import type { Clock } from '../../../../foundation/host/index.ts';
import { limits } from '../../limits.ts';
import { quoteIdentifier } from '../../sql-text.ts';
import { type StoredFormat, yearMax } from './formats.ts';
import type { Operand } from './operands.ts';
import { qualifiedNameOf, type StoredColumn } from './stored-columns.ts';

/** A scan that has found none of the formats in the column. */
export interface CleanScan {
  readonly column: StoredColumn;
  readonly formats: readonly StoredFormat[];
  readonly untilMs: number;
}

const day = '[0-9][0-9][0-9][0-9]-??-??';

const conditionsByFormat: Readonly<Record<StoredFormat, (column: string) => string>> = {
  iso: (column) => `${column} GLOB '${day}T??:??:??.???Z'`,
  sqlite: (column) => `${column} GLOB '${day} ??:??*'`,
  date: (column) => `${column} GLOB '${day}'`,
  number: (column) => `typeof(${column}) IN ('integer', 'real') AND ${column} > ${yearMax}`,
};

/** Finds out what ordinary columns hold. The connections of a database share the results, which expire. */
export class ColumnScans {
  readonly #clock: Clock;
  readonly #clean = new Map<string, CleanScan>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    return this.#clean.size === 0;
  }

  /** Returns one of `formats` that the column holds, if there is one. `other` is what it is compared with. */
  find(
    native: DatabaseSync,
    column: StoredColumn,
    formats: readonly StoredFormat[],
    other?: Operand,
  ): StoredFormat | undefined {
    const key = `${formats} ${qualifiedNameOf(column)}`;
    const startMs = this.#clock.nowMs();
    if (startMs < (this.#clean.get(key)?.untilMs ?? -Infinity)) return undefined;

    const found = scan(native, column, formats);
    if (found !== undefined) return found;

    // A Date among SQLite's own times keeps an expired link valid, so that is noticed soon at any cost.
    const endMs = this.#clock.nowMs();
    const isUrgent = other?.origin === 'computed' && other.format === 'sqlite';
    const sparingMs = isUrgent ? 0 : (endMs - startMs) / limits.timeScanShareMax;
    const untilMs = endMs + Math.max(limits.timeComparisonRecheckMs, sparingMs);
    this.#clean.set(key, { column, formats, untilMs });
    return undefined;
  }

  forgetIf(isOutdated: (scan: CleanScan) => boolean): void {
    for (const [key, clean] of [...this.#clean]) if (isOutdated(clean)) this.#clean.delete(key);
  }

  forgetAll(): void {
    this.#clean.clear();
  }
}

function scan(
  native: DatabaseSync,
  { table, name }: StoredColumn,
  formats: readonly StoredFormat[],
): StoredFormat | undefined {
  const cases = formats.map(
    (each) => `WHEN ${conditionsByFormat[each](quoteIdentifier(name))} THEN '${each}'`,
  );
  const format = `CASE ${cases.join(' ')} END`;

  const sql = `SELECT ${format} AS format FROM main.${quoteIdentifier(table)}
    WHERE ${format} IS NOT NULL LIMIT 1`;
  return native.prepare(sql).get()?.format as StoredFormat | undefined;
}
