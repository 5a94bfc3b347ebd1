/** A point in a process's execution at which the simulation can pause, stall or crash it. */
export interface FaultPoint {
  /** A `request` goes to an external API. A write that changed no row is a `read`. */
  readonly kind: 'read' | 'commit' | 'request';
  /** Whether the point is before or after the action. A read has only an `after` point. */
  readonly phase: 'before' | 'after';
  /** The tables that were read or written, or the host of the external API. */
  readonly tables: readonly string[];
  /** The statements, for the report. */
  readonly detail?: string | undefined;
  /** The rows that a read returned, if they are known. */
  readonly rows?: readonly unknown[] | undefined;
  /** The process holds a lock on the whole database, so no other write can run here. */
  readonly isExclusive?: boolean | undefined;
  /**
   * Whether this point is the end of a read-only transaction. Its other fields are then copied from that
   * transaction's last read.
   */
  readonly isRelease?: boolean | undefined;
  /** The application's file and line, such as `store.ts:38`. */
  readonly site?: string | undefined;
}

/** Describes a fault point, for example as `after reading vouchers`. */
export function describeFaultPoint({ kind, phase, tables }: FaultPoint): string {
  const action = { read: 'reading', commit: 'a commit to', request: 'a request to' }[kind];
  return `${phase} ${action} ${tables.join(', ')}`;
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

const tableName = /\b(?:from|join|into|(?<!do |for |key )update)\s+(?:only\s+)?((?:"?\w+"?\.)?"?\w+)/gi;

/** The tables that a statement names, in order and without their schemas. */
export function tableNamesInSql(sql: string): string[] {
  const names = [...sql.matchAll(tableName)].map(([, name = '']) => name.replaceAll('"', ''));
  return [...new Set(names.map((name) => (isPlatformTable(name) ? name : name.replace(/^\w+\./, ''))))];
}

const platformFolder = new URL('../../', import.meta.url).pathname;
const framesMax = 60;
const timerFramesMax = 14;

function stackFrames(countMax: number): string[] {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = countMax;
  const { stack = '' } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return stack.split('\n');
}

function applicationSiteOf(frame: string): string | undefined {
  const isPlatform = frame.includes(platformFolder) && !frame.includes('/testing/fixtures/');
  if (isPlatform || /node_modules|node:/.test(frame)) return undefined;
  return /([^/\\]+:\d+):\d+\)?$/.exec(frame)?.[1];
}

/** Returns the line that is calling `setTimeout` or `setInterval`, if it is the application's own. */
export function timerCallSite(): string | undefined {
  const frames = stackFrames(timerFramesMax);
  const index = frames.findLastIndex((frame) => /set(Timeout|Interval) \(node:timers/.test(frame));
  return index < 0 ? undefined : applicationSiteOf(frames[index + 1] ?? '');
}

/**
 * Returns the innermost file and line of the application on the current stack, including awaiting callers.
 */
export function applicationCallSite(): string | undefined {
  const [inner, ...outer] = stackFrames(framesMax).flatMap((frame) => applicationSiteOf(frame) ?? []);
  // Also name the caller in another file, because the innermost line may be in a function that all queries
  // share.
  const caller = outer.find((site) => site.split(':')[0] !== inner?.split(':')[0]);
  return caller === undefined ? inner : `${inner} from ${caller}`;
}

/** Whether a fault point concerns only the platform's own tables. */
export const touchesOnlyPlatformTables = ({ tables }: FaultPoint): boolean => tables.every(isPlatformTable);

export const isApplicationCommit = (point: FaultPoint): boolean =>
  point.kind === 'commit' && !touchesOnlyPlatformTables(point);

/** Whether a commit enqueues work for a job, a consumer or a saga, or is made by one of those. */
export const isBackgroundWorkCommit = ({ kind, tables }: FaultPoint): boolean =>
  kind === 'commit' &&
  tables.some(
    (table) => table === 'redis.bull' || (isPlatformTable(table) && table !== 'holdfast_idempotency'),
  );
