/** Finds what the unqualified names of a DROP or an ALTER refer to, without taking its locks. */
import { sqlWordsOf, unquotedName } from '../../named-tables.ts';
import type { Query } from './survey.ts';

type Catalog = 'relation' | 'type' | 'routine';

export interface DropTarget {
  readonly schema: string;
  readonly name: string;
}

const catalogsByKeyword: ReadonlyMap<string | undefined, Catalog> = new Map([
  ['table', 'relation'],
  ['view', 'relation'],
  ['index', 'relation'],
  ['sequence', 'relation'],
  ['type', 'type'],
  ['domain', 'type'],
  ['function', 'routine'],
  ['procedure', 'routine'],
  ['routine', 'routine'],
]);

const modifiers: readonly string[] = ['materialized', 'foreign', 'concurrently', 'if', 'exists', 'only'];

/** Returns the words of a statement, so that a verb is followed by a kind of object and then by names. */
export const plainWordsOf = (sql: string): string[] =>
  sqlWordsOf(sql).filter((word) => !modifiers.includes(word));

export const isResolvableKind = (keyword: string | undefined): boolean => catalogsByKeyword.has(keyword);

/** Returns the unqualified names of the list that these words begin with. */
function unqualifiedNamesOf(words: readonly string[]): string[] {
  const [name, next] = words;
  if (name === undefined) return [];

  const isQualified = next === '.';
  const [separator, ...rest] = words.slice(isQualified ? 3 : 1);
  const others = separator === ',' ? unqualifiedNamesOf(rest) : [];
  return isQualified ? others : [unquotedName(name), ...others];
}

const visibleObjectsSql = `SELECT DISTINCT nspname AS schema, name FROM (
    SELECT relnamespace, relname FROM pg_class WHERE relname = ANY ($2) AND pg_table_is_visible(oid)
    UNION ALL SELECT typnamespace, typname FROM pg_type WHERE typname = ANY ($3) AND pg_type_is_visible(oid)
    UNION ALL SELECT pronamespace, proname FROM pg_proc
      WHERE proname = ANY ($4) AND pg_function_is_visible(oid)
  ) found (namespace, name) JOIN pg_namespace n ON n.oid = namespace
  WHERE nspname <> $1 AND nspname = ANY (current_schemas(false))`;

/** Returns the objects of other schemas that the statement reaches through the search path. */
export function targetsOutside(query: Query, schema: string, sql: string): Promise<readonly DropTarget[]> {
  const words = plainWordsOf(sql);
  const names: Record<Catalog, string[]> = { relation: [], type: [], routine: [] };

  for (const [index, word] of words.entries()) {
    const catalog =
      word === 'drop' || word === 'alter' ? catalogsByKeyword.get(words[index + 1]) : undefined;
    if (catalog !== undefined) names[catalog].push(...unqualifiedNamesOf(words.slice(index + 2)));
  }
  return query<DropTarget>(visibleObjectsSql, schema, names.relation, names.type, names.routine);
}
