import type { Result, Statement } from '../engine.ts';
import { limits } from '../limits.ts';
import { mapSql, outlineOf } from '../sql-text.ts';
import type { Warn } from '../warnings.ts';
import type { Catalog } from './catalog.ts';
import { isTimestampText, placeholders } from './types.ts';

/** Patterns over the outline of a statement, each with its warning. */
const patterns: readonly (readonly [RegExp, string])[] = [
  [/(?<!\)( not)?) like /, 'LIKE ignores case on SQLite only: apply lower() to both sides.'],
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
    /^select (?:(?! from ).)*(\bexists ?\(|([=<>] ?[\w.?']+|\bis (not )?null)\)? as |\b(true|false) as )/,
    'A selected condition is 1 or 0 on SQLite and a boolean on PostgreSQL: use CASE or Boolean().',
  ],
  [
    /^create view .*\b(sum|avg) ?\(/,
    'SUM and AVG in a view may be text on PostgreSQL: CAST them in the view.',
  ],
];

const collator = new Intl.Collator('en');

/** Warns, on SQLite, about statements that would give another result on PostgreSQL. */
export class Differences {
  readonly #catalog: Catalog;
  readonly #warn: Warn;
  /** How often each statement has been checked. The checks are for development, and must stay cheap. */
  readonly #checks = new Map<string, number>();

  constructor(catalog: Catalog, warn: Warn) {
    this.#catalog = catalog;
    this.#warn = warn;
  }

  check({ sql, parameters }: Statement, result: Result): void {
    if (sql.length > limits.checkedStatementLengthMax) return;
    const count = this.#checks.get(sql) ?? 0;
    if (count >= limits.checksPerStatementMax || this.#checks.size >= limits.checkedStatementsMax) return;
    // The platform's own statements are tested on both databases.
    const isOwn = /\b(from|into|update|table|exists|on) "?holdfast_/i.test(sql);
    this.#checks.set(sql, isOwn ? limits.checksPerStatementMax : count + 1);
    if (isOwn) return;
    const outline = outlineOf(sql);
    const rows = result.rows.slice(0, limits.checkedRowsMax) as Record<string, unknown>[];
    const found = [
      ...(count === 0 ? inText(sql, outline) : []),
      ...inValues(outline, parameters, rows),
      ...this.#inOrder(outline, rows),
      ...this.#inComputed(outline, result.computed ?? [], rows),
    ];
    if (this.#catalog.bindsFloats && /\/ ?\?|\? ?\//.test(outline) && parameters.some(Number.isInteger)) {
      found.push('This file comes from an earlier release, and divides parameters as floats: CAST them.');
    }
    for (const text of found) this.#warn(text, sql);
  }

  *#inOrder(outline: string, rows: readonly Record<string, unknown>[]): Iterable<string> {
    const terms = /\border by (.*?)(?: limit |\)|$)/.exec(outline)?.[1]?.split(',') ?? [];
    for (const [index, term] of terms.entries()) {
      const [, name, direction] = /^ ?(?:\w+\.)?(\w+)(?: (asc|desc))? ?$/.exec(term) ?? [];
      const column = this.#catalog.namedIn(outline).find((each) => each.name.toLowerCase() === name);
      if (column === undefined) continue;
      const subject = `ORDER BY ${column.table}.${column.name}`;
      if (column.isNullable && !new RegExp(`\\b${name} ?(is not null|[<>=])`).test(outline)) {
        yield `${subject} puts NULL at the other end on PostgreSQL: add NULLS FIRST or NULLS LAST.`;
      }
      const texts = rows.map((row) => row[column.name]).filter((value) => typeof value === 'string');
      if (direction === 'desc') texts.reverse();
      if (index === 0 && texts.some((text, at) => collator.compare(texts[at - 1] ?? text, text) > 0)) {
        yield `${subject} sorts by bytes on SQLite, and by the database's collation on PostgreSQL.`;
      }
    }
  }

  *#inComputed(outline: string, names: readonly string[], rows: readonly Record<string, unknown>[]) {
    for (const name of names) {
      if (!rows.some((row) => isTimestampText(row[name]))) continue;
      if (this.#catalog.namedIn(outline).some(({ type }) => type === placeholders.timestamp.sqlite)) {
        yield `The computed timestamp ${name} is text on SQLite only: apply new Date() to it.`;
      }
    }
  }
}

function* inText(sql: string, outline: string): Iterable<string> {
  for (const [pattern, text] of patterns) if (pattern.test(outline)) yield text;
  const code = mapSql(sql, String, () => ' ');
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
    const divisor = parameters[outline.slice(0, index).split('?').length - 1];
    if (divisor === 0) yield 'Division by zero fails on PostgreSQL only: use NULLIF(divisor, 0).';
  }
}
