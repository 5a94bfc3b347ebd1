/**
 * Infers the tables that migrations create by parsing their SQL, which works for both dialects and needs no
 * server. Statements that are not understood are ignored.
 */
import { parseSqlStatements } from './statements.ts';

export interface SqlColumn {
  type: string;
  isNotNull: boolean;
  /** Whether an insert may omit this column. */
  hasDefault: boolean;
  /** The name before its latest renaming. */
  formerName?: string;
}

export interface SqlTable {
  readonly columns: Map<string, SqlColumn>;
  /** The constraints that can refuse a write, such as `unique ( email )`. */
  readonly constraints: Set<string>;
}

/** Tables and views by name. */
export type SqlTables = Map<string, SqlTable>;

const columnOption =
  / (?=(?:not null|null|default|primary|unique|references|check|constraint|generated|collate|as|using)\b)/;
const tableConstraint = /^(?:constraint \S+ )?((?:primary key|unique|check|foreign key|exclude)\b.*)/;
/** Matches a table name, with an optional schema prefix. */
const name = String.raw`(?:\S+ \. )?(\S+)`;
const statements = {
  create: new RegExp(
    String.raw`^create (?:\w+ ){0,2}?(table|view) (?:if not exists )?${name}(?: \( (.*) \))?`,
  ),
  drop: /^drop (?:materialized )?(?:table|view) (?:if exists )?(.*)/,
  alter: new RegExp(`^alter table (?:if exists )?(?:only )?${name} (.*)`),
  uniqueIndex: new RegExp(String.raw`^create unique index .*?\bon (?:only )?${name} (?:using \w+ )?(.*)`),
};

export function applyDdlStatements(tables: SqlTables, sql: string): void {
  for (const statement of parseSqlStatements(sql).statements) apply(tables, statement);
}

function apply(tables: SqlTables, statement: string): void {
  const [, kind, created, definitions = ''] = statements.create.exec(statement) ?? [];
  if (created !== undefined && !tables.has(created)) {
    const table: SqlTable = { columns: new Map(), constraints: new Set() };
    for (const definition of kind === 'table' ? splitList(definitions) : []) define(table, definition);
    tables.set(created, table);
  }

  const [, dropped = ''] = statements.drop.exec(statement) ?? [];
  for (const each of splitList(dropped)) tables.delete(new RegExp(name).exec(each)?.[1] ?? '');

  const [, altered = '', actions = ''] = statements.alter.exec(statement) ?? [];
  for (const action of splitList(actions)) alter(tables, altered, action);

  const [, indexed = '', columns] = statements.uniqueIndex.exec(statement) ?? [];
  tables.get(indexed)?.constraints.add(`unique ${columns}`);
}

/** Splits at the commas outside parentheses. */
function splitList(text: string): string[] {
  const items: string[][] = [[]];
  let depth = 0;
  for (const word of text.split(' ')) {
    if (word === '(') depth += 1;
    if (word === ')') depth -= 1;
    if (word === ',' && depth === 0) items.push([]);
    else items.at(-1)?.push(word);
  }
  return items.map((words) => words.join(' ')).filter((item) => item !== '');
}

function outsideParentheses(words: readonly string[]): string {
  const outside: string[] = [];
  let depth = 0;
  for (const word of words) {
    if (word === '(') depth += 1;
    if (depth === 0) outside.push(word);
    if (word === ')') depth -= 1;
  }
  return outside.join(' ');
}

/** Adds a column or a constraint. */
function define({ columns, constraints }: SqlTable, definition: string): void {
  const [, constraint] = tableConstraint.exec(definition) ?? [];
  if (constraint !== undefined) {
    constraints.add(constraint.replace(/^primary key/, 'unique'));
    return;
  }

  const [column = '', ...words] = definition.split(' ');
  if (columns.has(column)) return;
  const rest = ` ${words.join(' ')}`;
  const type = rest.split(columnOption)[0]?.trim() ?? '';
  // Ignores CHECK conditions and a foreign key's SET DEFAULT, which contain the same keywords as column
  // options.
  const options = outsideParentheses(words).replaceAll('set default', '');
  const isKey = type === '{ id }' || /\bprimary key\b/.test(options);
  const isGenerated = type === '{ id }' || type.endsWith('serial') || (isKey && type === 'integer');

  columns.set(column, {
    type,
    isNotNull: isKey || /\bnot null\b/.test(options),
    hasDefault: isGenerated || /\b(default|generated|as)\b/.test(options),
  });
  if (isKey || /\bunique\b/.test(options)) constraints.add(`unique ( ${column} )`);
  const [check] = /\bcheck \(.*\)/.exec(rest) ?? [];
  if (check !== undefined) constraints.add(check);
}

function alter(tables: SqlTables, tableName: string, action: string): void {
  const table = tables.get(tableName);
  if (table === undefined) return;
  const { columns } = table;

  const [, newName] = /^rename to (\S+)/.exec(action) ?? [];
  if (newName !== undefined) rename(tables, tableName, newName);

  const [, from = '', to = ''] = /^rename (?:column )?(\S+) to (\S+)$/.exec(action) ?? [];
  const renamed = columns.get(from);
  if (renamed !== undefined) {
    renamed.formerName = from;
    rename(columns, from, to);
  }

  const [, definition] = /^add (?:column )?(?:if not exists )?(.*)/.exec(action) ?? [];
  if (definition !== undefined) define(table, definition);

  const [, dropped] = /^drop (?!constraint )(?:column )?(?:if exists )?(\S+)/.exec(action) ?? [];
  if (dropped !== undefined) columns.delete(dropped);

  const [, altered = '', change = ''] = /^alter (?:column )?(\S+) (.*)/.exec(action) ?? [];
  const column = columns.get(altered);
  if (column !== undefined) alterColumn(column, change);
}

function alterColumn(column: SqlColumn, change: string): void {
  const [, type] = /^(?:set data )?type (.*)/.exec(change) ?? [];
  if (type !== undefined) column.type = type.split(columnOption)[0] ?? type;
  if (/^(set|drop) not null/.test(change)) column.isNotNull = change.startsWith('set');
  if (/^(set|drop) default/.test(change)) column.hasDefault = change.startsWith('set');
}

function rename<Value>(entries: Map<string, Value>, from: string, to: string): void {
  const value = entries.get(from);
  entries.delete(from);
  if (value !== undefined) entries.set(to, value);
}
