/** Refuses a parameter that is a time, and is compared directly with a time in another format. */
import { isDate } from 'node:util/types';
import type { Clock } from '../../../foundation/host/index.ts';
import type { SqlStatement } from '../engine.ts';
import { limits } from '../limits.ts';
import { changesSchema } from '../operation.ts';
import { outlineOf } from '../values/outline.ts';
import { isTimestampText } from '../values/types.ts';
import { comparedColumnsOf, timePatterns } from './compared-columns.ts';
import {
  type ColumnRow,
  columnsComparedWith,
  holdsValueLike,
  identifierOf,
  isTimestampColumn,
  mentionsSqliteTime,
  type Send,
  wordOf,
} from './time-columns.ts';

/** What one parameter of a statement is compared with. */
interface Comparison {
  readonly columns: readonly ColumnRow[];
  readonly isWithSqliteTime: boolean;
}

interface KnownStatement {
  /** By the index of the parameter. One is looked up when it first holds a time. */
  readonly comparisons: Map<number, Comparison>;
  readonly parameters: ReadonlyMap<number, readonly number[]>;
  readonly outline: string;
  readonly untilMs: number;
}

const sqliteFormat = '[0-9][0-9][0-9][0-9]-??-?? ??:??*';
const sqliteTimeText = /^\d{4}-\d\d-\d\d \d\d:\d\d/;

/** No spelling of a time is longer, not even that of `String(date)`. */
const timeTextLengthMax = 100;

/** A plain date has no time of day, and sorts before every time of its day. */
const isOtherTimeText = (value: unknown): value is string =>
  typeof value === 'string' &&
  value.length <= timeTextLengthMax &&
  /\d[:T]\d\d/i.test(value) &&
  !isTimestampText(value);

const isTime = (value: unknown): boolean => isDate(value) || isOtherTimeText(value);

const keyOf = ({ table, name }: ColumnRow): string => `${table}.${name}`;

export class TimeParameterGuard {
  readonly #clock: Clock;
  readonly #statements = new Map<string, KnownStatement>();
  /** The columns in which no time in SQLite's format was found. */
  readonly #cleanColumns = new Map<string, { readonly column: ColumnRow; readonly untilMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns undefined if there is nothing to wait for. */
  check({ sql, parameters }: SqlStatement, send: Send): Promise<void> | undefined {
    if (!parameters.some(isTime) || !/[<>=]|\b(between|is)\b/i.test(sql)) return undefined;

    const known = this.#statementOf(sql);
    const indexes = [...known.parameters.keys()].filter((index) => isTime(parameters[index]));
    return indexes.length === 0 ? undefined : this.#checkParameters(known, indexes, parameters, send);
  }

  /** Forgets the clean columns in which the write may store SQLite's format. */
  noteWrite({ sql, parameters }: SqlStatement, verb: string): void {
    if (changesSchema(verb)) {
      this.#statements.clear();
      this.#cleanColumns.clear();
    }
    if (this.#cleanColumns.size === 0 || verb === 'DELETE') return;

    const text = sql.toLowerCase();
    const isInSqliteFormat = (value: unknown): boolean =>
      typeof value === 'string' && sqliteTimeText.test(value);
    const writesTime =
      mentionsSqliteTime.test(sql) || /'\S{10} \d\d:/.test(sql) || parameters.some(isInSqliteFormat);

    for (const [key, { column }] of this.#cleanColumns) {
      if (!text.includes(column.table.toLowerCase())) continue;

      const isNamed = text.includes(column.name.toLowerCase());
      const usesDefault = verb !== 'UPDATE' && mentionsSqliteTime.test(column.fallback ?? '') && !isNamed;
      if (usesDefault || (writesTime && (isNamed || verb !== 'UPDATE'))) this.#cleanColumns.delete(key);
    }
  }

  #statementOf(sql: string): KnownStatement {
    const nowMs = this.#clock.nowMs();
    const known = this.#statements.get(sql);
    if (known !== undefined && nowMs < known.untilMs) return known;

    const outline = known?.outline ?? outlineOf(sql, 'sqlite');
    const parameters = known?.parameters ?? comparedParametersOf(outline);
    const statement = {
      outline,
      parameters,
      comparisons: new Map(),
      untilMs: nowMs + limits.timeComparisonRecheckMs,
    };
    if (this.#statements.size >= limits.checkedStatementsMax) this.#statements.clear();
    if (sql.length <= limits.checkedStatementLengthMax) this.#statements.set(sql, statement);
    return statement;
  }

  async #checkParameters(
    known: KnownStatement,
    indexes: readonly number[],
    values: readonly unknown[],
    send: Send,
  ): Promise<void> {
    for (const index of indexes) {
      const comparison = known.comparisons.get(index) ?? (await comparisonOf(known, index, send));
      known.comparisons.set(index, comparison);

      const value = values[index];
      if (isDate(value) && comparison.isWithSqliteTime) throw functionError(index);

      for (const column of comparison.columns) {
        if (isTimestampColumn(column)) {
          if (!isDate(value)) throw spellingError(column, index);
        } else if (isDate(value) && (await this.#holdsSqliteFormat(column, send))) {
          throw columnError(column);
        }
      }
    }
  }

  async #holdsSqliteFormat(column: ColumnRow, send: Send): Promise<boolean> {
    const startMs = this.#clock.nowMs();
    if (startMs < (this.#cleanColumns.get(keyOf(column))?.untilMs ?? -Infinity)) return false;
    if (await holdsValueLike(column, sqliteFormat, send)) return true;

    const endMs = this.#clock.nowMs();
    const pauseMs = Math.max(limits.timeComparisonRecheckMs, (endMs - startMs) / limits.timeScanShareMax);
    this.#cleanColumns.set(keyOf(column), { column, untilMs: endMs + pauseMs });
    return false;
  }
}

const afterOperator = /(?<=([<>=]( ?\()?|\bis( not)?|\bbetween( ((?! and ).){1,100} and)?) ?)\?/;
const beforeOperator = /\?\d* ?([<>=]|!=|(is|(not )?between)\b)/;
const notConcatenated = /(?<!\|\| ?)(?!\?\d* ?\|\|)/;
const besideOperator = new RegExp(
  `${notConcatenated.source}(${afterOperator.source}|${beforeOperator.source})`,
  'y',
);

/** Returns the offsets in the outline of each parameter that stands beside a comparison's operator. */
function comparedParametersOf(outline: string): Map<number, number[]> {
  const offsets = new Map<number, number[]>();
  let count = 0;

  for (const { 1: number, index: offset } of outline.matchAll(/\?(\d*)/g)) {
    const index = number ? Number(number) - 1 : count;
    count = Math.max(count, index + 1);

    besideOperator.lastIndex = offset;
    if (besideOperator.test(outline)) offsets.getOrInsert(index, []).push(offset);
  }
  return offsets;
}

async function comparisonOf(
  { outline, parameters }: KnownStatement,
  index: number,
  send: Send,
): Promise<Comparison> {
  const offsets = parameters.get(index) ?? [];
  const withParameterAs = (word: string): string =>
    outline.replaceAll(/\?\d*/g, (other, offset) => (offsets.includes(offset) ? word : other));

  const name = '_parameter';
  const comparedWithFunction = comparedColumnsOf(
    withParameterAs(` ${name} `),
    timePatterns.sqlite,
    new Set([name]),
  );
  const isWithSqliteTime = comparedWithFunction.some(({ reference }) => reference === name);

  // A subquery may convert a column, and give the result the column's name.
  const isConverted = (column: ColumnRow): boolean =>
    new RegExp(String.raw`\( ?select\b.*\) ?(as )?${wordOf(column.name)}\b(?= ?(,|from\b))`).test(outline);
  const columns = await columnsComparedWith(timePatterns.marked, withParameterAs('§'), send);
  return { columns: columns.filter((column) => !isConverted(column)), isWithSqliteTime };
}

const functionError = (index: number): Error =>
  new Error(
    `Parameter ${index + 1} is a Date, which SQLite compares wrongly with CURRENT_TIMESTAMP and ` +
      'datetime(). Write datetime(?) for it.',
  );

const columnError = (column: ColumnRow): Error =>
  new Error(
    `${keyOf(column)} holds times in SQLite's own format, as CURRENT_TIMESTAMP writes them, which SQLite ` +
      `compares wrongly with a Date. Compare it as in datetime(${identifierOf(column)}) < datetime(?).`,
  );

const spellingError = (column: ColumnRow, index: number): Error =>
  new Error(
    `${keyOf(column)} is a {timestamp}, which SQLite compares wrongly with the text of a time in parameter ` +
      `${index + 1}. Pass a Date.`,
  );
