import type { Clock } from '../../../foundation/host/index.ts';
import { limits } from '../limits.ts';
import { classifyStatement } from '../operation.ts';

/** What the catalog says about the functions that did not come with PostgreSQL. Null if there are none. */
export type UserFunctions = {
  /** Whether a query can run one without naming it. */
  readonly reachQueries: boolean;
  /** The names of the extensions' volatile functions. Only a volatile function may have a side effect. */
  readonly volatileNames: readonly string[] | null;
} | null;

/** Objects that came with PostgreSQL have lower ids. The simulator's functions stand in for such ones. */
const fromUserFunctions = `FROM pg_proc WHERE oid >= 16384
  AND pronamespace IS DISTINCT FROM to_regnamespace('holdfast_sim')`;

/**
 * An expression that changes with these functions and with what uses them, and is null if there are none. It
 * is cheap enough for each health check, unlike `userFunctionsSql`.
 */
export const userFunctionsVersionSql = `(SELECT concat_ws(' ', count(*), max(oid),
    (SELECT sum(objid::bigint) FROM pg_depend WHERE refclassid = 'pg_proc'::regclass))
  ${fromUserFunctions} HAVING count(*) > 0)`;

const isInExtension = (catalog: string, id: string): string =>
  `EXISTS (SELECT FROM pg_depend WHERE classid = '${catalog}'::regclass AND objid = ${id} AND deptype = 'e')`;

/** An extension's own views, such as `pg_stat_statements`, only report. */
const isUsedUnnamed = `EXISTS (SELECT FROM pg_depend AS use
  WHERE refclassid = 'pg_proc'::regclass AND refobjid = id
    AND classid = ANY ('{pg_rewrite, pg_policy, pg_operator, pg_cast}'::regclass[])
    AND NOT EXISTS (SELECT FROM pg_rewrite WHERE use.classid = 'pg_rewrite'::regclass AND oid = use.objid
      AND ${isInExtension('pg_class', 'ev_class')}))`;

const describeFunctionsSql = `SELECT oid AS id, proname AS name, provolatile = 'v' AS is_volatile,
  prorettype = 'trigger'::regtype AS is_trigger, ${isInExtension('pg_proc', 'pg_proc.oid')} AS is_in_extension
  ${fromUserFunctions}`;

/** An expression for `UserFunctions`. */
export const userFunctionsSql = `(SELECT json_build_object(
    'reachQueries', bool_or(CASE WHEN is_trigger THEN false WHEN NOT is_in_extension THEN true
      ELSE is_volatile AND ${isUsedUnnamed} END),
    'volatileNames', array_agg(DISTINCT name) FILTER (WHERE is_volatile AND is_in_extension))
  FROM (${describeFunctionsSql}) AS described HAVING count(*) > 0)`;

const call = /[\w"]\(/;

/**
 * Whether a statement may run a function that is not PostgreSQL's own, and so may change the session. A write
 * may run any. A query runs no trigger, and an extension's function only by its name or through a view or a
 * policy.
 */
export class UserFunctionWatch {
  readonly #clock: Clock;
  /** When each statement with a call was first sent. Another program may have just created its function. */
  readonly #firstSentMs = new Map<string, number>();
  // A function that was dropped may come back, so nothing that was seen is forgotten.
  readonly #volatileNames = new Set<string>();
  #mentionsVolatileName: RegExp | undefined;
  #hasSeenAny = false;
  #reachQueries = false;
  #checkedAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  note(functions: UserFunctions, requestedAtMs: number): void {
    this.#checkedAtMs = Math.max(this.#checkedAtMs, requestedAtMs);
    if (functions === null) return;

    this.#hasSeenAny = true;
    this.#reachQueries ||= functions.reachQueries;

    const knownCount = this.#volatileNames.size;
    for (const name of functions.volatileNames ?? []) this.#volatileNames.add(name);
    if (this.#volatileNames.size === knownCount) return;

    const names = [...this.#volatileNames].map((name) => RegExp.escape(name.replaceAll('"', '""')));
    this.#mentionsVolatileName = new RegExp(`(?<!\\w)(?:${names.join('|')})(?!\\w)`, 'i');
  }

  mayRunIn(sql: string): boolean {
    if (this.#reachQueries || this.#mentionsVolatileName?.test(sql)) return true;
    if (this.#hasSeenAny && classifyStatement(sql).kind !== 'read') return true;

    if (!call.test(sql)) return false;
    // Beside so long a statement, a reset costs nothing.
    if (sql.length > limits.checkedStatementLengthMax) return true;

    if (this.#firstSentMs.size >= limits.checkedStatementsMax) this.#firstSentMs.clear();
    return this.#firstSentMs.getOrInsertComputed(sql, () => this.#clock.nowMs()) >= this.#checkedAtMs;
  }
}
