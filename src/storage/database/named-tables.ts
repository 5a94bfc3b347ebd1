import type { Migrations } from './migrations/list.ts';
import { tokenizeSql } from './sql-text.ts';

/** A table or view that a statement creates or drops by its unqualified name. */
export interface NamedTable {
  readonly name: string;
  readonly action: 'create' | 'drop';
  /** Whether the statement succeeds both with and without a table of that name. */
  readonly isConditional: boolean;
}

const modifiers: readonly string[] = [
  'or',
  'replace',
  'unlogged',
  'materialized',
  'recursive',
  'foreign',
  'virtual',
];
const conditionWords: readonly string[] = ['if', 'not', 'exists'];

/** Returns the tables that a statement names, also inside a `DO` block. Holdfast's own are left out. */
export function tablesNamedIn(sql: string): NamedTable[] {
  const tokens = tokenizeSql(sql);
  const words = tokens.map((token) => (token.startsWith('"') ? token : token.toLowerCase()));
  if (words[0] === 'do') {
    return tokens.flatMap((token) => tablesNamedIn(/^(\$\w*\$)(.*)\1$/s.exec(token)?.[2] ?? ''));
  }

  return words
    .flatMap((word, index) =>
      word === 'create' || word === 'drop' ? tablesAfter(word, words.slice(index + 1)) : [],
    )
    .filter(({ name }) => !name.startsWith('holdfast_') && name !== 'schema_versions');
}

function tablesAfter(action: NamedTable['action'], words: string[]): NamedTable[] {
  const skip = (skipped: readonly string[]): string[] =>
    words.splice(
      0,
      words.findIndex((word) => !skipped.includes(word)),
    );
  const replaces = skip(modifiers).includes('replace');
  if (skip(['table', 'view']).length === 0) return [];
  const isConditional = skip(conditionWords).length > 0 || replaces;

  const tables: NamedTable[] = [];
  do {
    // Prisma and drizzle-kit write this for the service's own tables, wherever those are.
    if (words[0] === '"public"' && words[1] === '.') words.splice(0, 2);
    const written = words.shift() ?? '';
    const name = written.startsWith('"') ? written.slice(1, -1).replaceAll('""', '"') : written;
    if (words[0] === '.') words.splice(0, 2);
    else tables.push({ name, action, isConditional });
  } while (action === 'drop' && words.shift() === ',');
  return tables;
}

/**
 * Returns the first mention of each table in these migrations. A function shows its tables only as it runs.
 */
export function tablesNamedBy(migrations: Migrations): NamedTable[] {
  const mentions = migrations
    .flatMap((migration): unknown =>
      migration instanceof Object && 'up' in migration ? migration.up : migration,
    )
    .flatMap((statement) => (typeof statement === 'string' ? tablesNamedIn(statement) : []));
  return [...Map.groupBy(mentions, ({ name }) => name).values()].flatMap(([first]) => first ?? []);
}
