/**
 * Predicts the tables of migrations from their text, for decisions that precede running them. What a
 * migration has done is read from the catalog instead.
 */
import type { Migrations } from './migrations/list.ts';
import { tokenizeSql } from './sql-text.ts';

/** A table or view that a statement creates or drops by its unqualified name. A rename does both. */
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

/** Returns the tokens of a statement, or of a `DO` block's body, with the unquoted ones in lower case. */
export function sqlWordsOf(sql: string): string[] {
  const tokens = tokenizeSql(sql);
  const words = tokens.map((token) => (token.startsWith('"') ? token : token.toLowerCase()));
  if (words[0] !== 'do') return words;
  return tokens.flatMap((token) => sqlWordsOf(/^(\$\w*\$)(.*)\1$/s.exec(token)?.[2] ?? ''));
}

export const unquotedName = (word: string): string =>
  word.startsWith('"') ? word.slice(1, -1).replaceAll('""', '"') : word;

/** Returns the tables that a statement names, also inside a `DO` block. Holdfast's own are left out. */
export function tablesNamedIn(sql: string): NamedTable[] {
  const words = sqlWordsOf(sql);
  return words
    .flatMap((word, index) =>
      word === 'create' || word === 'drop' || word === 'alter'
        ? tablesAfter(word, words.slice(index + 1))
        : [],
    )
    .filter(({ name }) => !name.startsWith('holdfast_') && name !== 'schema_versions');
}

function tablesAfter(verb: NamedTable['action'] | 'alter', words: string[]): NamedTable[] {
  const skip = (skipped: readonly string[]): string[] =>
    words.splice(
      0,
      words.findIndex((word) => !skipped.includes(word)),
    );
  const replaces = skip(modifiers).includes('replace');
  if (skip(['table', 'view']).length === 0) return [];
  const isConditional = skip(conditionWords).length > 0 || replaces;
  skip(['only']);

  const action = verb === 'create' ? 'create' : 'drop';
  const tables: NamedTable[] = [];
  do {
    // Prisma and drizzle-kit write this for the service's own tables, wherever those are.
    if (words[0] === '"public"' && words[1] === '.') words.splice(0, 2);
    const name = unquotedName(words.shift() ?? '');
    if (words[0] === '.') words.splice(0, 2);
    else tables.push({ name, action, isConditional });
  } while (verb === 'drop' && words.shift() === ',');
  if (verb !== 'alter') return tables;

  const [first, second, newName = ''] = words;
  // A table that moves to a named schema is no longer where its unqualified name was.
  if (first === 'set' && second === 'schema') return tables;
  if (tables.length === 0 || first !== 'rename' || second !== 'to') return [];
  return [...tables, { name: unquotedName(newName), action: 'create', isConditional: false }];
}

/** Groups the mentions by table. A function shows its tables only as it runs. */
function mentionsIn(migrations: Migrations): NamedTable[][] {
  const mentions = migrations
    .flatMap((migration): unknown =>
      migration instanceof Object && 'up' in migration ? migration.up : migration,
    )
    .flatMap((statement) => (typeof statement === 'string' ? tablesNamedIn(statement) : []));
  return [...Map.groupBy(mentions, ({ name }) => name).values()];
}

/** Returns the first mention of each table in these migrations. */
export const tablesNamedBy = (migrations: Migrations): NamedTable[] =>
  mentionsIn(migrations).flatMap(([first]) => first ?? []);

/** Returns the names of the tables that exist after these migrations. */
export const tablesLeftBy = (migrations: Migrations): string[] =>
  mentionsIn(migrations)
    .flatMap((mentions) => mentions.at(-1) ?? [])
    .filter(({ action }) => action === 'create')
    .map(({ name }) => name);
