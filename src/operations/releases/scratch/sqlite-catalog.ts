import type { DatabaseSync } from 'node:sqlite';
import type { CatalogColumn, CatalogRule, CatalogTable } from './catalog.ts';
import {
  isNamedBy,
  parenthesized,
  splitTokens,
  type Tokens,
  textOf,
  tokensAfter,
  tokensOf,
} from './tokens.ts';

type Row = Readonly<Record<string, unknown>>;
/** Runs a query whose parameter is the name of one table. */
type TableQuery = (sql: string) => Row[];

const tablesSql = `SELECT t.schema, t.name, t.type, t.wr, t.strict, coalesce(m.sql, '') AS sql
  FROM pragma_table_list t LEFT JOIN sqlite_master m ON m.name = t.name AND m.type != 'trigger'
  WHERE t.type != 'shadow' AND t.name NOT GLOB 'sqlite_*' ORDER BY m.rowid`;

const uniqueIndexesSql = `SELECT m.sql,
    (SELECT group_concat(format('"%w"', name) || iif(coll = 'BINARY', '', ' collate ' || coll))
      FROM pragma_index_xinfo(i.name) WHERE key) AS columns
  FROM pragma_index_list(?) i LEFT JOIN sqlite_master m ON m.name = i.name AND m.type = 'index'
  WHERE i."unique" AND i.origin != 'pk'`;

const primaryKeySql = `SELECT group_concat(format('"%w"', name)) AS columns
  FROM pragma_table_info(?) WHERE pk HAVING count(*) > 0`;

const foreignKeysSql = `SELECT group_concat(format('"%w"', "from")) AS columns,
    format('%s (%s) on delete %s on update %s', "table",
      group_concat(coalesce("to", (SELECT name FROM pragma_table_info(k."table") WHERE pk = k.seq + 1))),
      on_delete, on_update) AS target
  FROM pragma_foreign_key_list(?) k GROUP BY id`;

const triggersSql = "SELECT sql FROM sqlite_master WHERE type = 'trigger' AND tbl_name = ? COLLATE NOCASE";

/** Reads SQLite's catalog. It has checks, collations and generated values only as the text of a table. */
export function readSqliteTables(
  native: DatabaseSync,
  identityOf: (table: string, column?: string) => string,
): CatalogTable[] {
  const tables = native.prepare(tablesSql).all();
  return tables.map((table) => {
    const name = String(table.name);
    const query: TableQuery = (sql) => native.prepare(sql).all(name);
    const tokens = tokensOf(String(table.sql));
    const definitions = table.type === 'table' ? splitTokens(parenthesized(tokens)) : [];

    const rows = columnRowsOf(query);
    const mayAliasRowid = !table.wr && rows.filter(({ pk }) => pk).length === 1;
    const columns = rows.map((row, position) => ({
      identity: identityOf(name, String(row.name)),
      ...columnOf(row, definitions[position] ?? [], mayAliasRowid),
    }));

    return {
      identity: identityOf(name),
      schema: String(table.schema),
      name: name.toLowerCase(),
      isTemporary: table.schema === 'temp',
      query: table.type === 'view' ? textOf(tokensAfter(tokens, 'as')) : null,
      columns,
      rules: [
        ...(table.type === 'table' ? constraintsOf(query, definitions, columns) : []),
        ...query(triggersSql).map(({ sql }) => tableRule('trigger', textOf(tokensOf(String(sql))))),
        ...settingsOf(table, tokens).map((setting) => tableRule('setting', setting)),
      ],
    };
  });
}

const tableRule = (kind: CatalogRule['kind'], definition: string): CatalogRule => ({
  kind,
  definition,
  columns: [],
});

function columnRowsOf(query: TableQuery): Row[] {
  try {
    return query('SELECT * FROM pragma_table_xinfo(?) WHERE hidden != 1');
  } catch {
    // SQLite keeps a view whose table is gone, but none of its columns can be read.
    return [];
  }
}

function columnOf(row: Row, definition: Tokens, mayAliasRowid: boolean): Omit<CatalogColumn, 'identity'> {
  const type = textOf(tokensOf(String(row.type)));
  const isKey = row.pk !== 0;
  const isRowid = isKey && mayAliasRowid && type === 'integer';
  const isGenerated = row.hidden !== 0;
  const value = isGenerated
    ? textOf(parenthesized(tokensAfter(definition, 'as')))
    : textOf(tokensOf(String(row.dflt_value)));
  const ownDefault = value === 'null' ? null : value;

  return {
    name: String(row.name),
    type,
    labels: null,
    isNotNull: isKey || row.notnull === 1,
    // SQLite accepts any name for a type, so a migration for PostgreSQL may come here with a serial.
    default: isRowid || type.includes('serial') ? 'the next number' : ownDefault,
    isGenerated,
    collation: tokensAfter(definition, 'collate')[0] ?? null,
  };
}

function constraintsOf(
  query: TableQuery,
  definitions: readonly Tokens[],
  columns: readonly CatalogColumn[],
): CatalogRule[] {
  const constraint = (definition: string, tokens: Tokens): CatalogRule => ({
    kind: 'constraint',
    definition,
    columns: columns.map(({ name }) => name).filter((name) => tokens.some((each) => isNamedBy(name, each))),
  });

  const unique = [...query(primaryKeySql), ...query(uniqueIndexesSql)].map((index) => {
    const tokens = tokensOf(String(index.sql ?? `(${index.columns})`));
    const key = tokens.slice(tokens.indexOf('('));
    return constraint(`unique ${textOf(key)}`, key);
  });

  const foreign = query(foreignKeysSql).map((row) => {
    const key = tokensOf(String(row.columns));
    return constraint(`foreign key (${textOf(key)}) references ${String(row.target).toLowerCase()}`, key);
  });

  const checks = definitions
    .flatMap((definition) => splitTokens(definition, 'check').slice(1))
    .map(parenthesized)
    .map((condition) => constraint(`check (${textOf(condition)})`, condition));

  return [...unique, ...foreign, ...checks];
}

function settingsOf(table: Row, tokens: Tokens): string[] {
  const settings = splitTokens(parenthesized(tokens)).flatMap((definition) => {
    const clauses =
      definition.join(' ').match(/\b(on conflict \w+|initially deferred|autoincrement)\b/g) ?? [];
    return clauses.map((clause) => `${textOf(definition.slice(0, 1))} ${clause}`);
  });
  if (table.strict) settings.push('strict');
  if (table.wr) settings.push('without rowid');
  if (table.type === 'virtual') settings.push(textOf(tokensAfter(tokens, 'using')));
  return settings;
}
