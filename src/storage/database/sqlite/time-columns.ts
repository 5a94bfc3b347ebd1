/** Asks SQLite about the columns that a statement compares with a time. */
import type { SqlStatement, StatementResult } from '../engine.ts';
import { quoteIdentifier } from '../sql-text.ts';
import { nameOfOutlineWord, outlineWordOf } from '../values/outline.ts';
import { columnTypePlaceholders } from '../values/types.ts';
import { type ComparedColumn, comparedColumnsOf, mayCompareTimes } from './compared-columns.ts';

export type Send = (statement: SqlStatement) => Promise<StatementResult>;

export interface ColumnRow {
  readonly table: string;
  readonly name: string;
  readonly type: string;
  /** The expression of its default. */
  readonly fallback: string | null;
  /** 1 if a write can reach it unnamed: by a view, a virtual table, an expression, a trigger or a key. */
  readonly isIndirect: number;
}

export const mentionsSqliteTime = /current_timestamp|datetime\s*\(/i;

export const wordOf = (name: string): string => outlineWordOf(name, 'sqlite');

export const isTimestampColumn = ({ type }: ColumnRow): boolean =>
  type === columnTypePlaceholders.timestamp.sqlite;

/** Returns the column's name as a statement must write it. */
export const identifierOf = ({ name }: ColumnRow): string =>
  wordOf(name) === name.toLowerCase() ? name : quoteIdentifier(name);

/** Whether any row has a value in the column that matches a GLOB pattern. This may scan the table. */
export async function holdsValueLike(
  { table, name }: ColumnRow,
  glob: string,
  send: Send,
): Promise<boolean> {
  const sql = `SELECT 1 FROM ${quoteIdentifier(table)} WHERE ${quoteIdentifier(name)} GLOB '${glob}' LIMIT 1`;
  return (await send({ sql, parameters: [] })).rows.length > 0;
}

/** `time` is one of `timePatterns`. */
export async function columnsComparedWith(time: RegExp, outline: string, send: Send): Promise<ColumnRow[]> {
  if (!mayCompareTimes(outline, time)) return [];

  const available = await availableColumnsOf(outline, send);
  const compared = comparedColumnsOf(outline, time, new Set(available.map(({ name }) => wordOf(name))));
  return [...new Set(compared.flatMap((each) => columnsMeantBy(each, available, outline)))];
}

/** Lists the columns of the tables and views that a statement names. */
async function availableColumnsOf(outline: string, send: Send): Promise<readonly ColumnRow[]> {
  const { rows } = await send({
    sql: `SELECT t.name AS "table", c.name, lower(c.type) AS type, c.dflt_value AS fallback,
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
