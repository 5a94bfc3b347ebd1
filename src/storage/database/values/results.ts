import type { DatabaseEngine, StatementResult } from '../engine.ts';
import type { ColumnMetadataCache, DatabaseColumnMetadata } from './catalog.ts';
import { nameOfOutlineWord, outlineOf, outlineWordOf } from './outline.ts';
import { SqlSelectListAnalyzer } from './select-list.ts';
import { sqliteDecoders } from './types.ts';

export function convertColumnValuesInPlace(
  rows: readonly unknown[],
  name: string,
  convert: (value: unknown) => unknown,
): void {
  for (const row of rows as Record<string, unknown>[]) {
    if (row[name] !== null) row[name] = convert(row[name]);
  }
}

/** Gives computed columns, such as aggregates, the same types on both databases. */
export function convertComputedColumns(
  { rows, computed = [] }: StatementResult,
  sql: string,
  system: DatabaseEngine['system'],
  catalog: ColumnMetadataCache,
): void {
  if (computed.length === 0 || rows.length === 0) return;
  if (system === 'sqlite' && !/\b(min|max|coalesce)\s*\(/i.test(sql)) return;

  const outline = outlineOf(sql, system);
  const list = new SqlSelectListAnalyzer(outline);
  if (system === 'postgresql') {
    for (const name of computed) {
      const word = name === '?column?' ? '' : outlineWordOf(name, system);
      if (isComputedFromIntegers(list.sourceOf(word), list, catalog))
        convertColumnValuesInPlace(rows, name, parseNumberWithoutRounding);
    }
    return;
  }

  for (const [, source = '', alias] of outline.matchAll(selection)) {
    const name = computed.find((each) => outlineWordOf(each, system) === alias);
    const types = new Set(columnsOf(source, list, catalog, system).map(({ type }) => type));
    const decode = types.size === 1 ? sqliteDecoders.get([...types].join()) : undefined;
    if (name !== undefined && decode !== undefined) convertColumnValuesInPlace(rows, name, decode);
  }
}

/**
 * Whether a result column is computed only from integers. A result computed from decimals is exact, and is
 * returned as text so that it is not rounded.
 */
function isComputedFromIntegers(
  source: string,
  list: SqlSelectListAnalyzer,
  catalog: ColumnMetadataCache,
): boolean {
  // Only SUM, AVG, ROUND and decimal literals turn integers into NUMERIC. Any other NUMERIC, such as the
  // result of another function, is treated as a decimal.
  const widensIntegers = /\b(sum|avg|round) \(|\.\d/.test(source);
  const hasCast = /(: |\bas |pg_catalog\.)(numeric|decimal)\b|\b(numeric|decimal) ['(]/.test(source);
  if (!widensIntegers || hasCast) return false;

  const references = new Set(source.match(/[\w.]+\b(?! \()/g));
  const columns = [...references].flatMap((reference) => columnsOf(reference, list, catalog, 'postgresql'));
  return !columns.some(({ type }) => type === 'numeric');
}

/** Returns the columns that a reference such as `price` or `lines.price` may stand for. */
function columnsOf(
  reference: string,
  list: SqlSelectListAnalyzer,
  catalog: ColumnMetadataCache,
  system: DatabaseEngine['system'],
): readonly DatabaseColumnMetadata[] {
  const [name = '', qualifier] = reference.split('.').reverse();
  const tables = qualifier ? list.tablesOf(qualifier) : [];
  const scope = tables.length > 0 ? tables.join(' ') : list.outline;

  const words = new Set([...(scope.match(/\w+/g) ?? []), ...(scope.match(/\w+\.\w+/g) ?? [])]);
  return [...words]
    .map((word) => word.split('.').map(nameOfOutlineWord).join('.'))
    .flatMap((table) => catalog.tables.get(table.toLowerCase()) ?? [])
    .filter((column) => outlineWordOf(column.name, system) === name);
}

/** A selected function whose result has the type of its first argument: captures the column and the alias. */
const selection =
  /(?:select|returning|,) ?(?:(?:min|max|coalesce) ?\( ?)+((?:\w+\.)?\w+)[\w ,.?')]*?\) ?as (\w+)/g;

/** Refuses an integer that would be rounded, as `node:sqlite` does. */
export function parseNumberWithoutRounding(text: unknown): number {
  const value = Number(text);
  if (!(Math.abs(value) > Number.MAX_SAFE_INTEGER)) return value;
  throw new RangeError(`${text} is too large to be represented as a JavaScript number: cast it to TEXT.`);
}
