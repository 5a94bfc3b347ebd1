/**
 * Rows arrive in any order, and have had their effects already. So foreign keys, triggers and forced row
 * security are suspended during a copy. A table's owner may do that, and needs no superuser.
 */

import pg from 'pg';
import { must } from '../../../foundation/std/index.ts';
import type { Query } from '../postgres/placement/survey.ts';
import { quoteIdentifier } from '../sql-text.ts';
import { BadRows } from './bad-rows.ts';
import { limits } from './limits.ts';
import type { TablePair } from './tables.ts';

interface Suspension {
  readonly suspend: string;
  readonly restore: string;
}

interface ForeignKey extends Suspension {
  readonly child: string;
  readonly parent: string;
  readonly childColumns: readonly string[];
  readonly parentColumns: readonly string[];
}

const foreignKeyViolation = '23503';

const namesSql = (table: string, numbers: string): string =>
  `ARRAY(SELECT attname::text FROM unnest(${numbers}) WITH ORDINALITY AS k(number, place)
    JOIN pg_attribute ON attrelid = ${table} AND attnum = number ORDER BY place)`;

const foreignKeysSql = `SELECT conrelid::regclass::text AS child, confrelid::regclass::text AS parent,
    ${namesSql('conrelid', 'conkey')} AS "childColumns",
    ${namesSql('confrelid', 'confkey')} AS "parentColumns",
    format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname) AS suspend,
    format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::regclass, conname, pg_get_constraintdef(oid))
      AS restore
  FROM pg_constraint WHERE contype = 'f' AND conparentid = 0 AND conrelid = ANY ($1::regclass[])`;

const othersSql = `SELECT format('ALTER TABLE %s DISABLE TRIGGER %I', tgrelid::regclass, tgname) AS suspend,
    format('ALTER TABLE %s ENABLE %s TRIGGER %I', tgrelid::regclass,
      CASE tgenabled WHEN 'A' THEN 'ALWAYS' END, tgname) AS restore
  FROM pg_trigger WHERE NOT tgisinternal AND tgenabled IN ('O', 'A') AND tgrelid = ANY ($1::regclass[])
  UNION ALL SELECT format('ALTER TABLE %s NO FORCE ROW LEVEL SECURITY', oid::regclass),
    format('ALTER TABLE %s FORCE ROW LEVEL SECURITY', oid::regclass)
  FROM pg_class WHERE relforcerowsecurity AND oid = ANY ($1::regclass[])`;

/** Returns the function that restores everything. That rejects if rows refer to missing ones. */
export async function suspendConstraints(
  query: Query,
  tables: readonly TablePair[],
): Promise<() => Promise<void>> {
  const names = tables.map(({ target }) => target);
  const keys = await query<ForeignKey>(foreignKeysSql, names);
  const others = await query<Suspension>(othersSql, names);
  for (const { suspend } of [...keys, ...others]) await query(suspend);

  return async () => {
    for (const key of keys) await restoreForeignKey(query, key, tables);
    for (const { restore } of others) await query(restore);
  };
}

async function restoreForeignKey(
  query: Query,
  key: ForeignKey,
  tables: readonly TablePair[],
): Promise<void> {
  await query('SAVEPOINT foreign_key');
  try {
    await query(key.restore);
  } catch (error) {
    if (!(error instanceof pg.DatabaseError && error.code === foreignKeyViolation)) throw error;
    await query('ROLLBACK TO SAVEPOINT foreign_key');
    const child = tables.find(({ target }) => target === key.child);
    (await findDanglingRows(query, key, must(child, 'the table of a foreign key'))).throwIfAny();
    throw error;
  }
  await query('RELEASE SAVEPOINT foreign_key');
}

async function findDanglingRows(query: Query, key: ForeignKey, table: TablePair): Promise<BadRows> {
  const listOf = (alias: string, names: readonly string[]): string =>
    names.map((name) => `${alias}.${quoteIdentifier(name)}`).join();
  // PostgreSQL has no rowid, so a table without a primary key names its rows by their references.
  const primary = table.columns.filter(({ source }) => table.source.key.includes(source));
  const shown = primary.length > 0 ? primary.map(({ name }) => name) : key.childColumns;

  const references = listOf('child', key.childColumns);
  const rows = await query<{ values: string[] }>(
    `SELECT ARRAY[${shown.map((name) => `child.${quoteIdentifier(name)}::text`)}] AS values
      FROM ${key.child} child WHERE (${references}) IS NOT NULL AND NOT EXISTS
        (SELECT FROM ${key.parent} parent WHERE (${listOf('parent', key.parentColumns)}) = (${references}))
      ORDER BY ${listOf('child', shown)} LIMIT ${limits.badRowsMax}`,
  );

  const badRows = new BadRows({ ...table.source, key: shown });
  const reason = `it refers to a row that ${key.parent} lacks`;
  for (const { values } of rows) badRows.add(key.childColumns.join(', '), reason, values);
  return badRows;
}
