import { isReplyOutcomeUnknown, isSuccessReply } from '../../calls/call.ts';
import { nameHas } from '../../names.ts';
import { isBackgroundWorkCommit, isPlatformTable } from '../../points.ts';
import { hasDeadlock } from '../../report/describe.ts';
import { verdictOn } from '../judgement/verdict.ts';
import { limits } from '../limits.ts';
import type { TrialObservation } from '../observation.ts';
import type { ExploredSystemState } from '../state.ts';
import {
  type AllowedTrialResults,
  type CheckViolation,
  callDisplayName,
  describeFaultLocation,
  differingTables,
  type ExplorationCheck,
  unfinishedWorkViolation,
} from './check.ts';
import { presumedRepeatViolation } from './external-requests.ts';
import {
  type ConcurrentCallPair,
  gaveWay,
  hasAdapted,
  hasCompensated,
  hasSpoiled,
  haveBothWon,
  respondSerially,
  type SerialResults,
  wouldBeSignedOut,
} from './race-outcomes.ts';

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
    const waitMs = race.outlastsDeadline ? limits.shortLifeMs : 0;
    const serial = {
      heldAlone: await state.serial(held, waitMs),
      otherAlone: await state.serial(waitMs, other),
      heldFirst: await state.serial(held, waitMs, [other, 1]),
      otherFirst: await state.serial(waitMs, other, [held, 1]),
    };
    if (Object.values(serial).some(isBroken)) return undefined;
    if (waitMs > 0) return judge(state, race, serial, await overlap(state, race, serial, waitMs), waitMs);

    const found = await overlap(state, race, serial, 0);
    let violation = await judge(state, race, serial, found, 0);
    for (let attempt = 1; attempt < race.attempts && violation === undefined; attempt++)
      violation = await judge(state, race, serial, await overlap(state, race, serial, 0), 0);

    const wasLockedOut =
      !found.replies.every(isSuccessReply) && serial.heldFirst.replies.every(isSuccessReply);
    const hasPolledLock = redisPoints(found) > redisPoints(serial.heldFirst);
    const hasFailed = violation !== undefined && !verdictOn(violation, state.comparison).isWarning;
    if (hasFailed || !(wasLockedOut || hasPolledLock) || !race.mayStall) return violation;

    const stallMs = redisPoints(found) > 0 ? redisLockStallMs : limits.leaseStallMs;
    return (
      (await judge(state, race, serial, await overlap(state, race, serial, stallMs), stallMs)) ?? violation
    );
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

  const ofRows = await judgeRows(state, race, serial, violation, stallMs);
  if (ofRows === 'excused') return undefined;
  if (ofRows !== undefined && !verdictOn(ofRows, comparison).isNoise) return ofRows;

  const isUsualRefusal = [serial.heldFirst, serial.otherFirst].some(didOnlySecondCallReturn500);
  if (failed !== undefined && !isUsualRefusal) {
    const harm = hasDeadlock(found.story) ? 'deadlocked and responded with 500' : 'responded with 500';
    const text = `${callDisplayName(failed)} ${harm} when ${title}`;
    return { ...violation, check: 'error', subject: failed.operation.name, title: text };
  }
  if (wouldBeSignedOut(race, serial) || respondSerially(comparison, race, serial, found))
    return ofRows ?? presumedRepeatViolation(violation);
  return { ...violation, check: 'responses', title: `${title}, and the responses fit no serial order` };
}

async function judgeRows(
  state: ExploredSystemState,
  race: ConcurrentCallPair,
  serial: SerialResults,
  violation: Omit<CheckViolation, 'check'>,
  stallMs: number,
): Promise<CheckViolation | 'excused' | undefined> {
  const { comparison } = state;
  const { held, other, point } = race;
  const { found } = violation;

  const heldGaveWay = gaveWay(comparison, held, found, 0, serial.heldAlone, serial.otherFirst);
  const otherGaveWay = gaveWay(comparison, other, found, 1, serial.otherAlone, serial.heldFirst);
  const allowed = [...violation.allowed];
  if (otherGaveWay) allowed.push(['only the held call', serial.heldAlone]);
  if (heldGaveWay) allowed.push(['only the other call', serial.otherAlone]);
  if (heldGaveWay && otherGaveWay) allowed.push(['neither call', await state.serial()]);

  // After a long stall, requests to external APIs are not compared, because no lease can stop its stalled
  // holder from sending such a request.
  const part = stallMs > 0 ? 'rows' : 'changes';
  const tables = differingTables(comparison, found, allowed, 'all', part);
  const hasTwoWinners = haveBothWon(comparison, race, serial, found);
  if (tables.length === 0 && !hasTwoWinners) return undefined;

  const hasLoser = heldGaveWay || otherGaveWay;
  const isSignedOut = wouldBeSignedOut(race, serial);
  const disturbance = hasLoser || isSignedOut ? 'attempt' : 'overlap';
  const raced: CheckViolation = {
    ...violation,
    check: 'race',
    allowed,
    // Holdfast's own tables in a consumer's commit differ between SQLite and PostgreSQL.
    heldAt: point.tables.filter((table) => !(point.phase === 'before' && isPlatformTable(table))),
    disturbance: hasTwoWinners ? undefined : disturbance,
    excusedRequests: stallMs > 0 ? ['extra', 'missing'] : [],
  };
  if (verdictOn(raced, comparison).isNoise) return raced;
  if (hasAdapted(comparison, race, serial, found)) return 'excused';

  // Credentials are checked when a request arrives, so it may finish although they are revoked meanwhile. But
  // an operation that uses up its own credentials, as a refresh does, must not succeed twice.
  if (isSignedOut && held.operation.name !== other.operation.name) return 'excused';
  if (isSignedOut && nameHas(held.operation.name, 'signOut'))
    return { ...raced, doubt: 'Two sign-outs with one credential can both finish' };

  const winner = heldGaveWay ? serial.otherAlone : serial.heldAlone;
  const hasCleanedUp = hasLoser && hasCompensated(found, allowed) && !hasSpoiled(found, winner, tables);
  return hasCleanedUp ? { ...violation, check: 'residue' } : raced;
}
