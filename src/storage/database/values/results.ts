import type { Engine, Result } from '../engine.ts';
import { outlineOf } from '../sql-text.ts';
import type { Catalog } from './catalog.ts';
import { sqliteDecoders } from './types.ts';

export function convertColumn(
  rows: readonly unknown[],
  name: string,
  convert: (value: unknown) => unknown,
): void {
  for (const row of rows as Record<string, unknown>[]) {
    if (row[name] !== null) row[name] = convert(row[name]);
  }
}

/** Gives computed columns, such as aggregates, the same types on both databases. */
export function convertComputed(
  { rows, computed = [] }: Result,
  sql: string,
  system: Engine['system'],
  catalog: Catalog,
): void {
  if (computed.length === 0 || rows.length === 0) return;
  if (system === 'sqlite' && !/\b(min|max|coalesce)\s*\(/i.test(sql)) return;
  const outline = outlineOf(sql);
  // `SELECT *` in a UNION does not name its columns.
  const columns = catalog.namedIn(`${outline} ${computed.join(' ').toLowerCase()}`);
  if (system === 'postgresql') {
    // Only sum, avg, round and decimal literals turn integers into NUMERIC. Any other NUMERIC, such as the
    // result of a function, is a decimal.
    if (!/\b(sum|avg|round) ?\(|\.\d/.test(outline)) return;
    // Arithmetic on decimals is exact, and stays text so that it is not rounded.
    const isExact = /\b(numeric|decimal)\b/.test(outline) || columns.some(({ type }) => type === 'numeric');
    if (!isExact) for (const name of computed) convertColumn(rows, name, parseNumber);
    return;
  }
  for (const [, source, alias] of outline.matchAll(selection)) {
    const name = computed.find((each) => each.toLowerCase() === alias);
    const types = new Set(
      columns.filter((each) => each.name.toLowerCase() === source).map(({ type }) => type),
    );
    const decode = types.size === 1 ? sqliteDecoders.get([...types].join()) : undefined;
    if (name !== undefined && decode !== undefined) convertColumn(rows, name, decode);
  }
}

/** A selected function whose result has the type of its first argument: captures the column and the alias. */
const selection =
  /(?:select|returning|,) ?(?:(?:min|max|coalesce) ?\( ?)+(?:\w+\.)?(\w+)[\w ,.?')]*?\) as (\w+)/g;

/** Refuses an integer that would be rounded, as `node:sqlite` does. */
export function parseNumber(text: unknown): number {
  const value = Number(text);
  if (!(Math.abs(value) > Number.MAX_SAFE_INTEGER)) return value;
  throw new RangeError(`${text} is too large to be represented as a JavaScript number: cast it to TEXT.`);
}
