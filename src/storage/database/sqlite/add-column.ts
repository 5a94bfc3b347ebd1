import type { DatabaseSync } from 'node:sqlite';
import { mapSqlSegments, quoteIdentifier } from '../sql-text.ts';

export const isNonConstantDefaultError = (error: unknown): boolean =>
  error instanceof Error && error.message.includes('Cannot add a column with non-constant default');

/**
 * Runs an ADD COLUMN whose default is computed, such as `{now}`, which SQLite refuses if the table has rows.
 * The column is added with a constant and filled, and then its default is replaced in the schema's text, as
 * sqlite.org/lang_altertable.html allows for defaults. The caller must have begun a transaction.
 */
export function addColumnWithComputedDefault(native: DatabaseSync, sql: string): void {
  const { start, end } = findDefault(sql);
  const expression = sql.slice(start, end);
  const firstValue = (select: string, ...values: string[]): string =>
    String(Object.values(native.prepare(select).get(...values) ?? {})[0]);

  const constant = `/* holdfast default */ ${firstValue(`SELECT quote(${expression})`)} `;
  native.exec(sql.slice(0, start) + constant + sql.slice(end));

  const marker = constant.trimEnd();
  const table = firstValue("SELECT name FROM sqlite_master WHERE type = 'table' AND instr(sql, ?)", marker);
  const column = firstValue('SELECT name FROM pragma_table_xinfo(?) ORDER BY cid DESC', table);
  fillColumn(native, table, column, expression);

  native.enableDefensive(false);
  try {
    native.exec('PRAGMA writable_schema = ON');
    const update = "UPDATE sqlite_master SET sql = replace(sql, ?, ?) WHERE type = 'table' AND name = ?";
    native.prepare(update).run(marker, expression, table);
  } finally {
    // This connection reloads the schema now. Other connections reload it after the commit, because ALTER
    // changed the schema version.
    native.exec('PRAGMA writable_schema = RESET');
    native.enableDefensive(true);
  }
}

/** Adding a column fires no trigger on PostgreSQL, so the table's triggers are removed meanwhile. */
function fillColumn(native: DatabaseSync, table: string, column: string, expression: string): void {
  const select =
    "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND tbl_name = ? COLLATE NOCASE";
  const triggers = native.prepare(select).all(table);

  for (const { name } of triggers) native.exec(`DROP TRIGGER ${quoteIdentifier(String(name))}`);
  native.exec(`UPDATE ${quoteIdentifier(table)} SET ${quoteIdentifier(column)} = ${expression}`);
  for (const { sql } of triggers) native.exec(String(sql));
}

/** Locates the expression after DEFAULT: a keyword such as CURRENT_DATE, or anything in parentheses. */
function findDefault(sql: string): { start: number; end: number } {
  const code = mapSqlSegments(
    sql,
    (text) => text,
    (quoted) => ' '.repeat(quoted.length),
  );
  const start = code.search(/(?<=\bdefault\s*)(\(|\bcurrent_)/i);

  let depth = 0;
  for (const { 0: token, index } of code.slice(start).matchAll(/\w+|[()]/g)) {
    if (token === '(') depth += 1;
    if (token === ')') depth -= 1;
    if (start >= 0 && depth === 0) return { start, end: start + index + token.length };
  }
  throw new Error('The default of a new column must be a constant, or an expression in parentheses.');
}
