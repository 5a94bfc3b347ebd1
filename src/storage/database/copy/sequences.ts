import { must } from '../../../foundation/std/index.ts';
import type { Query } from '../postgres/placement/survey.ts';
import { quoteIdentifier } from '../sql-text.ts';
import type { TablePair, TargetColumn } from './tables.ts';
import { isNumberType } from './values.ts';

/** As PostgreSQL prints the call in a default. */
const nextvalCall = /nextval\('(?:[^']|'')*'::regclass\)/g;

/** Moves each sequence past every id that SQLite has given out. A sequence never moves back. */
export async function advanceSequences(
  query: Query,
  { source, target, columns }: TablePair,
): Promise<void> {
  for (const column of columns.filter(({ sequences }) => sequences.length > 0)) {
    const lastId = source.key.includes(column.source) ? source.lastId : '0';
    const lastNumber = await highestNumberIn(query, target, column);
    for (const sequence of column.sequences) {
      await query(
        `SELECT setval(seqrelid, last)::text FROM pg_sequence, greatest($2::bigint, $3::bigint) last
        WHERE seqrelid = $1::regclass AND last >= coalesce(pg_sequence_last_value(seqrelid), seqstart)`,
        sequence,
        lastId,
        lastNumber,
      );
    }
  }
}

async function highestNumberIn(query: Query, table: string, column: TargetColumn): Promise<string | null> {
  const name = quoteIdentifier(column.name);
  const select = (number: string): string => `SELECT max(${number})::bigint::text AS number FROM ${table}`;

  const [row] = isNumberType(column.baseType)
    ? await query<{ number: string | null }>(select(name))
    : await query<{ number: string | null }>(
        select(`substring(${name}::text FROM $1::text)::bigint`),
        await numberPatternOf(query, column),
      );
  return must(row, 'a row').number;
}

/**
 * Returns a regular expression that finds the number in a text. The default's results for the numbers 1 and 2
 * show what it puts around the number, as `'R2030' || lpad(nextval(...)::text, 4, '0') || '/A'` does.
 */
async function numberPatternOf(query: Query, { defaultSql }: TargetColumn): Promise<string> {
  // A default that takes its number in another way is not run, because it would use that number up.
  const expression = defaultSql?.match(nextvalCall) ? defaultSql : "''";
  const resultFor = (number: number): string =>
    `(${expression.replaceAll(nextvalCall, `${number}::bigint`)})::text`;
  const [row] = await query<{ pair: string }>(
    `SELECT ${resultFor(1)} || chr(10) || ${resultFor(2)} AS pair`,
  );
  const [, prefix = '', , suffix = ''] = /^(.*?)(0*)1(.*)\n\1\2[2]\3$/.exec(row?.pair ?? '') ?? [];

  // Other prefixes count too, such as last year's, unless the number could not be told from them.
  const start = /\d$/.test(prefix) ? `^${literalPatternOf(prefix)}` : '';
  return `${start}([0-9]{1,18})${literalPatternOf(suffix)}$`;
}

/** PostgreSQL reads the escapes of `RegExp.escape` differently. */
const literalPatternOf = (text: string): string => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');
