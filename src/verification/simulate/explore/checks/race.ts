import {
  type CallReply,
  isReplyOutcomeUnknown,
  isSuccessReply,
  type SimulatedCall,
} from '../../calls/call.ts';
import { fieldNamesInJsonPath, jsonLeavesOf } from '../../calls/values.ts';
import {
  isApplicationCommit,
  isBackgroundWorkCommit,
  isPlatformTable,
  touchesOnlyPlatformTables,
} from '../../points.ts';
import type { ObservedSideEffect, TrialComparator } from '../comparison.ts';
import { limits } from '../limits.ts';
import {
  multisetDifference,
  subtractTableRows,
  type TrialObservation,
  type VisitedFaultPoint,
} from '../observation.ts';
import type { ExploredSystemState } from '../state.ts';
import { isApplicationTimerCall } from '../timers.ts';
import {
  type AllowedTrialResults,
  type CheckViolation,
  callDisplayName,
  describeFaultLocation,
  differingTables,
  type ExplorationCheck,
  unfinishedWorkViolation,
} from './check.ts';

export interface ConcurrentCallPair {
  readonly held: SimulatedCall;
  readonly other: SimulatedCall;
  readonly point: VisitedFaultPoint;
  /** The instance that gets the concurrent call. The paused call runs on instance 0. */
  readonly instance: number;
  /** Whether a paused call that blocks the concurrent call is also stalled for longer than a lease lasts. */
  readonly mayStall: boolean;
  /** How often the race is tried, when it depends on chance whether the calls conflict. */
  readonly attempts: number;
}

interface SerialResults {
  readonly heldAlone: TrialObservation;
  readonly otherAlone: TrialObservation;
  readonly heldFirst: TrialObservation;
  readonly otherFirst: TrialObservation;
}

const signsOut = /(sign|log).?(out|off)/i;
const singleUse = /reveal|burn|consume|dequeue|secret/i;
const secretField = /token|secret|password|ciphertext|jwt/i;

/** A stall that outlasts typical Redis locks, which commonly expire within 30 s. */
const redisLockStallMs = 31_000;

const redisPoints = ({ points }: TrialObservation): number =>
  points.filter(({ tables }) => tables.some((table) => table.startsWith('redis.'))).length;

/** Some programs respond with 500 when they refuse a call, such as one for a name that is taken. */
export const didOnlySecondCallReturn500 = ({ replies: [first, second] }: TrialObservation): boolean =>
  first !== undefined && isSuccessReply(first) && second?.status === 500;

function isBroken(order: TrialObservation): boolean {
  const hasFailed = order.replies.some(isReplyOutcomeUnknown) && !didOnlySecondCallReturn500(order);
  return hasFailed || order.unfinished.length > 0;
}

/** Checks that two overlapping calls leave the tables as some serial order would, or that one is refused. */
export const serializabilityCheck =
  (race: ConcurrentCallPair): ExplorationCheck =>
  async (state) => {
    const { held, other } = race;
    const serial = {
      heldAlone: await state.serial(held),
      otherAlone: await state.serial(other),
      heldFirst: await state.serial(held, [other, 1]),
      otherFirst: await state.serial(other, [held, 1]),
    };
    if (Object.values(serial).some(isBroken)) return undefined;

    const found = await overlap(state, race, serial, 0);
    let violation = await judge(state, race, serial, found, 0);
    for (let attempt = 1; attempt < race.attempts && violation === undefined; attempt++)
      violation = await judge(state, race, serial, await overlap(state, race, serial, 0), 0);

    const wasLockedOut =
      !found.replies.every(isSuccessReply) && serial.heldFirst.replies.every(isSuccessReply);
    const hasPolledLock = redisPoints(found) > redisPoints(serial.heldFirst);
    if (violation !== undefined || !(wasLockedOut || hasPolledLock) || !race.mayStall) return violation;

    const stallMs = redisPoints(found) > 0 ? redisLockStallMs : limits.leaseStallMs;
    return judge(state, race, serial, await overlap(state, race, serial, stallMs), stallMs);
  };

function overlap(
  state: ExploredSystemState,
  race: ConcurrentCallPair,
  { otherAlone }: SerialResults,
  stallMs: number,
): Promise<TrialObservation> {
  const { held, other, point, instance } = race;
  const hasBackground = other.operation.isTimer || otherAlone.points.some(isBackgroundWorkCommit);

  return state.observe((trial) => {
    trial.plan(point, async (process, { label }) => {
      // Roll the transaction back before pausing it, so that it holds no locks. Its retry then acts like a
      // transaction that began late.
      if (point.kind === 'commit' && point.phase === 'before') trial.run.world.forcedFailure = 'rollback';
      trial.tell(process, `holds ${held.operation.name} ${label}`);
      await trial.sleep(stallMs);
      const reply = trial.send(other, instance);
      await (other.operation.isTimer ? reply : Promise.race([reply, trial.sleep(limits.blockedMs)]));
      if (hasBackground) await trial.sleep(limits.blockedMs / 2);
      trial.tell(process, `lets ${held.operation.name} go on`);
    });
    return trial.call(held);
  });
}

async function judge(
  state: ExploredSystemState,
  race: ConcurrentCallPair,
  serial: SerialResults,
  found: TrialObservation,
  stallMs: number,
): Promise<CheckViolation | undefined> {
  if (found.struck === undefined) return undefined;
  const { comparison } = state;
  const { held, other } = race;
  const calls = [held, other];
  const duration = stallMs > 0 ? `for ${stallMs / 1_000} s ` : '';
  const title =
    `${callDisplayName(other)} ran while ${callDisplayName(held)} was held ` +
    `${duration}${describeFaultLocation(found)}`;
  const orders: AllowedTrialResults = [
    ['the held call, then the other', serial.heldFirst],
    ['the other call, then the held one', serial.otherFirst],
  ];
  const violation = { subject: held.operation.name, title, calls, found, allowed: orders };

  // A timeout may have been caused by pausing the call, and not by a bug.
  const failed = calls.find((_, index) => found.replies[index]?.status === 500);
  const mayHaveTimedOut = stallMs > 0 || race.point.kind === 'request';
  if (found.replies.some(isReplyOutcomeUnknown) && (failed === undefined || mayHaveTimedOut))
    return undefined;
  if (found.unfinished.length > 0) return unfinishedWorkViolation(found, calls, title);

  const heldGaveWay = gaveWay(comparison, held, found, 0, serial.heldAlone, serial.otherFirst);
  const otherGaveWay = gaveWay(comparison, other, found, 1, serial.otherAlone, serial.heldFirst);
  const allowed = [...orders];
  if (otherGaveWay) allowed.push(['only the held call', serial.heldAlone]);
  if (heldGaveWay) allowed.push(['only the other call', serial.otherAlone]);
  if (heldGaveWay && otherGaveWay) allowed.push(['neither call', await state.serial()]);

  // After a long stall, requests to external APIs are not compared, because no lease can stop its stalled
  // holder from sending such a request.
  const part = stallMs > 0 ? 'rows' : 'changes';
  const hasLoser = heldGaveWay || otherGaveWay;
  const isSignedOut = wouldBeSignedOut(race, serial);
  const isExcused = isSignedOut && mayFinishSignedOut(race);
  const leniency = { ignoresCounters: hasLoser || isSignedOut };
  const tables = differingTables(comparison, found, allowed, leniency, part);
  if (tables.length > 0 || haveBothWon(comparison, race, serial, found)) {
    if (hasAdapted(comparison, race, serial, found)) return undefined;
    if (isExcused) return undefined;
    const winner = heldGaveWay ? serial.otherAlone : serial.heldAlone;
    const hasCleanedUp = hasLoser && hasCompensated(found, allowed) && !hasSpoiled(found, winner, tables);
    if (hasCleanedUp) return { ...violation, check: 'residue' };
    return { ...violation, check: 'race', subject: subjectOf(race) };
  }

  const isUsualRefusal = [serial.heldFirst, serial.otherFirst].some(didOnlySecondCallReturn500);
  if (failed !== undefined && !isUsualRefusal) {
    const text = `${callDisplayName(failed)} responded with 500 when ${title}`;
    return { ...violation, check: 'error', subject: failed.operation.name, title: text };
  }
  if (isExcused || respondSerially(comparison, race, serial, found)) return undefined;
  return { ...violation, check: 'responses', title: `${title}, and the responses fit no serial order` };
}

/**
 * Names a finding by its operation and tables. For a consumer's commit, Holdfast's own tables are omitted
 * from the name, because they differ between SQLite and PostgreSQL.
 */
function subjectOf({ held, point }: ConcurrentCallPair): string {
  const isInConsumer = point.phase === 'before';
  const tables = point.tables.filter((table) => !(isInConsumer && isPlatformTable(table)));
  return `${held.operation.name} ${tables.join()}`;
}

function respondSerially(
  comparison: TrialComparator,
  { held, other }: ConcurrentCallPair,
  serial: SerialResults,
  found: TrialObservation,
): boolean {
  if (!found.replies.every(isSuccessReply) || serial.heldAlone.points.some(isBackgroundWorkCommit))
    return true;

  const respondsAs = (order: TrialObservation, heldIndex: number): boolean =>
    comparison.response(held, found, 0) === comparison.response(held, order, heldIndex) &&
    comparison.response(other, found, 1) === comparison.response(other, order, 1 - heldIndex);
  return respondsAs(serial.heldFirst, 0) || respondsAs(serial.otherFirst, 1);
}

/**
 * Whether two mutually exclusive calls both succeeded: one overwrote the other, or both received something
 * that may be handed out only once.
 */
function haveBothWon(
  comparison: TrialComparator,
  race: ConcurrentCallPair,
  serial: SerialResults,
  found: TrialObservation,
): boolean {
  const { heldAlone, otherAlone, heldFirst, otherFirst } = serial;
  const allSucceed = ({ replies }: TrialObservation): boolean => replies.every(isSuccessReply);
  const commitsOf = ({ points }: TrialObservation): number =>
    points.filter((point) => isApplicationCommit(point) && point.phase === 'after').length;

  const areExclusive =
    allSucceed(heldAlone) && allSucceed(otherAlone) && ![heldFirst, otherFirst].some(allSucceed);
  const haveBothWritten = commitsOf(found) >= commitsOf(heldAlone) + commitsOf(otherAlone);
  if (!areExclusive || !allSucceed(found)) return false;
  if (haveBothWritten && !comparison.isSame(heldAlone, otherAlone)) return true;

  const receives = (call: SimulatedCall, index: number, alone: TrialObservation): boolean =>
    handsOut(call, found.replies[index]) &&
    comparison.response(call, found, index) === comparison.response(call, alone);
  return receives(race.held, 0, heldAlone) && receives(race.other, 1, otherAlone);
}

/** Whether a response contains a secret, or content that the operation may return only once. */
function handsOut({ operation }: SimulatedCall, reply: CallReply | undefined): boolean {
  const texts = jsonLeavesOf(reply?.body).filter(({ value }) => typeof value === 'string');
  const usesUp = singleUse.test(operation.name.split('.').at(-1) ?? '');
  return texts.some((leaf) => usesUp || secretField.test(fieldNamesInJsonPath(leaf).at(-1) ?? ''));
}

/**
 * Whether the paused call would have been rejected as unauthenticated if it had run after the concurrent
 * call.
 */
const wouldBeSignedOut = ({ held }: ConcurrentCallPair, { otherFirst }: SerialResults): boolean =>
  held.caller !== undefined && otherFirst.replies[1]?.status === 401;

/**
 * Credentials are checked when a request arrives, so it may finish although they are revoked meanwhile. But
 * an operation that uses up its own credentials, as a refresh does, must not succeed twice.
 */
function mayFinishSignedOut({ held, other }: ConcurrentCallPair): boolean {
  const { name } = held.operation;
  return name !== other.operation.name || signsOut.test(name);
}

/** Whether a call's response shows that it yielded to the concurrent call instead of doing its usual work. */
function gaveWay(
  comparison: TrialComparator,
  call: SimulatedCall,
  found: TrialObservation,
  index: number,
  alone: TrialObservation,
  asSecond: TrialObservation,
): boolean {
  const response = comparison.response(call, found, index);
  if (response === comparison.response(call, alone)) return false;
  return (
    !isSuccessReply(found.replies[index] ?? { status: 0 }) ||
    response !== comparison.response(call, asSecond, 1)
  );
}

/**
 * Whether background work took the concurrent call into account. A job, consumer or saga step has its own
 * transaction, so another call may run before it. That is a bug only if the work then writes what it would
 * have written without that call.
 */
function hasAdapted(
  comparison: TrialComparator,
  race: ConcurrentCallPair,
  { heldAlone }: SerialResults,
  found: TrialObservation,
): boolean {
  const { points } = heldAlone;
  const index = points.findIndex(
    ({ label, visit }) => label === race.point.label && visit === race.point.visit,
  );
  const isInBackground =
    isApplicationTimerCall(race.held) || points.slice(0, index + 1).some(isBackgroundWorkCommit);
  if (!isInBackground) return false;

  const later = points
    .slice(index + 1)
    .filter((point) => point.kind !== 'read' && !touchesOnlyPlatformTables(point));
  const tables = new Set(
    later.flatMap(({ service, tables }) => tables.flatMap((name) => [name, `${service}.${name}`])),
  );
  const cellsOf = (changes: readonly ObservedSideEffect[], isRemoved: boolean): string[] =>
    changes
      .filter(({ sign, table }) => tables.has(table) && isRemoved === (sign === '-'))
      .flatMap(({ table, cells }) => cells.map((cell) => `${table} ${cell}`));

  const usual = comparison.changes(heldAlone);
  const written = multisetDifference(cellsOf(usual, false), cellsOf(usual, true));
  return multisetDifference(written, cellsOf(comparison.changes(found), false)).length > 0;
}

/**
 * Whether the loser of a race damaged the winner's result: it had nothing to undo, and its only write changed
 * the row that the winner wrote. An example is a failed refresh that marks the renewed token as revoked.
 */
function hasSpoiled(found: TrialObservation, winner: TrialObservation, tables: readonly string[]): boolean {
  const effectCountOf = ({ points, outside }: TrialObservation): number =>
    outside.length + points.filter((point) => isApplicationCommit(point) && point.phase === 'after').length;
  const isWinnersRow = (table: string): boolean =>
    table in found.removed && !(table in subtractTableRows(found.removed, winner.removed));

  return effectCountOf(found) === effectCountOf(winner) + 1 && tables.some(isWinnersRow);
}

/**
 * Whether the trial ran a statement or request that occurs in no serial order, such as a compensating action
 * by the call that lost the race.
 */
function hasCompensated(found: TrialObservation, allowed: AllowedTrialResults): boolean {
  const actionsOf = ({ points, outside }: TrialObservation): string[] => [
    ...outside.map(({ request }) => request.replace(/[^/]*\d[^/]*/g, '')),
    ...points.filter(isApplicationCommit).map(({ detail = '' }) => detail.replace(/ -- .*/g, '')),
  ];
  const usual = new Set(allowed.flatMap(([, observation]) => actionsOf(observation)));
  return actionsOf(found).some((action) => !usual.has(action));
}
