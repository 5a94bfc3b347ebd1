import type { SqlStatement } from '../engine.ts';
import { stripSqlLiteralsAndComments } from '../sql-text.ts';
import { type UserFunctions, userFunctionsSql } from './user-functions.ts';

/**
 * Selects the routines that may have side effects. Only a volatile function may write, and few of
 * PostgreSQL's built-in functions have an effect that must not be repeated.
 */
export const sideEffectingRoutinesQuery: SqlStatement = {
  sql: `WITH RECURSIVE writers (catalog, id, name) AS (
      SELECT 'pg_proc'::regclass, oid, proname FROM pg_proc
        WHERE provolatile = 'v' AND prorettype <> 'trigger'::regtype
          AND (pronamespace <> 'pg_catalog'::regnamespace OR proname ~ '^(pg_notify|setval|lo_)')
      UNION SELECT 'pg_class'::regclass, viewer.oid, viewer.relname FROM writers
        JOIN pg_depend ON refclassid = catalog AND refobjid = id AND classid = 'pg_rewrite'::regclass
        JOIN pg_rewrite ON pg_rewrite.oid = objid
        JOIN pg_class viewer ON viewer.oid = ev_class AND relkind = 'v')
    SELECT coalesce(json_agg(routine), '[]') AS writing, ${userFunctionsSql} AS "userFunctions"
    FROM (SELECT DISTINCT name, catalog = 'pg_proc'::regclass AS "isFunction" FROM writers) routine`,
  parameters: [],
};

/** The one row of that query. */
export interface RoutinesRow {
  readonly writing: readonly SideEffectingSqlRoutine[];
  readonly userFunctions: UserFunctions;
}

/** A function that may write, or a view that uses one. */
export interface SideEffectingSqlRoutine {
  readonly name: string;
  readonly isFunction: boolean;
}

/** Whether a query uses one of the routines, and so may have an effect. */
export function usesSideEffectingRoutine(
  sql: string,
  routines: readonly SideEffectingSqlRoutine[],
): boolean {
  const outline = stripSqlLiteralsAndComments(sql).replaceAll(/[$\P{ASCII}]/gu, '_');
  const words = new Set(outline.match(/\w+/g));
  const calls = new Set(outline.match(/\b\w+(?= ?\()/g));

  return routines.some(({ name, isFunction }) => {
    const word = name.toLowerCase().replaceAll(/\W/g, '_');
    return (isFunction ? calls : words).has(word);
  });
}
