/** The tables that statements used, also through views, functions, triggers and cascades. */
export interface TableAccess {
  readonly read: readonly string[];
  readonly changed: readonly string[];
  /** Set for `CALL` and `DO`. They may end their transaction, so its locks do not show what they read. */
  readonly mayReadAnything?: boolean;
}

export const mergeTableAccess = (all: readonly (TableAccess | undefined)[]): TableAccess => ({
  read: [...new Set(all.flatMap((access) => access?.read ?? []))],
  changed: [...new Set(all.flatMap((access) => access?.changed ?? []))],
  mayReadAnything: all.some((access) => access?.mayReadAnything),
});

/** A point in a process's execution at which the simulation can pause, stall or crash it. */
export interface FaultPoint {
  /** A `request` goes to an external API. A write that changed no row is a `read`. */
  readonly kind: 'read' | 'commit' | 'request';
  /** Whether the point is before or after the action. A read has only an `after` point. */
  readonly phase: 'before' | 'after';
  /** The tables as the statement names them, or the host of the external API. They label the point. */
  readonly tables: readonly string[];
  /** What the database says that the statements used. It is asked only in exploration. */
  readonly access?: TableAccess | undefined;
  /** Whether this `read` point follows a write whose transaction is still open, and holds its locks. */
  readonly isUncommitted?: boolean | undefined;
  /** Whether another connection of the process was idle in a transaction meanwhile. */
  readonly isBesideTransaction?: boolean | undefined;
  /** The key of a Redis command, unless the command only sets its expiry. */
  readonly key?: string | undefined;
  /** Whether a Redis command found nothing. */
  readonly isMiss?: boolean | undefined;
  /** The statements, for the report. */
  readonly detail?: string | undefined;
  /** The rows that a read returned, if they are known. */
  readonly rows?: readonly unknown[] | undefined;
  /** Whether a read returned any row. */
  readonly hasRows?: boolean | undefined;
  /** The process holds a lock on the whole database, so no other write can run here. */
  readonly isExclusive?: boolean | undefined;
  /**
   * Whether this point is the end of a read-only transaction. Its other fields are then copied from that
   * transaction's last read.
   */
  readonly isRelease?: boolean | undefined;
  /** The application's file and line, such as `src/store.ts:38`. */
  readonly site?: string | undefined;
}

/** Describes a fault point, for example as `after reading vouchers`. */
export function describeFaultPoint({ kind, phase, tables, isUncommitted }: FaultPoint): string {
  const action = { read: 'reading', commit: 'a commit to', request: 'a request to' }[kind];
  return `${phase} ${isUncommitted ? 'writing to' : action} ${tables.join(', ')}`;
}

/** Formats a statement for the `detail` of a fault point. */
export function describeSqlStatement(statement: {
  readonly sql: string;
  readonly parameters: readonly unknown[];
}): string {
  const { sql, parameters } = statement;
  return parameters.length === 0 ? sql : `${sql} -- ${parameters.map(String).join(', ')}`;
}

/** Whether a table belongs to Holdfast or to the database, not to the application. */
export const isPlatformTable = (table: string): boolean =>
  /^(holdfast_|sqlite_|pg_|pragma_|information_schema|schema_versions$)/.test(table);

/** Whether a fault point concerns only the platform's own tables. */
export const touchesOnlyPlatformTables = ({ tables }: FaultPoint): boolean => tables.every(isPlatformTable);

export const isRedisPoint = ({ tables }: FaultPoint): boolean =>
  tables.every((table) => table.startsWith('redis.'));

export const isApplicationCommit = (point: FaultPoint): boolean =>
  point.kind === 'commit' && !touchesOnlyPlatformTables(point);

/** Whether a commit enqueues work for a job, a consumer or a saga, or is made by one of those. */
export const isBackgroundWorkCommit = ({ kind, tables }: FaultPoint): boolean =>
  kind === 'commit' &&
  tables.some(
    (table) => table === 'redis.bull' || (isPlatformTable(table) && table !== 'holdfast_idempotency'),
  );

/** The tables or the host that a point may have changed. */
export const tablesChangedAt = ({ kind, tables, access }: FaultPoint): string[] =>
  kind === 'read' ? [] : [...tables, ...(access?.changed ?? [])];

export const tablesUsedAt = ({ tables, access }: FaultPoint): string[] => [
  ...tables,
  ...(access?.read ?? []),
  ...(access?.changed ?? []),
];

/** Turns `<service>.<table>` into the name that fault points use, which has no service and no schema. */
export const bareTableName = (table: string): string =>
  table.startsWith('redis.') ? table : table.slice(table.lastIndexOf('.') + 1);
