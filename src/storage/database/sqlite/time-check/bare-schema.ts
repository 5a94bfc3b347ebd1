/**
 * SQLite compiles a table's checks, generated columns and indexes into each statement. On a copy of the
 * schema without those, a program has only what the statement and its views say.
 */
import { DatabaseSync } from 'node:sqlite';
import { quoteIdentifier } from '../../sql-text.ts';
import { programsOf } from './program.ts';
import { StoredColumns } from './stored-columns.ts';
import type { TracerContext } from './tracer.ts';
import { type ValueUse, valueUsesIn } from './uses.ts';

const viewsSql = "SELECT coalesce(group_concat(sql), '') FROM sqlite_master WHERE type = 'view'";

/** Selects all views, and the tables that they or the statement may name. */
const objectsSql = `SELECT name, list.type, sql
  FROM sqlite_master JOIN pragma_table_list AS list USING (name)
  WHERE schema = 'main' AND list.type <> 'shadow' AND sqlite_master.type IN ('table', 'view')
    AND name NOT GLOB 'sqlite_*'
    AND (list.type = 'view' OR instr((SELECT lower(? || (${viewsSql}))), lower(name)))`;

/** Selects the keys of a table that have only columns, because an upsert needs one. */
const keysSql = `SELECT json_group_array(name) AS columns FROM pragma_table_info($table)
    WHERE pk HAVING count(*)
  UNION SELECT json_group_array(info.name)
    FROM pragma_index_list($table) AS list, pragma_index_info(list.name) AS info
    WHERE "unique" GROUP BY list.name HAVING count(info.name) = count(*)`;

const tableOfTriggerSql = `SELECT tbl_name FROM sqlite_master WHERE type = 'trigger'
  UNION SELECT tbl_name FROM sqlite_temp_master WHERE type = 'trigger'`;

/** Returns the uses of a query or a write, or undefined if it does not compile on the bare schema. */
export function ownUsesOf(
  native: DatabaseSync,
  sql: string,
  parametersOf: NonNullable<TracerContext['parametersOf']>,
): ValueUse[] | undefined {
  using bare = openBareSchema(native, sql);

  const [program] = unlessRejected(() => programsOf(bare, sql)) ?? [];
  return program && valueUsesIn(program, { columns: new StoredColumns(bare), parametersOf });
}

/** SQLite compiles the body of a trigger only with a write that fires it. */
export function usesOfNewTrigger(native: DatabaseSync, createSql: string): ValueUse[] {
  using bare = openBareSchema(native, createSql);
  unlessRejected(() => bare.exec(createSql));

  const table = bare.prepare(tableOfTriggerSql).get()?.tbl_name;
  if (typeof table !== 'string') return [];

  const columns = new StoredColumns(bare);
  const name = quoteIdentifier(table);
  const written = bare.prepare('SELECT name FROM pragma_table_info(?)').all(table);
  const assignments = written.map((column) => `${quoteIdentifier(String(column.name))} = NULL`);
  const writes = [
    `INSERT INTO ${name} DEFAULT VALUES`,
    `UPDATE ${name} SET ${assignments}`,
    `DELETE FROM ${name}`,
  ];

  return writes
    .flatMap((write) => unlessRejected(() => programsOf(bare, write))?.slice(1) ?? [])
    .flatMap((body) => valueUsesIn(body, { columns, triggerRow: columns.ofTable(table) }));
}

function openBareSchema(native: DatabaseSync, sql: string): DatabaseSync {
  const bare = new DatabaseSync(':memory:');
  for (const { name, type, sql: createSql } of native.prepare(objectsSql).all(sql)) {
    const definition = type === 'table' ? bareTableSql(native, String(name)) : String(createSql);
    unlessRejected(() => bare.exec(definition));
  }
  return bare;
}

function bareTableSql(native: DatabaseSync, table: string): string {
  const columns = native.prepare("SELECT name, type, hidden FROM pragma_table_xinfo(?, 'main')").all(table);
  const definitions = columns.map(({ name, type, hidden }) => {
    const declaredType = type ? quoteIdentifier(String(type)) : '';
    return `${quoteIdentifier(String(name))} ${declaredType} ${hidden ? 'AS (NULL) STORED' : ''}`;
  });

  const keys = native.prepare(keysSql).all({ $table: table });
  const constraints = keys.map((key) => `UNIQUE (${JSON.parse(String(key.columns)).map(quoteIdentifier)})`);
  return `CREATE TABLE ${quoteIdentifier(table)} (${[...definitions, ...constraints]})`;
}

/** A statement may need what the bare schema lacks, such as a temporary table or an index by its name. */
function unlessRejected<T>(compile: () => T): T | undefined {
  try {
    return compile();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SQLITE_ERROR') return undefined;
    throw error;
  }
}
