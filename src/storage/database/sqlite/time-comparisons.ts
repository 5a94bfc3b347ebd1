/**
 * SQLite compares times as text. Holdfast writes `2030-01-02T03:04:05.000Z`, and SQLite's functions write
 * `2030-01-02 03:04:05`, so on any one day all of Holdfast's times count as later.
 */
import type { Clock } from '../../../foundation/host/index.ts';
import type { SqlStatement, StatementResult } from '../engine.ts';
import { limits } from '../limits.ts';
import { changesSchema, type StatementClassification } from '../operation.ts';
import { quoteIdentifier } from '../sql-text.ts';
import { nameOfOutlineWord, outlineOf, outlineWordOf } from '../values/outline.ts';
import { columnTypePlaceholders, isTimestampText } from '../values/types.ts';
import { type ComparedColumn, comparedColumnsOf, mayCompareTimes } from './compared-columns.ts';

type Send = (statement: SqlStatement) => Promise<StatementResult>;

interface ColumnRow {
  readonly table: string;
  readonly name: string;
  readonly type: string;
  /** 1 if a write can reach it unnamed: by a view, a virtual table, an expression, a trigger or a key. */
  readonly isIndirect: number;
}

interface AcceptedStatement {
  /** The columns that the statement compares with SQLite's times. */
  readonly columns: readonly ColumnRow[];
  readonly untilMs: number;
  /** Whether Holdfast's format has been written anywhere since, from where any later write may copy it. */
  followsTimeWrite: boolean;
}

const mentionsSqliteTime = /current_timestamp|datetime\s*\(/i;

/** Refuses a statement that compares a column in Holdfast's format with a time in SQLite's. */
export class TimeComparisonGuard {
  readonly #clock: Clock;
  /** A check may scan a table, so it is not done each time. */
  readonly #accepted = new Map<string, AcceptedStatement>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Takes a statement with its bound parameters. Returns undefined if there is nothing to wait for. */
  check(statement: SqlStatement, send: Send): Promise<void> | undefined {
    const { sql } = statement;
    const isAccepted = (): boolean => this.#clock.nowMs() < (this.#accepted.get(sql)?.untilMs ?? -Infinity);
    return mentionsSqliteTime.test(sql) && !isAccepted() ? this.#checkColumns(sql, send) : undefined;
  }

  /** Forgets the accepted statements in whose compared columns the write may store Holdfast's format. */
  noteWrite({ sql, parameters }: SqlStatement, { name: verb }: StatementClassification): void {
    if (changesSchema(verb)) this.#accepted.clear();
    if (this.#accepted.size === 0) return;

    const writesTime = parameters.some(isTimestampText) || /T(\d\d|%H):/.test(sql);
    const isNamed = (name: string): boolean => sql.toLowerCase().includes(name.toLowerCase());
    // An INSERT need not name its columns.
    const mayBeWritten = ({ table, name, isIndirect }: ColumnRow): boolean =>
      isIndirect === 1 || (isNamed(table) && (verb !== 'UPDATE' || isNamed(name)));
    for (const [text, accepted] of this.#accepted) {
      accepted.followsTimeWrite ||= writesTime;
      if (accepted.followsTimeWrite && accepted.columns.some(mayBeWritten)) this.#accepted.delete(text);
    }
  }

  async #checkColumns(sql: string, send: Send): Promise<void> {
    const outline = outlineOf(sql, 'sqlite');
    const columns = mayCompareTimes(outline) ? await comparedColumnRowsOf(outline, send) : [];
    for (const column of columns) {
      if (await hasHoldfastFormat(column, send)) throw comparisonError(column);
    }

    if (this.#accepted.size >= limits.checkedStatementsMax) this.#accepted.clear();
    const untilMs = this.#clock.nowMs() + limits.timeComparisonRecheckMs;
    this.#accepted.set(sql, { columns, untilMs, followsTimeWrite: false });
  }
}

const wordOf = (name: string): string => outlineWordOf(name, 'sqlite');

async function comparedColumnRowsOf(outline: string, send: Send): Promise<ColumnRow[]> {
  const available = await availableColumnsOf(outline, send);
  const compared = comparedColumnsOf(outline, new Set(available.map(({ name }) => wordOf(name))));
  return [...new Set(compared.flatMap((each) => columnsMeantBy(each, available, outline)))];
}

/** Lists the columns of the tables and views that a statement names. */
async function availableColumnsOf(outline: string, send: Send): Promise<readonly ColumnRow[]> {
  const { rows } = await send({
    sql: `SELECT t.name AS "table", c.name, lower(c.type) AS type,
        t.rootpage = 0 OR c.hidden > 0 OR EXISTS (SELECT 1 FROM sqlite_master WHERE type = 'trigger')
          OR c.name IN (SELECT "from" FROM pragma_foreign_key_list(t.name)) AS isIndirect
      FROM sqlite_master t, pragma_table_xinfo(t.name) c
      WHERE t.type IN ('table', 'view') AND lower(t.name) IN (SELECT value FROM json_each(?))`,
    parameters: [JSON.stringify(outline.match(/\w+/g)?.map(nameOfOutlineWord))],
  });
  return rows as readonly ColumnRow[];
}

/** Finds the columns that a reference may mean. */
function columnsMeantBy(
  { reference, ownTables }: ComparedColumn,
  available: readonly ColumnRow[],
  outline: string,
): readonly ColumnRow[] {
  const [name = '', qualifier] = reference.split('.').reverse();
  const columns = available.filter((column) => wordOf(column.name) === wordOf(nameOfOutlineWord(name)));

  const isQualifiedBy = ({ table }: ColumnRow): boolean =>
    wordOf(table) === qualifier || new RegExp(`\\b${wordOf(table)} (as )?${qualifier}\\b`).test(outline);
  const isOwn = ({ table }: ColumnRow): boolean => ownTables.includes(wordOf(table));

  // As in SQL, a bare name means a table of its own query before any other.
  const nearest = columns.filter(qualifier === undefined ? isOwn : isQualifiedBy);
  return nearest.length > 0 ? nearest : columns;
}

async function hasHoldfastFormat({ table, name, type }: ColumnRow, send: Send): Promise<boolean> {
  if (type === columnTypePlaceholders.timestamp.sqlite) return true;

  const isIsoText = `${quoteIdentifier(name)} GLOB '????-??-??T??:??:??.???Z'`;
  const { rows } = await send({
    sql: `SELECT 1 FROM ${quoteIdentifier(table)} WHERE ${isIsoText} LIMIT 1`,
    parameters: [],
  });
  return rows.length > 0;
}

function comparisonError({ table, name }: ColumnRow): Error {
  const identifier = wordOf(name) === name.toLowerCase() ? name : quoteIdentifier(name);
  return new Error(
    `${table}.${name} holds ISO times, which SQLite compares wrongly with CURRENT_TIMESTAMP ` +
      `and datetime(). Compare it with a Date parameter, or write datetime(${identifier}). ` +
      'In a migration that a database has applied, add the line "-- holdfast: run".',
  );
}
