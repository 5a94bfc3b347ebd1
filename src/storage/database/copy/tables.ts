/** Matches the tables and columns of SQLite with those that the migrations have created in PostgreSQL. */

import { HoldfastError } from '../../../foundation/std/index.ts';
import type { Query } from '../postgres/placement/survey.ts';
import { quoteIdentifier } from '../sql-text.ts';
import type { SourceTable } from './source.ts';

export interface TargetColumn {
  readonly name: string;
  /** The type as a cast names it. */
  readonly type: string;
  /** The catalog's name of that type, or of the one on which its domain is based. */
  readonly baseType: string;
  readonly sequence: string | null;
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
    pg_get_serial_sequence($1::text, attname) AS sequence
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

const missingError = (what: string): HoldfastError =>
  new HoldfastError(
    'failed_precondition',
    `The migrations do not create ${what} on PostgreSQL, so its data would be lost. ` +
      'Create it in a migration, or drop it in SQLite.',
  );
