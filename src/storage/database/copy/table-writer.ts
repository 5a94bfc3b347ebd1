import pg from 'pg';
import { must } from '../../../foundation/std/index.ts';
import type { Query } from '../postgres/placement/survey.ts';
import { quoteIdentifier } from '../sql-text.ts';
import { BadRows } from './bad-rows.ts';
import type { SourceRow } from './source.ts';
import type { TablePair, TargetColumn } from './tables.ts';
import { isStoredExactly, problemOf, textOf } from './values.ts';

type Texts = readonly (string | null)[];

/** SQLSTATE classes: a data exception, a violated constraint, and a limit such as an index entry's size. */
const valueErrorClasses: readonly string[] = ['22', '23', '54'];

const constraintColumnsSql = `SELECT attname AS name FROM pg_attribute
  WHERE attrelid = $1::regclass AND attnum = ANY (coalesce(
    (SELECT conkey FROM pg_constraint WHERE conrelid = $1::regclass AND conname = $2::name),
    (SELECT indkey::int2[] FROM pg_index JOIN pg_class c ON c.oid = indexrelid
      WHERE indrelid = $1::regclass AND relname = $2::name)))`;

/** Inserts batches of rows into one table, and compares every stored value with the one that was read. */
export class TableWriter {
  readonly badRows: BadRows;
  /** The columns in which a text has U+FFFD, which may stand for bytes that are not UTF-8. */
  readonly doubtfulColumns: Set<string> = new Set();
  readonly #query: Query;
  readonly #table: TablePair;
  readonly #insertSql: string;

  constructor(query: Query, table: TablePair) {
    this.#query = query;
    this.#table = table;
    this.badRows = new BadRows(table.source);

    // A batch travels as one JSON value each way, which costs much less than a parameter for each value.
    const { target, columns } = table;
    this.#insertSql = `WITH stored AS (
        INSERT INTO ${target} (${columns.map(({ name }) => quoteIdentifier(name))}) OVERRIDING SYSTEM VALUE
        SELECT ${columns.map((column, index) => `(value ->> ${index})${castSql(column)}`)}
          FROM jsonb_array_elements($1::text::jsonb)
        RETURNING ARRAY[${columns.map(storedTextSql)}] AS texts)
      SELECT json_agg(texts)::text AS json FROM stored`;
  }

  /** Rows that are refused or changed go to `badRows`. */
  async write(batch: readonly SourceRow[]): Promise<void> {
    const rows = batch.filter((row) => this.#canBeSent(row));
    if (rows.length > 0) await this.#insert(rows);
  }

  #canBeSent(row: SourceRow): boolean {
    return this.#table.columns.every(({ source, baseType }, index) => {
      const value = row[index] ?? null;
      if (typeof value === 'string' && value.includes('\uFFFD')) this.doubtfulColumns.add(source);

      const problem = problemOf(value, baseType);
      if (problem !== undefined) this.badRows.add(source, problem, row);
      return problem === undefined;
    });
  }

  /** A refused batch is halved until its bad rows stand alone. */
  async #insert(rows: readonly SourceRow[]): Promise<void> {
    const sent = rows.map((row) => this.#table.columns.map((_, index) => textOf(row[index] ?? null)));
    const result = await this.#attempt<{ json: string }>(this.#insertSql, JSON.stringify(sent));

    if (!(result instanceof Error))
      return this.#compare(rows, sent, JSON.parse(must(result, 'a row').json));
    if (rows.length === 1) return this.#explain(must(rows[0], 'a row'), result);

    const half = rows.length >> 1;
    await this.#insert(rows.slice(0, half));
    await this.#insert(rows.slice(half));
  }

  /** Returns the statement's row, or the error with which PostgreSQL has refused a value. */
  async #attempt<Row>(sql: string, parameter: unknown): Promise<Row | undefined | pg.DatabaseError> {
    await this.#query('SAVEPOINT attempt');
    let result: Row | undefined | pg.DatabaseError;
    try {
      [result] = await this.#query<Row>(sql, parameter);
    } catch (error) {
      if (!isValueError(error)) throw error;
      await this.#query('ROLLBACK TO SAVEPOINT attempt');
      result = error;
    }
    await this.#query('RELEASE SAVEPOINT attempt');
    return result;
  }

  #compare(rows: readonly SourceRow[], sent: readonly Texts[], stored: readonly Texts[]): void {
    for (const [at, row] of rows.entries()) {
      const before = must(sent[at], 'a sent row');
      const after = must(stored[at], 'a stored row');
      const changed = this.#table.columns.find(
        ({ baseType }, index) => !isStoredExactly(before[index] ?? null, after[index] ?? null, baseType),
      );
      if (changed) this.badRows.add(changed.source, `the type ${changed.type} would change the value`, row);
    }
  }

  /** Finds the column of a refusal. PostgreSQL names none for a value that it cannot convert. */
  async #explain(row: SourceRow, error: pg.DatabaseError): Promise<void> {
    const { target, columns } = this.#table;
    for (const [index, { source, type }] of columns.entries()) {
      const result = await this.#attempt(`SELECT $1::text::${type} IS NULL`, textOf(row[index] ?? null));
      if (result instanceof Error) return this.badRows.add(source, result.message, row);
    }

    const constrained = await this.#query<{ name: string }>(
      constraintColumnsSql,
      target,
      error.constraint ?? '',
    );
    const names = error.column ?? constrained.map(({ name }) => name).join(', ');
    this.badRows.add(names || this.#longestColumnOf(row), error.message, row);
  }

  /** An index entry that is far too large is refused without the name of its index. */
  #longestColumnOf(row: SourceRow): string {
    const lengths = this.#table.columns.map((_, index) => textOf(row[index] ?? null)?.length ?? 0);
    return must(this.#table.columns[lengths.indexOf(Math.max(...lengths))], 'a column').source;
  }
}

const isValueError = (error: unknown): error is pg.DatabaseError =>
  error instanceof pg.DatabaseError && valueErrorClasses.includes(String(error.code).slice(0, 2));

/** A direct cast to TIMESTAMP would ignore the zone of a time. The session's zone is UTC. */
const castSql = ({ type, baseType }: TargetColumn): string =>
  baseType === 'timestamp' ? `::timestamptz::${type}` : `::${type}`;

/** A cast to text would hide the spaces with which CHAR(n) pads a value. */
function storedTextSql({ name, baseType }: TargetColumn): string {
  const column = quoteIdentifier(name);
  return baseType === 'bpchar'
    ? `CASE WHEN ${column} IS NOT NULL THEN concat(${column}) END`
    : `${column}::text`;
}
