import { isDate } from 'node:util/types';
import type { SqlStatement, StatementResult } from '../engine.ts';
import { limits } from '../limits.ts';
import { groupSource, rewriteSqlLevels } from '../sql-levels.ts';
import {
  mapSqlSegments,
  normalizedSqlOf,
  stripSqlLiteralsAndComments,
  usesPlatformTables,
} from '../sql-text.ts';
import type { WarnOnce } from '../warnings.ts';
import type { ColumnMetadataCache, DatabaseColumnMetadata } from './catalog.ts';
import { columnTypePlaceholders, isTimestampText } from './types.ts';

const selectedCondition =
  /^select (?:(?! from ).)*(\bexists ?\(|(((?<!->?)[=<>] ?[\w.?']+|\bis (not )?null)\)?|\btrue|\bfalse) as )/;

const filterOrWindow = new RegExp(String.raw`\b(filter|over)${groupSource}`, 'g');

/** A condition in these clauses chooses an aggregate's rows, and is not itself selected. */
const withoutFiltersAndWindows = (outline: string): string =>
  rewriteSqlLevels(outline, (level) => level.replaceAll(filterOrWindow, ''));

/**
 * Patterns that are matched against a statement's normalized text (`stripSqlLiteralsAndComments`), each with
 * its warning.
 */
const patterns: readonly (readonly [RegExp, string])[] = [
  [/(?<!\)( not)?) like /, 'LIKE ignores case on SQLite only: apply lower() to both sides.'],
  [
    /^select (?:(?! from ).)*->(?!>)[^>,]* as /,
    'The result of -> is text on SQLite only: select the column.',
  ],
  [/ in ?\( ?\)/, "PostgreSQL refuses an empty IN list in raw SQL: use where(column, 'in', list)."],
  [
    /\bcast ?\(.* as (integer|int|bigint) ?\)/,
    'CAST to an integer rounds on PostgreSQL only: round() first.',
  ],
  [
    /[/%] ?(?!nullif\b)([a-z_(]|0(?![.\d]))/,
    'Division by zero fails on PostgreSQL only: use NULLIF(divisor, 0).',
  ],
  [
    /\bcurrent_timestamp\b/,
    'CURRENT_TIMESTAMP is text on SQLite only: pass a Date, or use {now} as a default.',
  ],
  [
    /^create view .*\b(sum|avg) ?\(/,
    'SUM and AVG in a view may be text on PostgreSQL: CAST them in the view.',
  ],
];

const integerBits: ReadonlyMap<string, number> = new Map(
  Object.entries({ smallint: 16, int: 32, integer: 32, bigint: 64 }),
);

/** Warns, on SQLite, about statements that would give another result on PostgreSQL. */
export class SqlPortabilityChecker {
  readonly #catalog: ColumnMetadataCache;
  readonly #warn: WarnOnce;
  /** How often each statement has been checked. The checks are for development, and must stay cheap. */
  readonly #checks = new Map<string, { count: number }>();

  constructor(catalog: ColumnMetadataCache, warn: WarnOnce) {
    this.#catalog = catalog;
    this.#warn = warn;
  }

  check({ sql, parameters }: SqlStatement, result: StatementResult): void {
    if (sql.length > limits.checkedStatementLengthMax) return;
    const checks = this.#checks.get(sql) ?? this.#checksOf(sql);
    if (checks.count >= limits.checksPerStatementMax) return;
    const count = checks.count++;
    const outline = stripSqlLiteralsAndComments(sql);
    // Skip statements on SQLite's own catalog, because a library that reads it uses a different statement on
    // PostgreSQL.
    if (/\bsqlite_(master|schema)\b/.test(outline)) return;

    const rows = result.rows.slice(0, limits.checkedRowsMax) as Record<string, unknown>[];
    const columns = this.#catalog.namedIn(outline);
    const found = [
      ...(count === 0 ? inText(sql, outline) : []),
      ...inValues(outline, parameters, rows),
      ...this.#inOperands(outline, columns, parameters),
      ...this.#inOrder(outline, columns, rows),
      ...this.#inComputed(outline, columns, result.computed ?? [], rows),
    ];
    if (this.#catalog.bindsFloats && /\/ ?\?|\? ?\//.test(outline) && parameters.some(Number.isInteger)) {
      found.push('This file comes from an earlier release, and divides parameters as floats: CAST them.');
    }
    for (const text of found) this.#warn(text, sql);
  }

  /** Statements that differ only in the length of a list share one count. */
  #checksOf(sql: string): { count: number } {
    const done = { count: limits.checksPerStatementMax };
    if (this.#checks.size >= limits.checkedStatementsMax) return done;
    // The platform's own statements are tested on both databases.
    const isOwn = usesPlatformTables(sql);
    const shape = isOwn ? sql : normalizedSqlOf(sql);
    const checks = this.#checks.get(shape) ?? (isOwn ? done : { count: 0 });
    this.#checks.set(shape, checks).set(sql, checks);
    return checks;
  }

  /** PostgreSQL converts a parameter to the type of the column beside it. SQLite takes it as it is. */
  *#inOperands(
    outline: string,
    columns: readonly DatabaseColumnMetadata[],
    parameters: readonly unknown[],
  ): Iterable<string> {
    for (const { 1: name, 2: operator, index } of outline.matchAll(/(\w+) ?([-+*/]|[<>!=]+|in \() ?\?/g)) {
      // Skip assignments, because an assigned value is checked against its column's type when it is written.
      if (operator === '=' && !/ (where|on) /.test(outline.slice(0, index))) continue;
      const value = parameterAt(outline, index, parameters);
      const column = columns.find((each) => each.name.toLowerCase() === name);
      if (column === undefined || value === null) continue;
      if (fits(value, column.isGenerated ? 'bigint' : column.type)) continue;
      const subject = `${column.table}.${column.name}`;
      yield `${subject} meets a value of another type or range, which PostgreSQL converts or refuses.`;
    }
  }

  *#inOrder(
    outline: string,
    columns: readonly DatabaseColumnMetadata[],
    rows: readonly Record<string, unknown>[],
  ): Iterable<string> {
    const terms = /\border by (.*?)(?: limit |\)|$)/.exec(outline)?.[1]?.split(',') ?? [];
    for (const [index, term] of terms.entries()) {
      const [, name, direction] = /^ ?(?:\w+\.)?(\w+)(?: (asc|desc))? ?$/.exec(term) ?? [];
      const column = columns.find((each) => each.name.toLowerCase() === name);
      if (column === undefined) continue;
      const subject = `ORDER BY ${column.table}.${column.name}`;
      if (column.isNullable && !new RegExp(`\\b${name} ?(is not null|[<>=])`).test(outline)) {
        yield `${subject} puts NULL at the other end on PostgreSQL: add NULLS FIRST or NULLS LAST.`;
      }
      const texts = rows.map((row) => row[column.name]).filter((value) => typeof value === 'string');
      if (direction === 'desc') texts.reverse();
      if (index === 0 && texts.some((text, at) => texts[at - 1]?.localeCompare(text, 'en') === 1)) {
        yield `${subject} sorts by bytes on SQLite, and by the database's collation on PostgreSQL.`;
      }
    }
  }

  *#inComputed(
    outline: string,
    columns: readonly DatabaseColumnMetadata[],
    names: readonly string[],
    rows: readonly Record<string, unknown>[],
  ) {
    if (names.length === 0) return;
    for (const [, name] of outline.matchAll(
      /(?:\b(?:then|else|select not|nullif ?\()|, not) ?(?:\w+\.)?(\w+)/g,
    )) {
      const column = columns.find((each) => each.name.toLowerCase() === name);
      if (
        column?.type !== columnTypePlaceholders.boolean.sqlite &&
        column?.type !== columnTypePlaceholders.json.sqlite
      )
        continue;
      const subject = `A value computed from ${column.table}.${column.name}`;
      yield `${subject} is a number or text on SQLite only: select the column.`;
    }
    for (const name of names) {
      if (!rows.some((row) => isTimestampText(row[name]))) continue;
      if (columns.some(({ type }) => type === columnTypePlaceholders.timestamp.sqlite)) {
        yield `The computed timestamp ${name} is text on SQLite only: apply new Date() to it.`;
      }
    }
  }
}

/** Returns the parameter of the first `?` from `index` on. */
const parameterAt = (outline: string, index: number, parameters: readonly unknown[]): unknown =>
  parameters[outline.slice(0, index).split('?').length - 1];

function fits(value: unknown, type: string): boolean {
  if (type === columnTypePlaceholders.timestamp.sqlite) return isDate(value) || isTimestampText(value);
  if (type === columnTypePlaceholders.date.sqlite) return /^\d{4}-\d\d-\d\d$/.test(String(value));
  if (type === columnTypePlaceholders.boolean.sqlite) return typeof value !== 'string';
  const bits = integerBits.get(type);
  if (bits === undefined) return true;
  return (
    !isDate(value) &&
    Number.isInteger(Number(value)) &&
    Number(value) >= -(2 ** (bits - 1)) &&
    Number(value) < 2 ** (bits - 1)
  );
}

function* inText(sql: string, outline: string): Iterable<string> {
  for (const [pattern, text] of patterns) if (pattern.test(outline)) yield text;
  if (selectedCondition.test(withoutFiltersAndWindows(outline)))
    yield 'A selected condition is 1 or 0 on SQLite and a boolean on PostgreSQL: use CASE or Boolean().';

  const code = mapSqlSegments(sql, String, () => ' ');
  const name = /\b[a-z]\w*[A-Z]\w*/.exec(code)?.[0];
  if (name !== undefined) {
    yield `PostgreSQL turns the unquoted name ${name} into lower case: write "${name}", or use snake_case.`;
  }
}

function* inValues(
  outline: string,
  parameters: readonly unknown[],
  rows: readonly object[],
): Iterable<string> {
  const texts = [...parameters, ...rows.flatMap(Object.values)].filter(
    (value) => typeof value === 'string',
  );
  if (texts.some((text) => text.includes('\0')))
    yield 'PostgreSQL refuses text that contains NUL: remove it.';
  if (/\b(lower|upper) ?\(/.test(outline) && texts.some((text) => /[^\P{Cased}a-zA-Z]/u.test(text))) {
    yield 'lower() and upper() change only ASCII letters on SQLite: convert the text in JavaScript.';
  }
  if (/ like (?!.* escape )/.test(outline) && parameters.some((value) => String(value).includes('\\'))) {
    yield 'A backslash escapes in LIKE on PostgreSQL only: add an ESCAPE clause.';
  }
  for (const { index } of outline.matchAll(/[/%] ?\?/g)) {
    const divisor = parameterAt(outline, index, parameters);
    if (divisor === 0) yield 'Division by zero fails on PostgreSQL only: use NULLIF(divisor, 0).';
  }
  for (const { index } of rows.length === 0 ? [] : outline.matchAll(/(?:^select|,) \? as /g)) {
    if (typeof (parameterAt(outline, index, parameters) ?? '') === 'string') continue;
    yield 'A selected parameter is text on PostgreSQL: CAST it, or use a literal.';
  }
}
