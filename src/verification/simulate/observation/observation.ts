import type { ReplayIdTranslator } from '../calls/aliases.ts';
import { entityIdentifiedBy, nameEndsWith, nameHas } from '../primitives/names.ts';
import type { FaultPoint } from '../primitives/points.ts';
import type { RunLogEvent } from '../primitives/run-log.ts';
import {
  fieldNamesInJsonPath,
  jsonLeavesOf,
  parseJsonExactly,
  stringifyLeniently,
} from '../primitives/values.ts';
import type { CallReply, SimulatedCall } from '../run/call.ts';
import type { RowsByTable, StoredKey, TableRow, UnfinishedWork } from '../stores/tables/store.ts';
import type { SimulatedExternalApi } from '../world/externals.ts';
import type { AdvisoryLockUse } from './advisory-locks.ts';

/**
 * A fault injection point that a trial passed. Its label and visit count identify the same point in another
 * trial.
 */
export interface VisitedFaultPoint extends FaultPoint {
  readonly label: string;
  readonly visit: number;
  readonly service: string;
  /** The job whose handler passed the point, such as `the job mail of orders`. */
  readonly job: string | undefined;
  /** How many calls the trial had sent by then. */
  readonly callCount: number;
  /** Whether a call or job was paused by the explorer at the time. */
  readonly isDuringHold: boolean;
  /** Whether every call so far had been answered. */
  readonly isAfterResponse: boolean;
  /** Whether a call had taken a session-level advisory lock, and not yet unlocked it. */
  readonly isUnderAdvisoryLock: boolean;
}

/** A request that an external API has carried out. */
export interface ExternalApiEffect {
  readonly host: string;
  readonly request: string;
  readonly body: unknown;
  /** The idempotency key, by which the API recognizes a repeated request. */
  readonly key: string | undefined;
  readonly response: unknown;
  /** Whether it was sent again, and only the name of a field suggests that the API notices the repeat. */
  readonly mayBeRepeated?: boolean;
}

/** When a call got its response. */
export interface ResponseTiming {
  readonly durationMs: number;
  readonly isDuringHold: boolean;
}

/** The observed results of a trial, which is one run of some calls from a known state. */
export interface TrialObservation {
  /** In the order in which the calls were sent. */
  readonly calls: readonly SimulatedCall[];
  readonly replies: readonly CallReply[];
  readonly responseTimings: readonly ResponseTiming[];
  readonly points: readonly VisitedFaultPoint[];
  /** The points after writes whose transaction was still open. */
  readonly uncommitted: readonly VisitedFaultPoint[];
  /** The points that looked like periodic work, but were passed while a call was in flight. */
  readonly ambiguous: readonly FaultPoint[];
  /** The fault point at which a fault was to be injected. */
  readonly intended: VisitedFaultPoint | undefined;
  /** The fault point at which the fault was injected, if the trial reached it. */
  readonly struck: VisitedFaultPoint | undefined;
  /** The rows that the trial added and removed. An updated row appears in both. */
  readonly added: RowsByTable;
  readonly removed: RowsByTable;
  readonly outside: readonly ExternalApiEffect[];
  /** The values in the tables before the trial: texts as they are, and others as `<column>=<value>`. */
  readonly oldValues: ReadonlySet<string>;
  readonly unfinished: readonly UnfinishedWork[];
  /** The lines at which background work was still asleep when the trial ended. */
  readonly asleepAt: readonly string[];
  /** Whether a transaction that began during a call was open and idle when the trial ended. */
  readonly hasIdleTransaction: boolean;
  readonly advisoryLocks: AdvisoryLockUse;
  /** All keys of Redis when the trial ended. */
  readonly keys: readonly StoredKey[];
  readonly stuckRows: RowsByTable;
  /**
   * The names of the background work that is due much later. A job appears once for each time that it was
   * enqueued.
   */
  readonly timers: readonly string[];
  readonly durationMs: number;
  /**
   * The wall-clock time at which the run began, plus the time that its earlier calls have skipped by
   * advancing the clocks.
   */
  readonly epochMs: number;
  readonly hasSkippedTime: boolean;
  readonly story: readonly RunLogEvent[];
  /**
   * Maps the ids that this run generated, which appear in the event log, to the recorded ids that the other
   * fields use.
   */
  readonly aliases: ReplayIdTranslator;
}

export const hasTrialSideEffects = ({ added, removed, outside }: TrialObservation): boolean =>
  Object.keys(added).length + Object.keys(removed).length + outside.length > 0;

/** Multiset difference: removes from `all` one equal item for each item of `others`. */
export function multisetDifference<T>(
  all: readonly T[],
  others: readonly T[],
  keyOf: (item: T) => string = String,
): T[] {
  const available = Map.groupBy(others, keyOf);
  return all.filter((item) => available.get(keyOf(item))?.pop() === undefined);
}

/** The rows that `tables` has and `others` lacks. */
export function subtractTableRows(tables: RowsByTable, others: RowsByTable): RowsByTable {
  const entries = Object.entries(tables).map(([name, rows]): [string, TableRow[]] => [
    name,
    rows === others[name] ? [] : multisetDifference(rows, others[name] ?? [], JSON.stringify),
  ]);
  return Object.fromEntries(entries.filter(([, rows]) => rows.length > 0));
}

/**
 * Returns the key of a value in `oldValues`. A foreign key such as `orders.user_id` is keyed by the entity
 * that it refers to.
 */
export function columnValueLookupKey(column: string, value: unknown): string {
  if (typeof value === 'string') return value;
  const entity = entityIdentifiedBy(column);
  return `${entity ? `${column.split('.', 1)} ${entity}` : column}=${value}`;
}

export const columnValueLookupKeysOf = (tables: RowsByTable): Set<string> =>
  new Set(
    jsonLeavesOf(tables).map((leaf) =>
      columnValueLookupKey(fieldNamesInJsonPath(leaf).join('.'), leaf.value),
    ),
  );

/**
 * Returns the requests to external APIs that had an effect: no reads, and no repeats that the API would
 * deduplicate.
 */
export function externalEffectsOf(
  host: string,
  { accepted, responses }: SimulatedExternalApi,
): ExternalApiEffect[] {
  const effects = new Map<unknown, ExternalApiEffect>();
  for (const [index, received] of accepted.entries()) {
    const { method, path, headers, body: text } = received;
    if (method === 'GET' || method === 'HEAD') continue;
    const isForm = headers['content-type']?.includes('x-www-form-urlencoded');
    const body = isForm ? Object.fromEntries(new URLSearchParams(text)) : parseJsonExactly(text);
    const request = `${method} ${path}`;

    const inHeader = Object.entries(headers).find(([name]) => nameHas(name, 'idempotencyKey'))?.[1];
    const fields = jsonLeavesOf(body).map((leaf) => fieldNamesInJsonPath(leaf).at(-1) ?? '');
    const isKeyed = inHeader !== undefined || fields.some((field) => nameHas(field, 'idempotencyKey'));
    const hasKeyField = isKeyed || fields.some((field) => nameEndsWith(field, 'reference'));
    const key = inHeader ?? (hasKeyField ? stringifyLeniently(body) : undefined);
    // The last PUT or DELETE of a resource decides its state.
    const replaces = method === 'PUT' || method === 'DELETE';
    const identity = replaces ? path : key === undefined ? index : `${request} ${key}`;
    const response = responses.get(received);
    const first = replaces ? undefined : effects.get(identity);
    effects.set(
      identity,
      first ? { ...first, mayBeRepeated: !isKeyed } : { host, request, body, key, response },
    );
  }
  return [...effects.values()];
}

/** Splits a trial's points into those before and those after the one at which its fault struck. */
export function pointsAroundFault(
  trial: TrialObservation,
): Record<'earlier' | 'later', VisitedFaultPoint[]> {
  const { points, struck } = trial;
  const index = struck === undefined ? points.length : points.indexOf(struck);
  return { earlier: points.slice(0, index), later: points.slice(index + 1) };
}
