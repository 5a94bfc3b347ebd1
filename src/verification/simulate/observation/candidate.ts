import {
  bareTableName,
  isBackgroundWorkCommit,
  isPlatformTable,
  tablesChangedAt,
  tablesUsedAt,
  touchesOnlyPlatformTables,
} from '../primitives/points.ts';
import { fieldNamesInJsonPath, jsonLeavesOf } from '../primitives/values.ts';
import { isSuccessReply, replyOutcomeOf, type SimulatedCall } from '../run/call.ts';
import type { RowsByTable } from '../stores/tables/store.ts';
import { type RequestHandlerBranchingData, requestHandlerBranchingDataOf } from './circumstances.ts';
import { limits } from './limits.ts';
import { hasTrialSideEffects, type TrialObservation, type VisitedFaultPoint } from './observation.ts';
import type { TableUsage } from './table-usage.ts';
import type { CallInterruptionFault } from './violation.ts';

/** A call that has been run on its own, without faults, in the current state. */
export interface CandidateCall extends RequestHandlerBranchingData {
  readonly call: SimulatedCall;
  readonly alone: TrialObservation;
  /** A signature that is equal for calls that take the same path through the same operation. */
  readonly behaviour: string;
  readonly isWriter: boolean;
}

/** Returns a signature of a trial's outcomes and statements, which ignores values and loop counts. */
export function executionSignatureOf({ replies, points, added, removed }: TrialObservation): string {
  const own = points.filter((point) => point.phase === 'after' && !touchesOnlyPlatformTables(point));
  const visits = own.filter(({ visit }) => visit <= 2).map(({ label }) => label);
  return `${replies.map(replyOutcomeOf)} ${visits.sort()} +${Object.keys(added)} -${Object.keys(removed)}`;
}

/** A request log would make every call a write that conflicts with every other. */
function withoutRequestLogs(observation: TrialObservation, usage: TableUsage): TrialObservation {
  const isLogging = (point: VisitedFaultPoint): boolean =>
    point.kind === 'commit' &&
    tablesChangedAt(point).every(
      (table) => usage.isRequestLog(table) && !isPlatformTable(table) && !table.startsWith('redis.'),
    );
  const others = (rows: RowsByTable): RowsByTable =>
    Object.fromEntries(Object.entries(rows).filter(([table]) => !usage.isRequestLog(table)));

  const { added, removed, points } = observation;
  return {
    ...observation,
    added: others(added),
    removed: others(removed),
    points: points.filter((point) => !isLogging(point)),
  };
}

/** Reads after the response and the last write lead to nothing, and occur or not as their timer has it. */
function withoutFruitlessPolls(observation: TrialObservation): TrialObservation {
  const { points } = observation;
  const last = points.findLastIndex(
    ({ kind, isAfterResponse, job }) => kind !== 'read' || !isAfterResponse || job !== undefined,
  );
  return { ...observation, points: points.slice(0, last + 1) };
}

export function candidateCallOf(
  call: SimulatedCall,
  observed: TrialObservation,
  usage: TableUsage,
): CandidateCall {
  const work = withoutRequestLogs(observed, usage);
  // If a successful write changes nothing else, what looks like a log may be its work.
  const onlyLogs =
    call.operation.method !== 'GET' && observed.replies.every(isSuccessReply) && !hasTrialSideEffects(work);
  const isOwnWork =
    onlyLogs &&
    Object.keys(observed.added).some((table) => !usage.has(table, 'holds the path of the request'));
  const alone = withoutFruitlessPolls(isOwnWork ? observed : work);

  const startsWork =
    !call.operation.isTimer && call.operation.method !== 'GET' && alone.points.some(isBackgroundWorkCommit);
  const behaviour = `${call.operation.name} ${executionSignatureOf(alone)}`;
  return {
    call,
    alone,
    behaviour,
    isWriter: hasTrialSideEffects(alone) || startsWork,
    ...requestHandlerBranchingDataOf(alone),
  };
}

/**
 * Returns the points of the work that a call leaves to the background: its jobs, or whatever else writes
 * after its response. Sagas and transactional consumers are left out, because they cannot be kept waiting.
 */
export function backgroundPointsOf({ points }: TrialObservation): VisitedFaultPoint[] {
  const usesPlatform = points.some(
    (point) => isBackgroundWorkCommit(point) && point.tables.some(isPlatformTable),
  );
  if (usesPlatform) return points.filter(({ job }) => job !== undefined);

  const late = points.filter(
    (point) => point.isAfterResponse && !isBackgroundWorkCommit(point) && !touchesOnlyPlatformTables(point),
  );
  return late.slice(0, late.findLastIndex(({ kind, phase }) => kind !== 'read' && phase === 'after') + 1);
}

export const backgroundWorkNameAt = ({ job, service }: VisitedFaultPoint): string =>
  job ?? `the background work of ${service}`;

export const isClockAdvancingCall = ({ operation }: SimulatedCall): boolean =>
  operation.movesClock === true;

/** Returns the application's tables and the external hosts that these fault points touch. */
export const tablesAtFaultPoints = (points: readonly VisitedFaultPoint[]): Set<string> =>
  new Set(points.flatMap(tablesUsedAt).filter((table) => !isPlatformTable(table)));

export const writtenTablesOf = ({ points }: TrialObservation): Set<string> =>
  new Set(
    points
      .filter(({ kind }) => kind === 'commit')
      .flatMap(tablesChangedAt)
      .filter((table) => !isPlatformTable(table)),
  );

/** Returns the tables whose compared rows differ after a trial, which leaves out expiring caches. */
const changedTablesOf = ({ added, removed }: TrialObservation): string[] =>
  Object.keys({ ...added, ...removed }).map(bareTableName);

/** Returns the tables that a trial wrote and left as they were, such as an outbox after its relay. */
export function transientTablesOf(trial: TrialObservation): string[] {
  const changed = changedTablesOf(trial);
  const committed = writtenTablesOf({
    ...trial,
    points: trial.points.filter(({ phase }) => phase === 'after'),
  });
  return [...committed].filter((table) => !changed.includes(table));
}

export const writesAnyTable = ({ alone }: CandidateCall, tables: ReadonlySet<string>): boolean =>
  alone.points.flatMap(tablesChangedAt).some((table) => tables.has(table));

/** Whether a call may change what these points use. Where that is unknown, any write counts. */
export const mayAffectPoints = (candidate: CandidateCall, points: readonly VisitedFaultPoint[]): boolean =>
  writesAnyTable(candidate, tablesAtFaultPoints(points)) ||
  (candidate.isWriter && points.some(({ access }) => access?.mayReadAnything));

/** Returns what two calls share: the fields with equal values, and `caller` if one user makes both. */
export function sharedFieldsOf(one: SimulatedCall, other: SimulatedCall): string[] {
  const values = new Set(jsonLeavesOf([other.input, other.headers]).map(({ value }) => value));
  const shared = jsonLeavesOf([one.input, one.headers]).filter(({ value }) => values.has(value));
  const fields = new Set(shared.map((leaf) => fieldNamesInJsonPath(leaf).join('.') || 'input'));
  if (one.caller && one.caller.name === other.caller?.name) fields.add('caller');
  return [...fields];
}

/** Returns the fault points between two actions of a call, where a concurrent call can interleave. */
export function interleavingPointsOf({ points }: TrialObservation): VisitedFaultPoint[] {
  const lastAction = points.findLastIndex(
    (point) => point.phase === 'after' && !touchesOnlyPlatformTables(point),
  );
  const gaps = points
    .slice(0, Math.max(0, lastAction))
    .filter(({ phase, isExclusive }) => phase === 'after' && !isExclusive);
  return gaps.slice(0, limits.pointsPerCallMax);
}

/**
 * Returns the last read, before each commit of a call, of each table that another call changes. After it,
 * the call has no further chance to notice that change.
 */
export function lastChecksOf({ alone }: CandidateCall, other: CandidateCall): VisitedFaultPoint[] {
  const own = changedTablesOf(alone);
  const contended = changedTablesOf(other.alone);

  const checks = alone.points.flatMap((point, index) => {
    if (!tablesChangedAt(point).some((table) => own.includes(table))) return [];

    const reads = alone.points.slice(0, index).filter(({ kind }) => kind === 'read');
    return contended.flatMap((table) => reads.findLast((read) => tablesUsedAt(read).includes(table)) ?? []);
  });
  return [...new Set(checks)];
}

/**
 * Whether the second call can interfere with the first at one of the first call's interleaving points. That
 * requires that the first call has written by then, or has read data that the second call writes.
 * Interleaving at any other point is equivalent to running the second call first.
 */
export function canCallsInterfere({ alone }: CandidateCall, second: CandidateCall): boolean {
  return (
    alone.uncommitted.length > 1 ||
    interleavingPointsOf(alone).some((point) => point.kind !== 'read' || mayAffectPoints(second, [point]))
  );
}

/**
 * Returns the fault points at which event consumers start: the points just before each service's first write
 * after the call has published an event.
 */
export function consumerStartFaultPoints({ points }: TrialObservation): VisitedFaultPoint[] {
  const publishing = points.findIndex(
    ({ phase, tables }) => phase === 'after' && tables.includes('holdfast_events'),
  );
  if (publishing < 0) return [];

  const writes = points
    .slice(publishing)
    .filter((point) => point.phase === 'before' && !touchesOnlyPlatformTables(point));
  return [...Map.groupBy(writes, ({ service }) => service).values()].flatMap((own) => own.slice(0, 1));
}

/** Returns the requests to an outside host, if a point lies between its response and the next commit. */
function unstoredRequestsAt(
  { outside }: TrialObservation,
  points: readonly VisitedFaultPoint[],
  index: number,
): string[] {
  const last = points.slice(0, index + 1).findLast(({ phase }) => phase === 'after');
  if (last?.kind !== 'request') return [];

  return outside.filter(({ host }) => last.tables.includes(host)).map(({ request }) => request);
}

/**
 * Returns the faults to inject into a call. Reads get none, because a crash after a read leaves the same
 * state as a crash before the next commit.
 */
export function injectableFaultsOf({ call, alone }: CandidateCall): CallInterruptionFault[] {
  const { service } = call.operation;
  const writes = alone.points.filter(({ kind }) => kind !== 'read').slice(0, limits.pointsPerCallMax);

  return writes.flatMap((point, index) => {
    const isAfter = point.phase === 'after';
    const isOwn = !touchesOnlyPlatformTables(point);
    const faults: CallInterruptionFault['fault'][] =
      isAfter || (isOwn && point.kind === 'commit') ? ['crash'] : [];
    if (isAfter && isOwn && service !== '' && point.service !== service) faults.push('caller');
    if (point.kind === 'request') faults.push(isAfter ? 'lost' : '500');
    if (point.kind === 'commit' && !isAfter && isOwn) faults.push('rollback');
    return faults.map((fault) => ({
      call,
      point,
      fault,
      unstoredRequests: unstoredRequestsAt(alone, writes, index),
    }));
  });
}

/** The kind of fault that a scenario must allow before each interruption is injected. */
export const faultKindOfInterruption = {
  crash: 'crash',
  caller: 'crash',
  rollback: 'commit',
  lost: 'external',
  500: 'external',
} as const;
