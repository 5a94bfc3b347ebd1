/** Matches the tables and columns of SQLite with those that the migrations have created in PostgreSQL. */

import { CompiledQuery } from 'kysely';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { Database } from '../database.ts';
import type { AnyTables } from '../migrations/list.ts';
import type { Query } from '../postgres/placement/survey.ts';
import { quoteIdentifier } from '../sql-text.ts';
import type { SourceTable } from './source.ts';

export interface TargetColumn {
  readonly name: string;
  /** The type as a cast names it. */
  readonly type: string;
  /** The catalog's name of that type, or of the one on which its domain is based. */
  readonly baseType: string;
  /** The sequences that it owns, or that its default uses. */
  readonly sequences: readonly string[];
  readonly hasDefault: boolean;
  /** Its default, or that of its domain. An identity column has none. */
  readonly defaultSql: string | null;
  readonly isComputed: boolean;
  /** The column's name in SQLite. */
  readonly source: string;
}

export interface TablePair {
  readonly source: SourceTable;
  /** The table's name in PostgreSQL, quoted if necessary. */
  readonly target: string;
  /** The columns whose values are copied. */
  readonly columns: readonly TargetColumn[];
}

/** Services that share a schema share the sequences of these tables. Only the order of their ids matters. */
const renumberedTables: readonly string[] = ['holdfast_events', 'holdfast_event_parked'];

const columnsSql = `SELECT attname AS name, format_type(atttypid, atttypmod) AS type,
    coalesce(base.typname, t.typname) AS "baseType", attgenerated <> '' AS "isComputed",
    atthasdef OR attidentity <> '' OR t.typdefault IS NOT NULL AS "hasDefault",
    coalesce((SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = attrelid AND adnum = attnum),
      pg_get_expr(t.typdefaultbin, 0)) AS "defaultSql",
    ARRAY(SELECT seqrelid::regclass::text FROM pg_sequence
      WHERE seqrelid = pg_get_serial_sequence($1::text, attname)::regclass OR seqrelid IN (
        SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_class'::regclass AND (classid, objid) IN (
          ('pg_type'::regclass, atttypid),
          ('pg_attrdef'::regclass, (SELECT oid FROM pg_attrdef WHERE adrelid = attrelid AND adnum = attnum))
        ))) AS sequences
  FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_type base ON base.oid = t.typbasetype
  WHERE attrelid = $1::text::regclass AND attnum > 0 AND NOT attisdropped`;

/** Returns undefined for an empty table that PostgreSQL lacks. Throws if any value would have no place. */
export async function pairTable(query: Query, source: SourceTable): Promise<TablePair | undefined> {
  // PostgreSQL folds a name that a migration has not quoted to lower case, and SQLite does not.
  const select = 'SELECT coalesce(to_regclass($1), to_regclass(lower($1)))::text AS target';
  const [{ target } = {}] = await query<{ target?: string }>(select, quoteIdentifier(source.name));
  if (!target && source.rowCount === 0) return undefined;
  if (!target) throw missingError(`the table ${source.name}`);

  const known = await query<Omit<TargetColumn, 'source'>>(columnsSql, target);
  const columns = source.columns.flatMap((name) => {
    const column =
      known.find((each) => each.name === name) ?? known.find((each) => each.name === name.toLowerCase());
    if (column === undefined) throw missingError(`the column ${source.name}.${name}`);

    const isRenumbered = name === 'id' && renumberedTables.includes(source.name);
    return column.isComputed || isRenumbered ? [] : { ...column, source: name };
  });
  return { source, target, columns };
}

export const queryOf =
  (database: Pick<Database<AnyTables>, 'executeQuery'>): Query =>
  async (sql, ...parameters) =>
    (await database.executeQuery<never>(CompiledQuery.raw(sql, parameters))).rows;

/** Returns the keys, as `table.column`, that SQLite generates and PostgreSQL does not. */
export async function keysNotGenerated(
  database: Database<AnyTables>,
  tables: readonly SourceTable[],
): Promise<string[]> {
  const keys: string[] = [];
  // The libraries of Holdfast give their own ids.
  for (const table of tables.filter(({ name }) => !name.startsWith('holdfast_'))) {
    if (table.generatedKey.length === 0) continue;

    const { columns = [] } = (await pairTable(queryOf(database), table)) ?? {};
    const lost = columns.filter(
      ({ source, hasDefault }) => table.generatedKey.includes(source) && !hasDefault,
    );
    keys.push(...lost.map(({ source }) => `${table.name}.${source}`));
  }
  return keys;
}

const missingError = (what: string): HoldfastError =>
  new HoldfastError(
    'failed_precondition',
    `The migrations do not create ${what} on PostgreSQL, so its data would be lost. ` +
      'Drop it in SQLite. Or create it in a migration, and then name an empty database. ' +
      'A new migration counts only once SQLite has applied it.',
  );
